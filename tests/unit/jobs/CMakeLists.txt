konductor_test(NAME unit_jobs
  SOURCES
    explanation_test.cpp
    grants_test.cpp
    job_bench.cpp
    workload_machine_end_test.cpp
    workload_machine_test.cpp
    workload_view_test.cpp
    requirements_test.cpp
    neighbours_test.cpp
    next_step_test.cpp
    other_namespaces_test.cpp
    own_primitive_test.cpp
    pod_lists_test.cpp
    pods_test.cpp
    replicas_test.cpp
    several_requirements_test.cpp
    start_check_test.cpp
    workload_table_test.cpp
    workloads_test.cpp
  LINK konductor_test_objects konductor::jobs_controller)

konductor_test(NAME unit_jobs_program
  SOURCES
    confinement_test.cpp
    job_manifests_test.cpp
    key_table_test.cpp
    watch_advice_test.cpp
  LINK konductor::jobs_program konductor::jobs_manifests konductor::core_loader yaml-cpp::yaml-cpp)
