konductor_test(NAME unit_model
  SOURCES
    model/allowed_namespaces_test.cpp
    model/claim_test.cpp
    model/claim_writes_test.cpp
    model/closing_test.cpp
    model/event_write_test.cpp
    model/identity_test.cpp
    model/failures_test.cpp
    model/ledger_test.cpp
    model/namespace_view_test.cpp
    model/participant_test.cpp
    model/primitive_status_test.cpp
    model/readiness_test.cpp
    model/unknown_field_test.cpp
    model/upkeep_test.cpp
  LINK konductor_test_objects konductor::core_model)

konductor_test(NAME unit_core
  SOURCES
    decision/claim_index_test.cpp
    decision/claim_view_test.cpp
    decision/decision_test.cpp
    decision/future_state_test.cpp
    decision/problems_test.cpp
    decision/reserving_test.cpp
    decision/running_pods_test.cpp
    drivers/log_writer_test.cpp
    drivers/watch_health_test.cpp
    observe/observed_limits_test.cpp
    observe/observed_view_property_test.cpp
    observe/observed_view_test.cpp
    observe/pending_dependencies_test.cpp
    observe/shared_list_test.cpp
    observe/watch_merger_test.cpp
  LINK konductor::core_process konductor_test_objects konductor::core_decision konductor::core_observe)

konductor_test(NAME unit_host
  SOURCES
    crash/crash_report_test.cpp
    decision/description_test.cpp
    loader/abi_adapter_test.cpp
    loader/amounts_test.cpp
    loader/counted_kind_test.cpp
    loader/declarations_test.cpp
    loader/elf_note_test.cpp
    loader/facts_sink_test.cpp
    loader/failure_backoff_test.cpp
    loader/first_claims_test.cpp
    loader/kind_plugin_test.cpp
    loader/memory_budget_test.cpp
    loader/child_timeout_test.cpp
    loader/file_trust_test.cpp
    loader/plugin_library_test.cpp
    loader/plugin_registry_test.cpp
    loader/released_abi_test.cpp
    loader/sink_test.cpp
    loader/trial_open_test.cpp
    loader/wire_test.cpp
    loader/yielded_name_test.cpp
    manifests/crd_test.cpp
    manifests/guards_test.cpp
    manifests/portable_enums_test.cpp
    manifests/served_schema_test.cpp
    manifests/words_test.cpp
  LINK konductor_test_objects konductor::core_decision konductor::core_loader yaml-cpp::yaml-cpp ${CMAKE_DL_LIBS})
add_dependencies(unit_host frozen_abi minimal bad_plugins ${konductor_plugins})
target_compile_definitions(unit_host PRIVATE
  PLUGIN_DIR="$<TARGET_FILE_DIR:once>"
  RELEASED_PLUGINS="${PROJECT_BINARY_DIR}/tests/plugins/released"
  MINIMAL_PLUGIN="$<TARGET_FILE:minimal>"
  BAD_PLUGINS="${PROJECT_BINARY_DIR}/tests/bad-plugins")
