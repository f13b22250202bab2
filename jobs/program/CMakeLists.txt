konductor_library(jobs_program
  SOURCES
    confinement_check.cpp
    job_metrics.cpp
    job_runner.cpp
    jobs_app.cpp
    workloads.cpp
  HEADERS
    confinement_check.hpp
    job_metrics.hpp
    job_runner.hpp
    jobs_app.hpp
    workloads.hpp
  LINK konductor::jobs_controller konductor::jobs_manifests konductor::core_process
  LINK_PRIVATE nlohmann_json::nlohmann_json konductor_spdlog
  PRECOMPILED asio)
