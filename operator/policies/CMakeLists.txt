konductor_library(operator_policies
  SOURCES
    binder.cpp
    binding.cpp
    counted_policy.cpp
    granted_policy.cpp
    granted_policy_undecided.cpp
    ledger_rebase.cpp
    opening_collection.cpp
    terminating_namespaces.cpp
    participant_finder.cpp
    replacement.cpp
    replacement_check.cpp
  HEADERS
    binder.hpp
    binding.hpp
    counted_policy.hpp
    granted_policy.hpp
    ledger_rebase.hpp
    opening_collection.hpp
    terminating_namespaces.hpp
    participant_finder.hpp
    replacement.hpp
    replacement_check.hpp
    serving_policy.hpp
    withholding.hpp
  LINK konductor::operator_primitives
  LINK_PRIVATE nlohmann_json::nlohmann_json)
