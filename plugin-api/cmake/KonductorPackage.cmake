# konductor_package_plugin(NAME SUMMARY text DESCRIPTION line... CONTACT "name <address>" LICENSE spdx-expression
#                          [CHANGELOG file] [COPYRIGHT file] [LICENSE_FILE file])
#
# Installs a plugin of konductor_add_plugin or konductor_add_go_plugin, and lets CPack make the Debian package and the RPM
# konductor-plugin-NAME. Their version, and the hosts that they need, are those of KONDUCTOR_PLUGIN or plugin.New in the
# plugin's sources.
#
# The program KONDCTL (default: kondctl in PATH) writes the manual page. Both packages have the file COPYRIGHT, and the
# RPM also has LICENSE_FILE. CPack's settings are in the current build directory, so call this once in a directory.
function(konductor_package_plugin name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "SUMMARY;CONTACT;LICENSE;CHANGELOG;COPYRIGHT;LICENSE_FILE" DESCRIPTION)
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "konductor_package_plugin(${name}): unknown arguments ${arg_UNPARSED_ARGUMENTS}")
  endif()
  foreach(required SUMMARY DESCRIPTION CONTACT LICENSE)
    if(NOT arg_${required})
      message(FATAL_ERROR "konductor_package_plugin(${name}): ${required} is missing")
    endif()
  endforeach()
  set(component plugin-${name})
  set(package konductor-plugin-${name})

  get_target_property(go_sources ${name} KONDUCTOR_GO_SOURCES)
  if(go_sources)
    konductor_read_go_version(${name} "${go_sources}" version)
    konductor_read_go_minor("${go_sources}" minor)
    install(IMPORTED_RUNTIME_ARTIFACTS ${name} LIBRARY DESTINATION lib/konductor/1 COMPONENT ${component})
  else()
    konductor_read_declaration(${name} version minor)
    install(TARGETS ${name} LIBRARY DESTINATION lib/konductor/1 COMPONENT ${component})
  endif()
  konductor_install_manual(${name} ${component})
  set(CPACK_KONDUCTOR_CHANGES "Version ${version}.")
  if(arg_CHANGELOG)
    install(FILES ${arg_CHANGELOG} DESTINATION share/doc/${package} RENAME CHANGELOG.md COMPONENT ${component})
    set(CPACK_KONDUCTOR_CHANGES "See /usr/share/doc/${package}/CHANGELOG.md.")
  endif()
  foreach(text COPYRIGHT LICENSE_FILE)
    if(arg_${text})
      file(REAL_PATH ${arg_${text}} CPACK_KONDUCTOR_${text})
    endif()
  endforeach()

  include(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/package_settings.cmake)
  # kondctl and the operator each provide the ABI. Either is enough, but neither may be too old.
  konductor_package(${component} ${package} SECTION admin SUMMARY "${arg_SUMMARY}" DESCRIPTION ${arg_DESCRIPTION}
    DEPENDS "konductor-abi-1 (>= ${minor})" BREAKS "konductor-abi-1 (<< ${minor})")
  if(NOT CMAKE_PROJECT_NAME STREQUAL "konductor") # a release must fail without its tools
    konductor_do_without_missing_tools(${component})
  endif()
  string(REPLACE "-" "~" CPACK_PACKAGE_VERSION ${version}) # dpkg and rpm sort 1.0.0~rc.1 before 1.0.0
  set(CPACK_PACKAGE_NAME ${package})
  set(CPACK_PACKAGE_CONTACT "${arg_CONTACT}")
  set(CPACK_RPM_PACKAGE_LICENSE "${arg_LICENSE}")
  set(CPACK_COMPONENTS_ALL ${component})
  set(CPACK_OUTPUT_CONFIG_FILE ${CMAKE_CURRENT_BINARY_DIR}/CPackConfig.cmake)
  set(CPACK_SOURCE_OUTPUT_CONFIG_FILE ${CMAKE_CURRENT_BINARY_DIR}/CPackSourceConfig.cmake)
  include(CPack)
endfunction()

