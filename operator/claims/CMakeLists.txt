konductor_library(operator_claims
  SOURCES
    claim_list.cpp
    pod_tracker.cpp
    standing.cpp
    statistics.cpp
  HEADERS
    claim_list.hpp
    pod_tracker.hpp
    standing.hpp
    statistics.hpp
  LINK konductor::core_decision
  LINK_PRIVATE nlohmann_json::nlohmann_json)
