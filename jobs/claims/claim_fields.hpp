#pragma once

#include "core/model/claim_list.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/values/error.hpp"

#include <string>
#include <vector>

/// A Job sets the texts that decisions read in its claim. The annotation sync.konductor.io/FIELD counts for all kinds
/// that have this field. sync.konductor.io/KIND-FIELD counts for one kind and comes first; if it is empty, that kind
/// gets no value.
namespace konductor::jobs {

/// Returns the keys of these annotations.
[[nodiscard]] std::vector<std::string> field_annotations(const core::KindDeclaration& kind);

/// Returns the members of the claim's spec. The error is the message for people.
[[nodiscard]] Result<StringMap> fields_of(const Workload& job, const core::KindDeclaration& kind);

/// Reads an option of one item of a list, which comes before both annotations. An empty value means none.
[[nodiscard]] Result<std::pair<std::string, std::string>> item_field(const core::ListedOption::Spelling& option,
                                                                     const core::KindDeclaration& kind);

}  // namespace konductor::jobs
