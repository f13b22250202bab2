konductor_test(NAME unit_kondctl_claim
  SOURCES
    absence_test.cpp
    claim_elsewhere_test.cpp
    claim_faults_test.cpp
    claim_found_test.cpp
    claim_host_test.cpp
    claim_lifetime_test.cpp
    claim_machine_test.cpp
    claim_name_test.cpp
    claim_owner_test.cpp
    claim_slow_server_test.cpp
    claim_world.cpp
    dialogue_world.cpp
    evaluation_machine_test.cpp
    exit_codes_test.cpp
    hold_machine_test.cpp
    join_test.cpp
    remote_join_test.cpp
    run_machine_test.cpp
    same_holder_test.cpp
    shared_watch_test.cpp
    stdio_machine_test.cpp
    succession_test.cpp
    wait_faults_test.cpp
    wait_machine_test.cpp
    wait_verdict_test.cpp
    wait_world.cpp
    watch_turn_test.cpp
  APART
    progress_test.cpp
  LINK konductor::kondctl_claim nlohmann_json::nlohmann_json)

konductor_test(NAME unit_kondctl
  SOURCES
    claim_flags_test.cpp
    claim_order_test.cpp
    claim_tables_test.cpp
    command_line_test.cpp
    console_test.cpp
    deletion_warning_test.cpp
    identity_test.cpp
    object_name_test.cpp
    reserved_name_test.cpp
    serve_lines_test.cpp
    showing_test.cpp
    status_lists_test.cpp
    table_test.cpp
    typed_rate_test.cpp
    value_reset_test.cpp
    version_test.cpp
  APART
    completion_test.cpp
    help_test.cpp
    missing_role_test.cpp
    primitive_edit_test.cpp
    primitive_tables_test.cpp
  LINK konductor::kondctl nlohmann_json::nlohmann_json)

konductor_test(NAME unit_kondctl_plugins
  SOURCES
    kind_groups_test.cpp
    missing_kinds_test.cpp
    verify_test.cpp
  LINK konductor::kondctl nlohmann_json::nlohmann_json)

konductor_test(NAME unit_kondctl_check
  SOURCES
    check_test.cpp
  LINK konductor::kondctl_check konductor::core_loader nlohmann_json::nlohmann_json)

konductor_test(NAME unit_kondctl_views
  SOURCES
    why/cures_test.cpp
    why/deadlock_test.cpp
    why/gated_pods_test.cpp
    why/graph_world.cpp
    why/live_views_test.cpp
    why/run_with_test.cpp
    why/why_test.cpp
  LINK konductor::kondctl_views nlohmann_json::nlohmann_json)

# The operator writes what kondctl reads, so both sides are one suite.
konductor_test(NAME unit_history
  SOURCES
    ${PROJECT_SOURCE_DIR}/tests/support/objects.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/view_events.cpp
    ../operator/history/recorder_test.cpp
    history/collector_test.cpp
    history/log_reader_test.cpp
  LINK konductor::kondctl_history konductor::operator_history nlohmann_json::nlohmann_json)

konductor_test(NAME unit_io_process LABEL unit_io
  SOURCES
    os/command_group_test.cpp
  LINK konductor::kondctl_os)
