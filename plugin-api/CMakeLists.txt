# What a plugin is built against: headers and CMake functions, nothing to link. Also what the package
# konductor-plugin-dev installs.
set(headers
  include/konductor/abi/amounts.h
  include/konductor/abi/commands.h
  include/konductor/abi/decide.h
  include/konductor/abi/declare.h
  include/konductor/abi/facts.h
  include/konductor/abi/hints.h
  include/konductor/abi/input.h
  include/konductor/abi/observe.h
  include/konductor/abi/schedules.h
  include/konductor/abi/values.h
  include/konductor/plugin.h
  include/konductor/plugin.hpp
  include/konductor/claim.hpp
  include/konductor/commands.hpp
  include/konductor/decide.hpp
  include/konductor/declare.hpp
  include/konductor/digest.hpp
  include/konductor/duration.hpp
  include/konductor/facts.hpp
  include/konductor/hints.hpp
  include/konductor/json.hpp
  include/konductor/quantity.hpp
  include/konductor/testing.hpp
  include/konductor/text.hpp
  include/konductor/time.hpp
  include/konductor/detail/edit_distance.hpp
  include/konductor/detail/json_scanner.hpp
  include/konductor/detail/test_facts.hpp
  include/konductor/detail/test_objects.hpp
  include/konductor/detail/test_runner.hpp
  include/konductor/detail/test_values.hpp)

add_library(konductor_plugin_api INTERFACE)
add_library(konductor::plugin_api ALIAS konductor_plugin_api)
set_target_properties(konductor_plugin_api PROPERTIES EXPORT_NAME plugin_api)
target_sources(konductor_plugin_api INTERFACE FILE_SET HEADERS BASE_DIRS include FILES ${headers})
target_compile_features(konductor_plugin_api INTERFACE c_std_11 cxx_std_17)

include(cmake/KonductorPlugin.cmake)
include(cmake/KonductorPackage.cmake)

# A plugin that got this by FetchContent installs itself alone.
if(NOT CMAKE_PROJECT_NAME STREQUAL "konductor")
  return()
endif()

include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/konductor-plugin-api)
install(TARGETS konductor_plugin_api EXPORT konductor-plugin-apiTargets
  FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT dev)
install(EXPORT konductor-plugin-apiTargets NAMESPACE konductor:: DESTINATION ${package_dir} COMPONENT dev)
# The package has the version of the ABI, which only grows.
file(STRINGS include/konductor/plugin.h abi_version REGEX "^#define KONDUCTOR_ABI_(MAJOR|MINOR) ")
string(REGEX MATCHALL "[0-9]+" abi_version "${abi_version}")
list(JOIN abi_version "." abi_version)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS include/konductor/plugin.h)
write_basic_package_version_file(konductor-plugin-apiConfigVersion.cmake
  VERSION ${abi_version} COMPATIBILITY AnyNewerVersion ARCH_INDEPENDENT)
install(DIRECTORY cmake/ DESTINATION ${package_dir} COMPONENT dev)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/konductor-plugin-apiConfigVersion.cmake DESTINATION ${package_dir} COMPONENT dev)
install(FILES README.md DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME plugin-api.md COMPONENT dev)
install(DIRECTORY template/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/plugin-template COMPONENT dev)
# go/abi finds the headers by a path relative to this directory, and the template's go.mod names it.
install(DIRECTORY go/ DESTINATION share/konductor/go COMPONENT dev PATTERN *_test.go EXCLUDE)
install(DIRECTORY template-go/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/plugin-template-go COMPONENT dev)
