konductor_library(jobs_program
  SOURCES
    confinement_check.cpp
    workload_metrics.cpp
    workload_runner.cpp
    jobs_app.cpp
    type_setup.cpp
  HEADERS
    confinement_check.hpp
    workload_metrics.hpp
    workload_runner.hpp
    jobs_app.hpp
    type_setup.hpp
  LINK konductor::jobs_controller konductor::jobs_manifests konductor::core_process
  LINK_PRIVATE nlohmann_json::nlohmann_json konductor_spdlog
  PRECOMPILED asio)
