konductor_library(core_watches
  SOURCES
    observed_watches.cpp
  HEADERS
    observed_watches.hpp
  LINK konductor::kube_http konductor::core_observe
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED asio)

# A library of its own, because kondctl has no log.
konductor_library(core_process
  SOURCES
    changed_files.cpp
    controller_process.cpp
    exposition.cpp
    log.cpp
    log_writer.cpp
    pacing.cpp
    watch_health.cpp
  HEADERS
    changed_files.hpp
    controller_options.hpp
    controller_process.hpp
    exposition.hpp
    log.hpp
    log_writer.hpp
    namespace_watch.hpp
    pacing.hpp
    quiet_thread.hpp
    watch_health.hpp
  LINK konductor::kube_http konductor::core_manifests konductor::core_history
  LINK_PRIVATE nlohmann_json::nlohmann_json konductor_spdlog
  PRECOMPILED asio)
target_compile_definitions(konductor_core_process PRIVATE KONDUCTOR_VERSION="${PROJECT_VERSION}")
