cmake_minimum_required(VERSION 4.4)
project(lantern LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

# The plugin API comes from a git repository of Konductor, or from the installed package konductor-plugin-dev. Keep the
# one that you use.
if(KONDUCTOR_GIT)
  include(FetchContent)
  FetchContent_Declare(konductor GIT_REPOSITORY ${KONDUCTOR_GIT} GIT_TAG main) # better: the tag of a release
  FetchContent_MakeAvailable(konductor)
else()
  find_package(konductor-plugin-api 1.7 REQUIRED)
endif()

konductor_add_plugin(lantern SOURCES lantern.cpp)
konductor_embed_libstdcxx(lantern) # so that the plugin also loads on a system that is older than your compiler

enable_testing()
add_executable(lantern_test lantern_test.cpp lantern.cpp)
target_link_libraries(lantern_test PRIVATE konductor::plugin_api)
add_test(NAME lantern_test COMMAND lantern_test)

# A Debian package and an RPM, with the version that KONDUCTOR_PLUGIN names. They need kondctl or the operator.
konductor_package_plugin(lantern
  SUMMARY "The kind Lantern: a plugin for Konductor's operator and kondctl"
  DESCRIPTION "A Lantern gives light to a limited number of Readers at a time."
  CONTACT "Your Name <you@example.com>"
  LICENSE Apache-2.0)
