# The C headers of each released minor version of the ABI, as they were, and the plugin `minimal` built from each. Such
# plugins load in every later host (docs/abi.md). Never edit these headers.
add_custom_target(frozen_abi)
foreach(version 1.3 1.4 1.5 1.6)
  string(REPLACE "." ";" numbers ${version})
  list(GET numbers 0 major)
  list(GET numbers 1 minor)
  set(target released_${major}_${minor})
  konductor_add_plugin(${target} SOURCES released.c LINK konductor_warnings
    OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/plugins/released/${version})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME minimal)
  target_include_directories(${target} BEFORE PRIVATE ${version})
  target_compile_definitions(${target} PRIVATE RELEASED_MAJOR=${major} RELEASED_MINOR=${minor})
  add_dependencies(frozen_abi ${target})
endforeach()

# Today's C headers in the oldest languages that they support. konductor::plugin_api would raise C++ to 17.
function(konductor_abi_check name source language standard)
  add_library(${name} OBJECT ${source})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/plugin-api/include)
  target_link_libraries(${name} PRIVATE konductor_warnings)
  set_target_properties(${name} PROPERTIES ${language}_STANDARD ${standard} ${language}_EXTENSIONS OFF UNITY_BUILD OFF)
  add_dependencies(frozen_abi ${name})
endfunction()
konductor_abi_check(abi_layout layout.c C 11)
konductor_abi_check(abi_in_cxx11 old_language.cpp CXX 11)
konductor_abi_check(abi_in_cxx14 old_language.cpp CXX 14)
