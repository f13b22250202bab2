konductor_library(core_observe
  SOURCES
    availability.cpp
    object_watch.cpp
    observed_view.cpp
    resolved_dependency.cpp
    secret_keys.cpp
    shared_objects.cpp
    watch_group.cpp
    watch_merger.cpp
    watch_pool.cpp
    watch_quota.cpp
  HEADERS
    availability.hpp
    object_watch.hpp
    observed_view.hpp
    pending_dependencies.hpp
    resolved_dependency.hpp
    secret_keys.hpp
    shared_objects.hpp
    watch_group.hpp
    watch_merger.hpp
    watch_pool.hpp
    watch_quota.hpp
    watch_target.hpp
  LINK konductor::core_model
  LINK_PRIVATE nlohmann_json::nlohmann_json)
