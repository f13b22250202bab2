konductor_test(NAME unit_jobs
  SOURCES
    ${PROJECT_SOURCE_DIR}/tests/support/objects.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/view_events.cpp
    job_bench.cpp
    job_machine_end_test.cpp
    job_machine_test.cpp
    job_view_test.cpp
    needs_test.cpp
    next_step_test.cpp
    other_namespaces_test.cpp
    remains_test.cpp
    remark_test.cpp
    replicas_test.cpp
  LINK
    konductor::jobs
    nlohmann_json::nlohmann_json)
