include(GoogleTest)

# Most of what a suite's files make the compiler do is the same for all, so there too several are compiled at once: a third
# of the time. Other tests may use the same name for different things.
set(suites_at_once ${CMAKE_UNITY_BUILD})
set(CMAKE_UNITY_BUILD OFF)

# These checks make a test a quarter longer to compile, and find little in it that others do not.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=[a-z,]*undefined")
  add_compile_options(-fno-sanitize=null,alignment,object-size,vptr)
endif()

function(konductor_compile_at_once target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD "${suites_at_once}" UNITY_BUILD_BATCH_SIZE 10)
  # The hidden name may be that of another file.
  set_target_properties(${target} PROPERTIES UNITY_BUILD_CODE_BEFORE_INCLUDE "#pragma GCC diagnostic ignored \"-Wshadow\"")
endfunction()

# The programs of the unit tests and of the simulation.
add_custom_target(suites)

# GoogleTest is parsed once for all suites, and once more together with the JSON library for those that are not simulated:
# what that brings along unoptimised must not be linked in place of the product's.
function(konductor_test_headers name)
  add_library(${name} OBJECT support/gtest_pch.cpp)
  target_link_libraries(${name} PRIVATE GTest::gmock GTest::gtest nlohmann_json::nlohmann_json konductor_warnings)
  # As the test executables are compiled, not as a library is: else the header does not fit.
  set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_options(${name} PRIVATE -fPIE)
  target_precompile_headers(${name} PRIVATE ${ARGN})
endfunction()
konductor_test_headers(konductor_test_pch <gtest/gtest.h> <gmock/gmock.h> <nlohmann/json.hpp>)
konductor_test_headers(konductor_sim_test_pch <gtest/gtest.h> <gmock/gmock.h>)

# konductor_test(NAME name SOURCES ... [APART ...] LINK ... [LABEL unit|unit_io|sim|worlds])
# APART: files that are compiled alone, because another one of the suite uses the same names for something else.
function(konductor_test)
  cmake_parse_arguments(arg "" "NAME;LABEL" "SOURCES;APART;LINK" ${ARGN})
  if(NOT arg_LABEL)
    set(arg_LABEL unit)
  endif()
  add_executable(${arg_NAME} ${arg_SOURCES} ${arg_APART})
  set_source_files_properties(${arg_APART} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  target_include_directories(${arg_NAME} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${arg_NAME} PRIVATE ${arg_LINK} GTest::gmock GTest::gtest_main konductor_warnings)
  if(arg_LABEL MATCHES "^unit")
    target_precompile_headers(${arg_NAME} REUSE_FROM konductor_test_pch)
    konductor_compile_at_once(${arg_NAME})
  else()
    target_precompile_headers(${arg_NAME} REUSE_FROM konductor_sim_test_pch)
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
foreach(folder plugins sim layering chaos demo e2e packages)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
