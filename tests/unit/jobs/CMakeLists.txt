konductor_test(NAME unit_jobs
  SOURCES
    controller/closed_primitives_test.cpp
    controller/explanation_test.cpp
    claims/claim_fields_test.cpp
    claims/grants_test.cpp
    claims/imposed_limits_test.cpp
    job_bench.cpp
    controller/workload_machine_end_test.cpp
    controller/workload_machine_test.cpp
    controller/workload_view_test.cpp
    claims/requirements_test.cpp
    controller/neighbours_test.cpp
    controller/next_step_test.cpp
    controller/on_close_test.cpp
    controller/other_namespaces_test.cpp
    claims/own_primitive_test.cpp
    controller/pending_check_test.cpp
    controller/pod_lists_test.cpp
    controller/pods_test.cpp
    controller/replicas_test.cpp
    claims/several_requirements_test.cpp
    controller/start_check_test.cpp
    controller/undone_writes_test.cpp
    controller/zero_timeout_test.cpp
    workloads/pod_start_test.cpp
    workloads/workload_table_test.cpp
    workloads/workloads_test.cpp
  LINK konductor_test_objects konductor::jobs_controller)

konductor_test(NAME unit_jobs_program
  SOURCES
    manifests/confinement_test.cpp
    manifests/job_manifests_test.cpp
    manifests/key_table_test.cpp
    manifests/rule_manifests_test.cpp
    program/watch_advice_test.cpp
  LINK konductor::jobs_program konductor::jobs_manifests konductor::core_loader yaml-cpp::yaml-cpp)
