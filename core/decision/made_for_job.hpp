#pragma once

#include "core/model/kind.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::core {

/// Returns whether Konductor created the primitive for the Job or Pod that owns it. Such a primitive has a copy of the
/// Job's annotation, such as `after`, and a field of its spec names that Job as TYPE/NAME. The annotation alone proves
/// nothing: a user's own primitive may have it too, for example from a template.
[[nodiscard]] inline bool is_made_for_job(const KindDeclaration& kind, const nlohmann::json& primitive) {
  if (kind.for_job.word.empty()) return false;
  const std::string annotation = std::string(api_group) + "/" + kind.for_job.word;
  const std::string& owner = kube::text_at(primitive, "metadata.ownerReferences[0].name");
  return !owner.empty() && !kube::annotation_at(primitive, annotation).empty() &&
         kube::text_at(primitive, "spec." + kind.for_job.job_field).ends_with("/" + owner);
}

}  // namespace konductor::core
