# Stands in for the rest of the repository when one of Konductor's own plugins is built alone.
if(KONDUCTOR_GIT)
  message(WARNING "KONDUCTOR_GIT has no effect: ${PROJECT_NAME} is built against ${konductor-plugin-api_DIR}")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 12)
add_library(konductor_warnings INTERFACE)
include(${CMAKE_CURRENT_LIST_DIR}/hardening.cmake)

set(konductor_copyright ${CMAKE_CURRENT_LIST_DIR}/copyright)
set(konductor_license_file ${CMAKE_CURRENT_LIST_DIR}/LICENSE)
include(${CMAKE_CURRENT_LIST_DIR}/official.cmake)
add_subdirectory(${CMAKE_CURRENT_LIST_DIR}/order order EXCLUDE_FROM_ALL)

# The sources include "NAME/file.hpp", whatever the copy of their folder is called.
file(GLOB headers RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/*.hpp)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/include/${PROJECT_NAME})
foreach(header IN LISTS headers)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${header} ${PROJECT_BINARY_DIR}/include/${PROJECT_NAME}/${header} SYMBOLIC)
endforeach()
include_directories(${PROJECT_BINARY_DIR}/include)

enable_testing()
