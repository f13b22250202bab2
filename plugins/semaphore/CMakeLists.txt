# The library is the plugin without its entry, for unit tests; it is included as "semaphore/file.hpp".
add_library(konductor_semaphore STATIC codec.cpp decide.cpp keys.cpp newest_commands.cpp)
add_library(konductor::semaphore ALIAS konductor_semaphore)
target_sources(konductor_semaphore PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}/plugins
  FILES codec.hpp decide.hpp keys.hpp newest_commands.hpp types.hpp work_age.hpp)
target_link_libraries(konductor_semaphore PUBLIC konductor::order konductor::plugin_api PRIVATE konductor_warnings)

konductor_add_plugin(semaphore SOURCES entry.cpp LINK konductor::semaphore konductor_warnings)
