konductor_library(jobs_manifests
  SOURCES
    confinement.cpp
    hint_parts.cpp
    installation.cpp
    job_guards.cpp
    job_hints.cpp
    job_manifests.cpp
    job_roles.cpp
    key_table.cpp
    pod_hints.cpp
    pod_manifests.cpp
    pod_policy.cpp
    restore_rules.cpp
    spelling_hints.cpp
    template_hints.cpp
    workload_cel.cpp
  HEADERS
    confinement.hpp
    hint_parts.hpp
    installation.hpp
    job_guards.hpp
    job_hints.hpp
    job_manifests.hpp
    job_roles.hpp
    key_table.hpp
    pod_hints.hpp
    pod_manifests.hpp
    pod_policy.hpp
    restore_rules.hpp
    spelling_hints.hpp
    template_hints.hpp
    workload_cel.hpp
  LINK konductor::jobs_claims konductor::core_manifests
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY core_manifests)
