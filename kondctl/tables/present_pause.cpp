#include "kondctl/tables/present_pause.hpp"

#include "core/model/command_roles.hpp"
#include "core/model/pause.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {

std::optional<PresentPause> present_pause(const core::KindDeclaration& kind, const core::Primitive& primitive,
                                          kube::WallTime now) {
  if (!kind.pauses) return std::nullopt;
  const auto pause = core::pause_of(kind, primitive, core::next_failures(kind, primitive, {}, /*last_success=*/0, now));
  if (!pause) return std::nullopt;
  PresentPause shown{pause->reason, kube::one_line(pause->public_message), {}};
  if (const std::string& note = kube::text_at(*primitive.object, "spec.pause.note"); !note.empty())
    shown.text += ": " + kube::one_line(note);
  // The API server has validated both names, so they need no quotes.
  if (const auto* resume = core::command_for(kind, core::Action::resume))
    shown.resume_command = kube::one_line(fmt::format("kondctl {} {} {} -n {}", kind.display_name(), resume->verb,
                                                      primitive.name.name, primitive.name.ns),
                                          /*limit=*/1024);
  return shown;
}

}  // namespace konductor::kondctl