# Reads the version and the oldest minor version of the ABI from the sources, so that they stand in one place.
function(konductor_read_declaration name version_variable minor_variable)
  set(gap "[ \t\r\n]*")
  set(arguments "${gap}\"${name}\",${gap}\"([0-9][^\"]*)\",${gap}([0-9]+)")
  get_target_property(sources ${name} SOURCES)
  foreach(source IN LISTS sources)
    file(READ ${source} text)
    if(text MATCHES "\nKONDUCTOR_(PLUGIN|DECLARE_NOTE)\\(${arguments}")
      set(${version_variable} ${CMAKE_MATCH_2} PARENT_SCOPE)
      set(${minor_variable} ${CMAKE_MATCH_3} PARENT_SCOPE)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
      return()
    endif()
  endforeach()
  message(FATAL_ERROR "konductor_package_plugin(${name}): cannot find the plugin's version in ${sources}. "
    "Begin a line there like this, with literal values: KONDUCTOR_PLUGIN(\"${name}\", \"1.0.0\", 4,")
endfunction()

function(konductor_read_go_version name sources version_variable)
  set(gap "[ \t\r\n]*")
  foreach(source IN LISTS sources)
    file(READ ${source} text)
    if(text MATCHES "\\.New\\(${gap}\"${name}\",${gap}\"([0-9][^\"]*)\"")
      set(${version_variable} ${CMAKE_MATCH_1} PARENT_SCOPE)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
      return()
    endif()
  endforeach()
  message(FATAL_ERROR "konductor_package_plugin(${name}): cannot find the plugin's version in ${sources}. "
    "Declare it there with this name, and with literal values: plugin.New(\"${name}\", \"1.0.0\",")
endfunction()

# The rule is that of Plugin.MinMinor in go/internal/host.
function(konductor_read_go_minor sources minor_variable)
  set(${minor_variable} 4 PARENT_SCOPE)
  list(FILTER sources EXCLUDE REGEX "_test\\.go$")
  foreach(source IN LISTS sources)
    file(READ ${source} text)
    if(text MATCHES "CountsFailures[ \t]*[:=][ \t]*true")
      set(${minor_variable} 7 PARENT_SCOPE)
    endif()
  endforeach()
endfunction()

# The page is written during the installation, so that a plugin builds without kondctl.
function(konductor_install_manual name component)
  find_program(KONDCTL kondctl)
  set(kondctl ${CMAKE_CROSSCOMPILING_EMULATOR} ${KONDCTL})
  install(CODE "
    include([[${CMAKE_CURRENT_FUNCTION_LIST_DIR}/install_manual.cmake]])
    install_manual([[${kondctl}]] [[$<TARGET_FILE:${name}>]] [[${CMAKE_CURRENT_BINARY_DIR}/manual]])"
    COMPONENT ${component})
endfunction()

# CPack itself can make a Debian package on any machine.
function(konductor_do_without_missing_tools component)
  find_program(KONDUCTOR_RPMBUILD rpmbuild)
  if(NOT KONDUCTOR_RPMBUILD OR CMAKE_CURRENT_BINARY_DIR MATCHES " ")
    message(STATUS "No RPM will be made: that needs rpmbuild, and a build directory without a space in its path")
    set(CPACK_GENERATOR DEB PARENT_SCOPE)
  endif()
  find_program(KONDUCTOR_SHLIBDEPS dpkg-shlibdeps)
  find_program(KONDUCTOR_FILE file)
  if(NOT KONDUCTOR_SHLIBDEPS OR NOT KONDUCTOR_FILE)
    message(STATUS "The Debian package will name no versions of its libraries: that needs dpkg-shlibdeps and file")
    string(TOUPPER CPACK_DEBIAN_${component}_PACKAGE_DEPENDS depends)
    set(${depends} "${${depends}}, libc6, libstdc++6" PARENT_SCOPE)
    set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS OFF PARENT_SCOPE)
    # Without dpkg, CPack would take every machine for i386.
    string(REPLACE x86_64 amd64 machine ${CMAKE_SYSTEM_PROCESSOR})
    string(REPLACE aarch64 arm64 machine ${machine})
    set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE ${machine} PARENT_SCOPE)
  endif()
endfunction()
