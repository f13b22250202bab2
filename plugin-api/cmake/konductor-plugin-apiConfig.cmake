include(${CMAKE_CURRENT_LIST_DIR}/konductor-plugin-apiTargets.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/KonductorPlugin.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/KonductorPackage.cmake)

# What Konductor's own plugins share. Unlike the rest, it may change with each release.
if("official" IN_LIST konductor-plugin-api_FIND_COMPONENTS)
  include(${CMAKE_CURRENT_LIST_DIR}/official/alone.cmake)
endif()
