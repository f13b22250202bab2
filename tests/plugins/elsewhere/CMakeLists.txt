# The template of plugin-api, built as a third party does it: in a directory of its own, by one command.
foreach(place a_git_url an_installed_package)
  add_test(NAME PluginElsewhere.builds_from_${place}
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/build.sh ${place} ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
  set_tests_properties(PluginElsewhere.builds_from_${place} PROPERTIES LABELS lint)
endforeach()
add_test(NAME PluginElsewhere.primitives_need_only_the_installed_package
  COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/primitives.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
set_tests_properties(PluginElsewhere.primitives_need_only_the_installed_package PROPERTIES LABELS lint)

add_executable(many_decisions many_decisions.cpp)
target_link_libraries(many_decisions PRIVATE konductor::kondctl_verify konductor_warnings)

# The template compiles without a warning.
add_library(plugin_template OBJECT ${PROJECT_SOURCE_DIR}/plugin-api/template/lantern.cpp)
target_link_libraries(plugin_template PRIVATE konductor::plugin_api konductor_warnings)

# Kinds in API groups of their own, for tests/integration.
konductor_add_plugin(lantern SOURCES former_lantern.cpp LINK konductor_warnings OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
konductor_add_plugin(namesake SOURCES namesake.cpp LINK konductor_warnings OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
