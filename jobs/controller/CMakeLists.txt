konductor_library(jobs_controller
  SOURCES
    failure.cpp
    job_machine.cpp
    job_machine_answers.cpp
    job_machine_reports.cpp
    job_view.cpp
    job_writes.cpp
    next_step.cpp
    remains.cpp
    remark.cpp
  HEADERS
    failure.hpp
    job_machine.hpp
    job_view.hpp
    job_writes.hpp
    lasting.hpp
    list_marks.hpp
    next_step.hpp
    remains.hpp
    remark.hpp
  LINK konductor::jobs_claims
  LINK_PRIVATE nlohmann_json::nlohmann_json
  PRECOMPILED_BY kube_values)
