konductor_library(operator_engine
  SOURCES
    access_enforcer.cpp
    claim_reconciler.cpp
    kind_machine.cpp
    kind_machine_responses.cpp
    kind_machine_stalls.cpp
    pod_checker.cpp
  HEADERS
    access_enforcer.hpp
    claim_reconciler.hpp
    clock_jump_detector.hpp
    kind_machine.hpp
    kind_machine_impl.hpp
    pod_checker.hpp
  LINK konductor::operator_policies konductor::operator_history
  LINK_PRIVATE nlohmann_json::nlohmann_json)
