konductor_library(claims
  SOURCES
    claim_index.cpp
    claim_list.cpp
    claim_view.cpp
    decision.cpp
    holder_lines.cpp
    holder_reach.cpp
    pod_tracker.cpp
    statistics.cpp
    turns.cpp
  HEADERS
    claim_index.hpp
    claim_list.hpp
    claim_notes.hpp
    claim_view.hpp
    decision.hpp
    holder_lines.hpp
    holder_reach.hpp
    pod_tracker.hpp
    statistics.hpp
    turns.hpp
  LINK konductor::model
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube)
