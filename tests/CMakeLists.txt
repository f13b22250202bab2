include(CheckLinkerFlag)
include(GoogleTest)

# Most of what a suite's files make the compiler do is the same for all, so there too several are compiled at once: a third
# of the time. Other tests may use the same name for different things.
set(suites_at_once ${CMAKE_UNITY_BUILD})
set(CMAKE_UNITY_BUILD OFF)

# These checks make a test a quarter longer to compile, and find little in it that others do not.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=[a-z,]*undefined")
  add_compile_options(-fno-sanitize=null,alignment,object-size,vptr)
endif()

# The tests are many large programs, and the default linker is the slowest.
check_linker_flag(CXX -fuse-ld=gold KONDUCTOR_HAS_GOLD)
if(KONDUCTOR_HAS_GOLD AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -fuse-ld=gold")
endif()

function(konductor_compile_at_once target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD "${suites_at_once}")
  konductor_unity_batches(${target} 16)
  # The hidden name may be that of another file.
  set_target_properties(${target} PROPERTIES UNITY_BUILD_CODE_BEFORE_INCLUDE "#pragma GCC diagnostic ignored \"-Wshadow\"")
endfunction()

# The programs of the unit tests and of the simulation.
add_custom_target(suites)

# What each suite is compiled with. To optimize a test takes far longer than to run it.
add_library(konductor_test_settings INTERFACE)
target_include_directories(konductor_test_settings INTERFACE ${PROJECT_SOURCE_DIR})
target_link_libraries(konductor_test_settings INTERFACE GTest::gmock nlohmann_json::nlohmann_json konductor_warnings)
target_compile_options(konductor_test_settings INTERFACE $<$<CONFIG:Release>:-O0>)

konductor_precompiled_header(tests LINK konductor_test_settings)

add_library(konductor_test_objects STATIC support/objects.cpp support/view_events.cpp)
target_link_libraries(konductor_test_objects PUBLIC konductor::core_model)
konductor_use_precompiled(konductor_test_objects tests)
konductor_compile_at_once(konductor_test_objects)

# konductor_test(NAME name SOURCES ... LINK ... [LABEL unit|unit_io|sim|worlds])
function(konductor_test)
  cmake_parse_arguments(arg "" "NAME;LABEL" "SOURCES;LINK" ${ARGN})
  if(NOT arg_LABEL)
    set(arg_LABEL unit)
  endif()
  add_executable(${arg_NAME} ${arg_SOURCES})
  target_link_libraries(${arg_NAME} PRIVATE ${arg_LINK} GTest::gtest_main konductor_test_settings)
  konductor_compile_at_once(${arg_NAME})
  if(NOT arg_LABEL STREQUAL "worlds") # the preset sim builds no other suites, and for these two the header does not pay
    konductor_use_precompiled(${arg_NAME} tests)
  endif()
  add_dependencies(suites ${arg_NAME})
  if((CMAKE_CXX_FLAGS MATCHES "-fsanitize" OR CMAKE_CROSSCOMPILING) AND arg_LABEL STREQUAL "unit")
    # A process for each of 1,500 tests takes longer to start under a sanitizer or an emulator than the tests take.
    add_test(NAME ${arg_NAME} COMMAND ${arg_NAME} --gtest_brief=1)
    set_tests_properties(${arg_NAME} PROPERTIES LABELS ${arg_LABEL})
  else()
    gtest_discover_tests(${arg_NAME} PROPERTIES LABELS ${arg_LABEL} DISCOVERY_TIMEOUT 60)
  endif()
endfunction()

foreach(folder kube core operator jobs plugins kondctl)
  add_subdirectory(unit/${folder})
endforeach()
foreach(folder plugins sim layering crash)
  add_subdirectory(${folder})
endforeach()
