konductor_library(jobs_claims
  SOURCES
    claim_fields.cpp
    claim_step.cpp
    demand.cpp
    eligibility.cpp
    idle_annotations.cpp
    kept_claim.cpp
    needs.cpp
    own_primitive.cpp
    pod_rules.cpp
    terms.cpp
    wait_queues.cpp
    watched_primitive.cpp
    work_order.cpp
  HEADERS
    claim_fields.hpp
    claim_step.hpp
    demand.hpp
    eligibility.hpp
    idle_annotations.hpp
    kept_claim.hpp
    needs.hpp
    own_primitive.hpp
    pod_rules.hpp
    terms.hpp
    wait_queues.hpp
    watched_primitive.hpp
    work_order.hpp
  LINK konductor::jobs_workloads konductor::core_decision
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
