#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <span>
#include <string>
#include <vector>

/// The syntax of a workload's annotations, in CEL. A check passes every value that requirements_of() accepts. It also
/// passes some invalid values, such as a duration that overflows, which then get the reason InvalidRequest.
namespace konductor::jobs {

struct AnnotationCheck {
  std::string key;
  /// CEL: the annotation is absent, valid or ignored. It reads the variables `labels` and `notes` (the annotations).
  std::string passes;
  std::string message;
};

/// Returns the checks for a workload that has a label of Konductor, and is of one of these types.
std::vector<AnnotationCheck> annotation_checks(std::span<const core::KindDeclaration> kinds,
                                               std::span<const WorkloadType> types);

/// Returns the checks of an annotation with a number of units, whichever kinds the workload names.
std::vector<AnnotationCheck> units_checks(const std::string& key, std::span<const WorkloadType> types);

}  // namespace konductor::jobs
