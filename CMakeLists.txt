cmake_minimum_required(VERSION 4.4)
project(konductor VERSION 0.8.0 LANGUAGES C CXX)

# A plugin of somebody else gets this project by FetchContent. It needs only the plugin API, and no warnings about it.
if(NOT PROJECT_IS_TOP_LEVEL)
  add_subdirectory(plugin-api SYSTEM)
  return()
endif()

option(KONDUCTOR_BUILD_TESTS "Build the test suites" ON)
option(KONDUCTOR_BUILD_FAULTS "With the tests, build a simulation for each deliberate fault" OFF)
option(KONDUCTOR_PORTABLE "Programs that run on distributions with another libstdc++, yaml-cpp, spdlog or fmt than this one" OFF)
option(KONDUCTOR_BUILD_FUZZERS "Build the fuzz targets (clang only): the preset fuzz" OFF)
option(CMAKE_UNITY_BUILD "Compile several sources of a library as one file" ON)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set_property(CACHE CMAKE_BUILD_TYPE PROPERTY VALUE Release)
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # there are no modules, and a scanned source cannot be part of a unity build
set(CMAKE_UNITY_BUILD_BATCH_SIZE 24)
# A deliberate fault replaces functions when it is linked. So the compiler must not inline them into their callers.
if(KONDUCTOR_BUILD_FAULTS)
  add_compile_options(-fsemantic-interposition)
else()
  set(CMAKE_CXX_VISIBILITY_PRESET hidden)
endif()
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
# Whatever the umask is: the host loads no plugin from below a directory that its group may write to.
set(CMAKE_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)

# Two clones give the same bytes in a release, and share their objects in ccache.
add_compile_options("$<IF:$<CONFIG:Release>,-ffile-prefix-map,-fmacro-prefix-map>=${PROJECT_SOURCE_DIR}=.")

# CMake passes a precompiled header's absolute path by -Xclang, where ccache would not make it relative.
find_program(KONDUCTOR_CCACHE ccache)
if(KONDUCTOR_CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
    CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1 CCACHE_IGNOREOPTIONS=-Xclang ${KONDUCTOR_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${CMAKE_CXX_COMPILER_LAUNCHER})
endif()

find_package(Boost 1.81 CONFIG REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(Threads REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(yaml-cpp 0.7 REQUIRED)
find_package(spdlog 1.10 REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 2.1 REQUIRED)
include(packaging/cmake/hardening.cmake)
include(packaging/cmake/portable_libraries.cmake)

# Linked PRIVATE by every target of the project, never by what it exports.
# In a unity build g++ takes each source for a header, and so warns of a coroutine that has a local type in its frame.
# Clang warns that libstdc++'s stable_sort calls a deprecated function.
add_library(konductor_warnings INTERFACE)
target_compile_options(konductor_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wcast-align -Wformat=2
  $<$<COMPILE_LANGUAGE:CXX>:-Woverloaded-virtual -Wold-style-cast>
  $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>
  $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-deprecated-declarations>)

include(packaging/cmake/precompiled.cmake)
include(packaging/cmake/library.cmake)
add_subdirectory(plugin-api)
add_subdirectory(kube)
add_subdirectory(core)
add_subdirectory(jobs)
add_subdirectory(operator)
add_subdirectory(plugins)
add_subdirectory(kondctl)
add_subdirectory(packaging/release)

add_custom_target(programs)
add_dependencies(programs konductor kondctl ${konductor_plugins})

if(KONDUCTOR_BUILD_TESTS)
  find_package(GTest 1.12 REQUIRED)
  enable_testing()
  add_subdirectory(tests)
endif()
if(EXISTS ${PROJECT_SOURCE_DIR}/tests) # the Dockerfile leaves them out
  add_subdirectory(tests/bench/machine)
endif()
if(KONDUCTOR_BUILD_FUZZERS)
  add_subdirectory(tests/fuzz)
endif()
