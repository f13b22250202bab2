konductor_test(NAME unit_kondctl_claim
  SOURCES
    protocol/acquire/claim_elsewhere_test.cpp
    protocol/acquire/claim_faults_test.cpp
    protocol/acquire/claim_found_test.cpp
    protocol/acquire/claim_lifetime_test.cpp
    protocol/acquire/claim_machine_test.cpp
    protocol/acquire/claim_slow_server_test.cpp
    protocol/acquire/closing_lookup_test.cpp
    protocol/acquire/confirmed_grant_test.cpp
    protocol/acquire/holder_lookup_test.cpp
    protocol/claim_world.cpp
    protocol/create/claim_host_test.cpp
    protocol/create/claim_terms_test.cpp
    protocol/create/claim_name_test.cpp
    protocol/create/claim_owner_test.cpp
    protocol/create/orphans_test.cpp
    protocol/create/same_holder_test.cpp
    protocol/hold/closing_watch_test.cpp
    protocol/hold/handover_test.cpp
    protocol/hold/hold_machine_test.cpp
    protocol/hold/multi_claim_machine_test.cpp
    protocol/hold/run_leftovers_test.cpp
    protocol/hold/run_survivors_test.cpp
    protocol/hold/run_machine_test.cpp
    protocol/hold/stop_machine_test.cpp
    protocol/joint_world.cpp
    protocol/machine/absence_test.cpp
    protocol/machine/exit_codes_test.cpp
    protocol/machine/fair_queue_test.cpp
    protocol/machine/progress_test.cpp
    protocol/machine/shared_watch_test.cpp
    protocol/machine/watch_tracker_test.cpp
    protocol/machine_world.cpp
    protocol/wait/evaluation_machine_test.cpp
    protocol/wait/join_test.cpp
    protocol/wait/remote_join_test.cpp
    protocol/wait/wait_faults_test.cpp
    protocol/wait/wait_machine_test.cpp
    protocol/wait/wait_verdict_test.cpp
    protocol/wait_world.cpp
  LINK konductor::kondctl_claim)

konductor_test(NAME unit_kondctl
  SOURCES
    check/check_test.cpp
    check/holders_test.cpp
    check/rule_checks_test.cpp
    commands/claim_flags_test.cpp
    tables/claim_order_test.cpp
    tables/claim_tables_test.cpp
    commands/command_line_test.cpp
    commands/completion_test.cpp
    client/console_test.cpp
    verbs/deletion_warning_test.cpp
    verbs/next_command_test.cpp
    commands/help_test.cpp
    client/identity_test.cpp
    commands/kind_groups_test.cpp
    commands/missing_kinds_test.cpp
    client/missing_role_test.cpp
    client/read_queue_test.cpp
    commands/object_name_test.cpp
    edits/primitive_edit_test.cpp
    tables/primitive_tables_test.cpp
    commands/reserved_name_test.cpp
    commands/retry_after_test.cpp
    serve/serve_lines_test.cpp
    verbs/object_status_test.cpp
    tables/status_lists_test.cpp
    tables/table_test.cpp
    commands/rate_hint_test.cpp
    commands/work_created_test.cpp
    edits/value_reset_test.cpp
    verify/verify_test.cpp
    tables/version_table_test.cpp
  LINK konductor::kondctl)
target_compile_definitions(unit_kondctl PRIVATE RETRY_AFTER_CASES="${PROJECT_SOURCE_DIR}/sdk/conformance/retry-after.txt")

konductor_test(NAME unit_kondctl_views
  SOURCES
    why/claim_list_test.cpp
    why/closed_waits_test.cpp
    why/failures_test.cpp
    why/fixes_test.cpp
    why/deadlock_test.cpp
    why/expired_holders_test.cpp
    why/gated_pods_test.cpp
    why/graph_world.cpp
    why/holders_test.cpp
    why/imposed_test.cpp
    why/live_views_test.cpp
    why/run_with_test.cpp
    why/started_work_test.cpp
    why/why_test.cpp
  LINK konductor::kondctl_views)

# The operator writes what kondctl reads, so both sides are one suite.
konductor_test(NAME unit_history
  SOURCES
    ../operator/history/history_recorder_test.cpp
    ../operator/history/stored_history_test.cpp
    history/collector_test.cpp
    history/log_reader_test.cpp
    history/summary_test.cpp
  LINK konductor_test_objects konductor::kondctl_history konductor::operator_history)

konductor_test(NAME unit_io_process LABEL unit_io
  SOURCES
    os/command_group_test.cpp
  LINK konductor::kondctl_os)
