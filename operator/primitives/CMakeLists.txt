konductor_library(operator_primitives
  SOURCES
    announcer.cpp
    breaches.cpp
    claim_terms.cpp
    claim_writer.cpp
    decider.cpp
    due_queue.cpp
    entry.cpp
    fresh_reader.cpp
    next_step.cpp
    outbox.cpp
    primitive_view.cpp
    refusals.cpp
    status_writer.cpp
    write_outcome.cpp
  HEADERS
    announcer.hpp
    breaches.hpp
    claim_terms.hpp
    claim_writer.hpp
    decider.hpp
    due_queue.hpp
    endless_changes.hpp
    entry.hpp
    fresh_reader.hpp
    in_flight.hpp
    journal.hpp
    kind_settings.hpp
    next_step.hpp
    outbox.hpp
    primitive_view.hpp
    refusals.hpp
    status_writer.hpp
    write_outcome.hpp
  LINK konductor::operator_claims konductor::core_observe
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
