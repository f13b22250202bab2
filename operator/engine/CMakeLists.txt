konductor_library(operator_engine
  SOURCES
    access_keeper.cpp
    claim_keeper.cpp
    kind_machine.cpp
    kind_machine_responses.cpp
    kind_machine_stalls.cpp
    pod_checker.cpp
  HEADERS
    access_keeper.hpp
    claim_keeper.hpp
    kind_machine.hpp
    kind_machine_impl.hpp
    pod_checker.hpp
  LINK konductor::operator_policies konductor::operator_history
  LINK_PRIVATE nlohmann_json::nlohmann_json)
