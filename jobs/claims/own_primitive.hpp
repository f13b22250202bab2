#pragma once

#include "jobs/claims/needs.hpp"
#include "jobs/workloads/job.hpp"
#include "kube/values/request.hpp"

#include <functional>
#include <string>
#include <vector>

/// A primitive that this program makes for one Job, from a list in the Job's annotation. The Job owns it.
namespace konductor::jobs {

/// Returns a name of at most 63 characters. It ends with a part of the Job's UID, so each run has its own.
[[nodiscard]] std::string name_of_own_primitive(const Job& job);

/// Creates the primitive. If it exists, gives it the Job's present list.
[[nodiscard]] kube::Request write_own_primitive(const Job& job, const Need& need);

/// Asks the kind which workloads of the Job's type and namespace must run before its own primitive opens. Returns their
/// names.
[[nodiscard]] std::vector<std::string> jobs_awaited_by(const Need& need, const Job& job);

/// Returns the Jobs through which the Job `name` waits for itself, beginning with `name`. Empty if it does not.
/// `awaited_by` returns null for a Job that does not wait.
[[nodiscard]] std::vector<std::string> cycle_through(
    const std::string& name, const std::function<const std::vector<std::string>*(const std::string&)>& awaited_by);

}  // namespace konductor::jobs
