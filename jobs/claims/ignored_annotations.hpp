#pragma once

#include "jobs/claims/requirements.hpp"

#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

/// Returns the keys of Konductor's annotations that have no effect on a Job with these needs. For a Pod these include
/// misspelled ones, and for a Job the labels and annotations that are spelled like a scheduling gate.
[[nodiscard]] std::vector<std::string> idle_annotations(const Workload& job,
                                                        std::span<const core::KindDeclaration> kinds,
                                                        const std::vector<Requirement>& needs);

}  // namespace konductor::jobs
