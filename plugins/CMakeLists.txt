# Each plugin is a project that also builds alone, against the installed package konductor-plugin-dev.
set(konductor_plugins barrier gate lease once pool ratelimit rwlock semaphore window)
set(konductor_copyright ${PROJECT_SOURCE_DIR}/packaging/release/copyright)
set(konductor_license_file ${PROJECT_SOURCE_DIR}/LICENSE)
set(KONDCTL $<TARGET_FILE:kondctl>)
include(official.cmake)

add_subdirectory(order)
foreach(plugin IN LISTS konductor_plugins)
  add_subdirectory(${plugin})
endforeach()

# So that package has all that they share.
set(official ${CMAKE_INSTALL_LIBDIR}/cmake/konductor-plugin-api/official)
install(FILES alone.cmake official.cmake ${konductor_copyright} ${konductor_license_file} DESTINATION ${official} COMPONENT dev)
install(FILES ../packaging/cmake/hardening.cmake ../packaging/cmake/assertion_failure.cpp DESTINATION ${official} COMPONENT dev)
install(DIRECTORY order DESTINATION ${official} COMPONENT dev)

return(PROPAGATE konductor_plugins konductor_contact konductor_license konductor_copyright konductor_license_file)
