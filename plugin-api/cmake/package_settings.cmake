# Settings of CPack that plugins share with Konductor's programs: a Debian package and an RPM of each component.
set(CPACK_GENERATOR DEB RPM)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/package_documents.cmake)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)

set(CPACK_RPM_COMPONENT_INSTALL ON)
set(CPACK_RPM_FILE_NAME RPM-DEFAULT)
set(CPACK_RPM_USER_BINARY_SPECFILE ${CMAKE_CURRENT_LIST_DIR}/package.spec.in)
# Directories that belong to the distribution.
set(CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST /usr /usr/bin /usr/include /usr/lib /usr/lib/cmake /usr/lib/systemd
  /usr/lib/systemd/system /usr/share /usr/share/doc /usr/share/licenses /usr/share/man /usr/share/man/man1
  /usr/share/man/man8)

# konductor_package(COMPONENT NAME SECTION section SUMMARY text DESCRIPTION line... [ANY_MACHINE] [DEPENDS package...]
#                   [RECOMMENDS package...] [PROVIDES package...] [BREAKS package...])
# Versions are written as in Debian, for example "konductor-abi-1 (>= 2)".
function(konductor_package component name)
  cmake_parse_arguments(PARSE_ARGV 2 arg ANY_MACHINE "SECTION;SUMMARY" "DESCRIPTION;DEPENDS;RECOMMENDS;PROVIDES;BREAKS")
  string(TOUPPER ${component} key)
  list(JOIN arg_DESCRIPTION "\n" description)
  list(JOIN arg_DEPENDS ", " depends)
  list(JOIN arg_RECOMMENDS ", " recommends)
  list(JOIN arg_PROVIDES ", " provides)
  list(JOIN arg_BREAKS ", " breaks)

  set(deb CPACK_DEBIAN_${key})
  set(${deb}_DESCRIPTION "${arg_SUMMARY}\n${description}" PARENT_SCOPE)
  set(${deb}_PACKAGE_NAME ${name} PARENT_SCOPE)
  set(${deb}_PACKAGE_SECTION ${arg_SECTION} PARENT_SCOPE)
  set(${deb}_PACKAGE_DEPENDS "${depends}" PARENT_SCOPE)
  set(${deb}_PACKAGE_RECOMMENDS "${recommends}" PARENT_SCOPE)
  set(${deb}_PACKAGE_PROVIDES "${provides}" PARENT_SCOPE)
  set(${deb}_PACKAGE_BREAKS "${breaks}" PARENT_SCOPE)

  set(rpm CPACK_RPM_${key})
  set(${rpm}_PACKAGE_SUMMARY "${arg_SUMMARY}" PARENT_SCOPE)
  set(${rpm}_PACKAGE_DESCRIPTION "${description}" PARENT_SCOPE)
  set(${rpm}_PACKAGE_NAME ${name} PARENT_SCOPE)
  foreach(relation depends recommends provides breaks)
    string(REGEX REPLACE "[()]" "" ${relation} "${${relation}}") # "(>= 2)" is ">= 2" here
    string(REPLACE "<<" "<" ${relation} "${${relation}}")
  endforeach()
  set(${rpm}_PACKAGE_REQUIRES "${depends}" PARENT_SCOPE)
  set(${rpm}_PACKAGE_SUGGESTS ${recommends} PARENT_SCOPE) # CPack warns even of an empty one
  set(${rpm}_PACKAGE_PROVIDES "${provides}" PARENT_SCOPE)
  set(${rpm}_PACKAGE_CONFLICTS "${breaks}" PARENT_SCOPE)

  if(arg_ANY_MACHINE)
    set(${deb}_PACKAGE_ARCHITECTURE all PARENT_SCOPE)
    set(${rpm}_PACKAGE_ARCHITECTURE noarch PARENT_SCOPE)
  endif()
endfunction()
