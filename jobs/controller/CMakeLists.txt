konductor_library(jobs_controller
  SOURCES
    claim_acquirer.cpp
    due_jobs.cpp
    explanation.cpp
    failure.cpp
    job_calls.cpp
    job_machine.cpp
    job_view.cpp
    job_writes.cpp
    next_step.cpp
    outbox.cpp
    pod_lists.cpp
    reporter.cpp
    termination_check.cpp
    workload_writer.cpp
  HEADERS
    claim_acquirer.hpp
    due_jobs.hpp
    explanation.hpp
    failure.hpp
    job_calls.hpp
    job_machine.hpp
    job_settings.hpp
    job_view.hpp
    job_writes.hpp
    list_marks.hpp
    next_step.hpp
    outbox.hpp
    pod_lists.hpp
    reporter.hpp
    state_timer.hpp
    termination_check.hpp
    workload_writer.hpp
  LINK konductor::jobs_claims
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
