#include "kondctl/protocol/acquire/standby.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_host.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

Standby::Standby(ClaimContext& context)
    : context_(context), watch_(context.settings, context.started), progress_(context.settings, context.started) {}

void Standby::on_claim(const nlohmann::json& claim) {
  const ClaimRequest& request = context_.request;
  context_.used_elsewhere = used_on_other_host(claim, request);
  progress_.about({}, fmt::format("waiting for {}: {}", subject_of(request), context_.used_elsewhere));
  watch_.plan_look(context_.now.mono);
  context_.watch(watch_, request.kind->claim_resource(), request.claim,
                 kube::text_at(claim, "metadata.resourceVersion"));
}

void Standby::follow(const MachineEvent& event) {
  const auto news = context_.follow(watch_, event);
  if (!news || (news->object && is_used_on_other_host(*news->object, context_.request))) return;
  watch_.drop();
  watch_.look_at(context_.now.mono);
}

void Standby::end() {
  if (!waits()) return;
  context_.used_elsewhere.clear();
  context_.patient_from = context_.now.mono;
  watch_.drop();
  progress_.nothing();
}

std::optional<MonoTime> Standby::look_at() const {
  return waits() && !watch_.runs() ? std::optional(watch_.look_at()) : std::nullopt;
}

void Standby::tell_progress() {
  if (auto words = progress_.take_due(context_.now.mono)) context_.note_waiting(std::move(*words));
}

}  // namespace konductor::kondctl
