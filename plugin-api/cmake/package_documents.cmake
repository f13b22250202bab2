# CPack runs this after it has laid out the files of all packages, and before it packs them: once for Debian's packages
# and once for RPMs. It brings the documents to where each distribution wants them.
cmake_minimum_required(VERSION 3.25)

# FILE becomes FILE.gz, the same bytes each time.
function(compress file)
  execute_process(COMMAND gzip -9nc ${file} OUTPUT_FILE ${file}.gz COMMAND_ERROR_IS_FATAL ANY)
  file(REMOVE ${file})
endfunction()

function(compress_pages man)
  file(GLOB pages ${man}/man?/*)
  foreach(page IN LISTS pages)
    if(NOT page MATCHES "\\.gz$")
      compress(${page})
    endif()
  endforeach()
endfunction()

function(write_debian_documents share package)
  set(doc ${share}/doc/${package})
  file(MAKE_DIRECTORY ${doc})
  if(CPACK_KONDUCTOR_COPYRIGHT)
    file(COPY_FILE ${CPACK_KONDUCTOR_COPYRIGHT} ${doc}/copyright)
  endif()
  string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC) # of SOURCE_DATE_EPOCH, if it is set
  file(CONFIGURE OUTPUT ${doc}/changelog @ONLY CONTENT [[
@package@ (@CPACK_PACKAGE_VERSION@) stable; urgency=medium

  * @CPACK_KONDUCTOR_CHANGES@

 -- @CPACK_PACKAGE_CONTACT@  @date@
]])
  compress(${doc}/changelog)
endfunction()

function(write_rpm_licenses share package)
  foreach(text IN LISTS CPACK_KONDUCTOR_COPYRIGHT CPACK_KONDUCTOR_LICENSE_FILE)
    file(COPY ${text} DESTINATION ${share}/licenses/${package} NO_SOURCE_PERMISSIONS)
  endforeach()
endfunction()

file(GLOB components ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/*)
foreach(component IN LISTS components)
  get_filename_component(name ${component} NAME)
  string(TOUPPER ${name} key)
  set(share ${component}/usr/share)
  set(package ${CPACK_DEBIAN_${key}_PACKAGE_NAME})
  file(REMOVE ${share}/doc/${package}/LICENSE ${share}/doc/${package}/copyright) # both have their own places
  compress_pages(${share}/man)
  if(CPACK_GENERATOR STREQUAL "RPM")
    write_rpm_licenses(${share} ${package})
  else()
    write_debian_documents(${share} ${package})
  endif()
endforeach()

# Whatever the umask is: hosts refuse a plugin below a directory that others can write.
execute_process(COMMAND chmod -R u=rwX,go=rX ${CPACK_TEMPORARY_INSTALL_DIRECTORY} COMMAND_ERROR_IS_FATAL ANY)

# When a file was last changed depends on the clone. rpmbuild corrects only dates that are later than this one.
if(DEFINED ENV{SOURCE_DATE_EPOCH})
  execute_process(COMMAND find ${CPACK_TEMPORARY_INSTALL_DIRECTORY} -exec touch -h -d @$ENV{SOURCE_DATE_EPOCH} {} +
    COMMAND_ERROR_IS_FATAL ANY)
endif()
