konductor_library(jobs_claims
  SOURCES
    claim_fields.cpp
    fitness.cpp
    kept_claim.cpp
    lines.cpp
    needs.cpp
    own_primitive.cpp
    passage.cpp
    terms.cpp
  HEADERS
    claim_fields.hpp
    fitness.hpp
    kept_claim.hpp
    lines.hpp
    needs.hpp
    own_primitive.hpp
    passage.hpp
    terms.hpp
  LINK konductor::jobs_workloads
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
