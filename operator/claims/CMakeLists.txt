konductor_library(operator_claims
  SOURCES
    claim_list.cpp
    pod_tracker.cpp
    primitive_state.cpp
    statistics.cpp
  HEADERS
    claim_list.hpp
    pod_tracker.hpp
    primitive_state.hpp
    statistics.hpp
  LINK konductor::core_decision
  LINK_PRIVATE nlohmann_json::nlohmann_json)
