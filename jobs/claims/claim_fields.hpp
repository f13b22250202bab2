#pragma once

#include "core/model/claim_list.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/values/error.hpp"

#include <string>
#include <vector>

/// Annotations of a workload set string fields in the spec of its claims. sync.konductor.io/FIELD applies to all kinds
/// that have the field. sync.konductor.io/KIND-FIELD overrides it for one kind; an empty value leaves the field unset.
namespace konductor::jobs {

/// Returns two annotation keys for each such field of the kind: the key for all kinds, then the key for this kind.
[[nodiscard]] std::vector<std::string> field_annotations(const core::KindDeclaration& kind);

/// Returns the fields that the workload's annotations set in a claim of this kind. An error is meant for users.
[[nodiscard]] Result<StringMap> fields_of(const Workload& workload, const core::KindDeclaration& kind);

/// Parses one FIELD=VALUE of the list sync.konductor.io/for. It overrides both annotations, even if VALUE is empty.
[[nodiscard]] Result<std::pair<std::string, std::string>> item_field(const core::ListedOption::Spelling& option,
                                                                     const core::KindDeclaration& kind);

}  // namespace konductor::jobs
