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
    holder_lookup_test.cpp
    dialogue_world.cpp
    evaluation_machine_test.cpp
    exit_codes_test.cpp
    hold_machine_test.cpp
    join_test.cpp
    joint_machine_test.cpp
    joint_world.cpp
    orphans_test.cpp
    progress_test.cpp
    remote_join_test.cpp
    run_leftovers_test.cpp
    run_machine_test.cpp
    same_holder_test.cpp
    shared_watch_test.cpp
    stop_machine_test.cpp
    succession_test.cpp
    turn_queue_test.cpp
    wait_faults_test.cpp
    wait_machine_test.cpp
    wait_verdict_test.cpp
    wait_world.cpp
    watch_turn_test.cpp
  LINK konductor::kondctl_claim)

konductor_test(NAME unit_kondctl
  SOURCES
    check_test.cpp
    claim_flags_test.cpp
    tables/claim_order_test.cpp
    tables/claim_tables_test.cpp
    command_line_test.cpp
    completion_test.cpp
    console_test.cpp
    deletion_warning_test.cpp
    help_test.cpp
    identity_test.cpp
    kind_groups_test.cpp
    missing_kinds_test.cpp
    missing_role_test.cpp
    object_name_test.cpp
    edits/primitive_edit_test.cpp
    tables/primitive_tables_test.cpp
    reserved_name_test.cpp
    retry_after_test.cpp
    serve_lines_test.cpp
    object_status_test.cpp
    tables/status_lists_test.cpp
    tables/table_test.cpp
    rate_hint_test.cpp
    work_created_test.cpp
    edits/value_reset_test.cpp
    verify/verify_test.cpp
    tables/version_table_test.cpp
  LINK konductor::kondctl)
target_compile_definitions(unit_kondctl PRIVATE RETRY_AFTER_CASES="${PROJECT_SOURCE_DIR}/sdk/conformance/retry-after.txt")

konductor_test(NAME unit_kondctl_views
  SOURCES
    why/claim_list_test.cpp
    why/cures_test.cpp
    why/deadlock_test.cpp
    why/expired_holders_test.cpp
    why/gated_pods_test.cpp
    why/graph_world.cpp
    why/live_views_test.cpp
    why/run_with_test.cpp
    why/why_test.cpp
  LINK konductor::kondctl_views)

# The operator writes what kondctl reads, so both sides are one suite.
konductor_test(NAME unit_history
  SOURCES
    ../operator/history/recorder_test.cpp
    history/collector_test.cpp
    history/log_reader_test.cpp
  LINK konductor_test_objects konductor::kondctl_history konductor::operator_history)

konductor_test(NAME unit_io_process LABEL unit_io
  SOURCES
    os/command_group_test.cpp
  LINK konductor::kondctl_os)
