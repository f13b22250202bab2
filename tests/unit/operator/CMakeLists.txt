konductor_test(NAME unit_engine
  SOURCES
    ${PROJECT_SOURCE_DIR}/tests/support/kind_bench.cpp
    claims/claim_list_test.cpp
    claims/pod_tracker_test.cpp
    claims/statistics_test.cpp
    engine/cannot_decide_test.cpp
    engine/claim_lifetime_test.cpp
    engine/counted_namespaces_test.cpp
    engine/deleted_namespaces_test.cpp
    engine/expired_holders_test.cpp
    engine/holder_reach_test.cpp
    engine/kind_machine_binding_test.cpp
    engine/kind_machine_clock_test.cpp
    engine/kind_machine_counted_test.cpp
    engine/kind_machine_doubts_test.cpp
    engine/kind_machine_fault_test.cpp
    engine/kind_machine_grant_test.cpp
    engine/kind_machine_life_test.cpp
    engine/kind_machine_namespaces_test.cpp
    engine/kind_machine_pace_test.cpp
    engine/kind_machine_participants_crowd_test.cpp
    engine/kind_machine_participants_test.cpp
    engine/kind_machine_plan_test.cpp
    engine/kind_machine_refusals_test.cpp
    engine/kind_machine_stalls_test.cpp
    engine/kind_machine_start_test.cpp
    engine/kind_machine_upkeep_test.cpp
    engine/replaced_pods_test.cpp
    engine/shared_objects_test.cpp
    engine/turns_test.cpp
    policies/batch_limit_test.cpp
    policies/binding_test.cpp
    policies/ledger_rebase_test.cpp
    policies/opening_collection_test.cpp
    policies/replacement_test.cpp
    primitives/due_queue_test.cpp
    primitives/hot_loop_detector_test.cpp
    primitives/next_step_test.cpp
    primitives/outbox_test.cpp
    primitives/forbidden_tracker_test.cpp
    primitives/write_outcome_test.cpp
  LINK konductor_test_objects konductor::operator_engine)

konductor_test(NAME unit_operator
  SOURCES
    program/manifests_test.cpp
    program/metrics_test.cpp
    program/missing_plugin_test.cpp
    program/options_test.cpp
  LINK konductor::operator_program yaml-cpp::yaml-cpp)
