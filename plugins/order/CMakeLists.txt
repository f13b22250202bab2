# What kinds share that serve waiting claims one after another; it is included as "order/file.hpp".
add_library(konductor_order STATIC codec.cpp line.cpp)
add_library(konductor::order ALIAS konductor_order)
cmake_path(GET CMAKE_CURRENT_SOURCE_DIR PARENT_PATH parent)
target_sources(konductor_order PUBLIC FILE_SET HEADERS BASE_DIRS ${parent} FILES codec.hpp declare.hpp line.hpp types.hpp)
target_link_libraries(konductor_order PUBLIC konductor::plugin_api PRIVATE konductor_warnings)
