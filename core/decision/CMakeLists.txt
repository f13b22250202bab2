konductor_library(core_decision
  SOURCES
    claim_index.cpp
    claim_view.cpp
    decision.cpp
    description.cpp
    expired_holder.cpp
    future_state.cpp
    holder_lines.cpp
    holder_reach.cpp
    problems.cpp
    reserving.cpp
    running_pods.cpp
    turns.cpp
  HEADERS
    claim_index.hpp
    claim_notes.hpp
    claim_view.hpp
    decision.hpp
    description.hpp
    expired_holder.hpp
    future_state.hpp
    holder_lines.hpp
    holder_reach.hpp
    made_for_job.hpp
    problems.hpp
    reserving.hpp
    running_pods.hpp
    turns.hpp
  LINK konductor::core_model
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
