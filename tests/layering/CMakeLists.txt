find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME Layering.holds COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/check.py)
set_tests_properties(Layering.holds PROPERTIES LABELS lint)

add_test(NAME Layering.refuses_retired_words COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/words.py)
set_tests_properties(Layering.refuses_retired_words PROPERTIES LABELS lint)

add_test(NAME Commands.name_types_in_full COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/type_names.py)
set_tests_properties(Commands.name_types_in_full PROPERTIES LABELS lint)

add_test(NAME Architecture.names_functions_that_exist COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/walk.py)
set_tests_properties(Architecture.names_functions_that_exist PROPERTIES LABELS lint)

add_test(NAME Reasons.are_named_constants COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/reasons.py)
set_tests_properties(Reasons.are_named_constants PROPERTIES LABELS lint)

add_test(NAME Manifests.are_what_the_plugins_declare COMMAND ${PROJECT_SOURCE_DIR}/manifests/update --check)
set_tests_properties(Manifests.are_what_the_plugins_declare PROPERTIES LABELS lint ENVIRONMENT KONDUCTOR_BUILD=${PROJECT_BINARY_DIR})
