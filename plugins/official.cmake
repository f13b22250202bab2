# How Konductor's own plugins are built, tested and packed, in the repository and alone.
set(konductor_contact "Konductor project <noreply@konductor.io>") # the formats of packages want an address
set(konductor_license "Apache-2.0 AND MIT AND BSD-3-Clause")      # the file copyright explains it

# konductor_official_plugin(NAME SOURCES a.cpp ... [SCHEMAS a.json ...] [LINK lib ...] [LINK_PRIVATE lib ...])
#
# The folder also has entry.cpp, NAME_test.cpp and CHANGELOG.md. The library konductor::NAME is the plugin without its
# entry, for unit tests and the simulation; it is included as "NAME/file.hpp".
function(konductor_official_plugin name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;SCHEMAS;LINK;LINK_PRIVATE")
  add_library(konductor_${name} STATIC ${arg_SOURCES})
  add_library(konductor::${name} ALIAS konductor_${name})
  target_include_directories(konductor_${name} PUBLIC ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
  target_link_libraries(konductor_${name} PUBLIC ${arg_LINK} konductor::plugin_api PRIVATE ${arg_LINK_PRIVATE} konductor_warnings)
  konductor_add_plugin(${name} SOURCES entry.cpp SCHEMAS ${arg_SCHEMAS}
    LINK konductor::${name} konductor_assertion_failure konductor_warnings
    OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib/konductor/1)
  if(KONDUCTOR_PORTABLE OR PROJECT_IS_TOP_LEVEL)
    konductor_embed_libstdcxx(${name})
  endif()

  konductor_package_plugin(${name}
    SUMMARY "Konductor's ${name}: a plugin for its operator and kondctl"
    DESCRIPTION
      "Konductor brings synchronization primitives to Kubernetes. This package has"
      "the kind ${name}: what the operator decides, and the commands of kondctl."
    CONTACT "${konductor_contact}"
    LICENSE "${konductor_license}"
    CHANGELOG CHANGELOG.md
    COPYRIGHT ${konductor_copyright}
    LICENSE_FILE ${konductor_license_file})

  if(PROJECT_IS_TOP_LEVEL) # the repository builds it with its other tests
    konductor_official_test(${name})
  endif()
endfunction()

function(konductor_official_test name)
  add_executable(${name}_test ${${name}_SOURCE_DIR}/${name}_test.cpp $<TARGET_OBJECTS:${name}>)
  target_link_libraries(${name}_test PRIVATE konductor::${name} konductor_warnings)
  add_test(NAME Plugin.${name}_decides_and_states_its_facts COMMAND ${name}_test)
  set_tests_properties(Plugin.${name}_decides_and_states_its_facts PROPERTIES LABELS unit)
endfunction()
