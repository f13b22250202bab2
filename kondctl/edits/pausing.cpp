#include "kondctl/edits/pausing.hpp"

#include "core/model/failures.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

using nlohmann::json;

json compose_pause(const json& primitive, const std::string& note, kube::WallTime now) {
  json pause = {
      {"since", kube::unless_empty(kube::text_at(primitive, "spec.pause.since")).value_or(kube::to_rfc3339(now))}};
  if (!note.empty()) pause["note"] = note;
  return {{"spec", {{"pause", std::move(pause)}}}};
}

json compose_resume(kube::WallTime now) {
  return {{"metadata", {{"annotations", {{core::resumed_annotation, kube::to_rfc3339_micro(now)}}}}},
          {"spec", {{"pause", nullptr}}}};
}

/// The write that records a grant also updates status.holders, so an empty list is never out of date.
Drain drain_of(const json& primitive) {
  if (kube::find_path(primitive, "spec.pause") == nullptr) return Drain::resumed;
  if (kube::find_path(primitive, "status.holders[0]") != nullptr) return Drain::has_holders;
  const json* paused = kube::condition_of(primitive, core::paused_condition);
  return paused != nullptr && kube::text_at(*paused, "status") == "True" ? Drain::complete : Drain::unconfirmed;
}

}  // namespace konductor::kondctl
