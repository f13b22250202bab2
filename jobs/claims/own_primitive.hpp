#pragma once

#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/values/request.hpp"

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// A primitive that this program makes for one Job, from a list in the Job's annotation. The Job owns it.
namespace konductor::jobs {

/// Returns a name of at most 63 characters. It ends with a part of the Job's UID, so each run has its own.
[[nodiscard]] std::string name_of_own_primitive(const Workload& job);

/// Creates the primitive. If it exists, gives it the Job's present list.
[[nodiscard]] kube::Request write_own_primitive(const Workload& job, const Requirement& need);

/// Returns whether the kind limits only the work that takes a grant. People rarely mean to just wait for such a kind.
[[nodiscard]] bool limits_work(const core::KindDeclaration& kind);

/// Returns the warning about an item of such a kind, in the annotation `key`.
[[nodiscard]] std::string takes_nothing(std::string_view item, std::string_view key);

/// Returns takes_nothing() for the first such item that does not say which state it waits for. Empty if there is none.
[[nodiscard]] std::string why_nothing_is_taken(const std::vector<Requirement>& needs,
                                               std::span<const core::KindDeclaration> kinds);

/// Asks the kind which workloads of the Job's type and namespace must run before its own primitive opens. Returns their
/// names.
[[nodiscard]] std::vector<std::string> jobs_awaited_by(const Requirement& need, const Workload& job);

/// Returns the Jobs through which the Job `name` waits for itself, beginning with `name`. Empty if it does not.
/// `awaited_by` returns null for a Job that does not wait.
[[nodiscard]] std::vector<std::string> cycle_through(
    const std::string& name, const std::function<const std::vector<std::string>*(const std::string&)>& awaited_by);

}  // namespace konductor::jobs
