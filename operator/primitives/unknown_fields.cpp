#include "operator/primitives/unknown_fields.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace konductor::engine {
namespace {

constexpr kube::Duration read_for_suspects = std::chrono::milliseconds{250};  // least time between two reads
constexpr kube::Duration read_for_changes = std::chrono::seconds{10};         // somebody may apply the former CRD again
constexpr kube::Duration longest_suspicion = std::chrono::seconds{5};  // then people learn of it without the new CRD

}  // namespace

const core::SpecSchemas& UnknownFields::schemas_for(const Id& id) const {
  return id.second.empty() ? schemas_.primitive : schemas_.claim;
}

void UnknownFields::check(const Id& id, const nlohmann::json& object, Suspect sighting) {
  if (const auto* spec = kube::find_field(object, "spec")) {
    sighting.field = core::first_unknown(*spec, schemas_for(id), core::CrdRead::before_object);
    if (!sighting.field.empty()) sighting.spec = std::make_shared<const nlohmann::json>(*spec);
  }
  if (const auto known = suspects_.find(id); known != suspects_.end()) {
    if (sighting.rv < known->second.rv) return;
    if (sighting.field == known->second.field) sighting.since = known->second.since;
    suspects_.erase(known);
  }
  if (sighting.field.empty()) return;
  last_suspicion_ = std::max(last_suspicion_, sighting.since);
  suspects_.emplace(id, std::move(sighting));
}

Result<core::Claim> UnknownFields::parse_claim(const nlohmann::json& object, kube::MonoTime now) {
  auto claim = core::parse_claim(object, kind_);
  if (claim)
    check({claim->spec.primitive, claim->metadata.uid}, object, {claim->metadata.key, claim->metadata.rv, now});
  return claim;
}

bool UnknownFields::begin_read(kube::MonoTime now) {
  const auto pause = last_suspicion_ > read_begun_ ? read_for_suspects : read_for_changes;
  if (suspects_.empty() || now < read_begun_ + pause) return false;
  read_begun_ = now;
  return true;
}

std::vector<kube::NamespacedName> UnknownFields::on_schemas(core::KindSchemas schemas, kube::MonoTime asked) {
  if (asked < schemas_asked_) return {};
  schemas_ = std::move(schemas);
  schemas_asked_ = asked;
  std::vector<kube::NamespacedName> primitives;
  for (auto& [id, suspect] : suspects_) {
    const auto read = suspect.since <= asked ? core::CrdRead::after_object : core::CrdRead::before_object;
    suspect.field = core::first_unknown(*suspect.spec, schemas_for(id), read);
    if (primitives.empty() || primitives.back() != id.first) primitives.push_back(id.first);
  }
  std::erase_if(suspects_, [](const auto& one) { return one.second.field.empty(); });
  return primitives;
}

void UnknownFields::forget_gone_claims() {
  std::erase_if(suspects_, [this](const auto& one) {
    const auto& [id, suspect] = one;
    return !id.second.empty() && claims_.known(suspect.claim_key, id.second) == nullptr;
  });
}

void UnknownFields::forget(const kube::NamespacedName& primitive) {
  suspects_.erase({primitive, {}});
  checked_specs_.forget(primitive);
}

UnknownFields::Findings UnknownFields::look_at(Entry& entry, const std::function<Role(const core::Claim&)>& role_of,
                                               kube::MonoTime now) {
  const Id own{entry.name, {}};
  if (auto& checked = checked_specs_[entry]; checked != entry.primitive->spec) {
    checked = entry.primitive->spec;
    check(own, *entry.primitive->object, {{}, 0, now});
  }
  Findings findings;
  for (auto one = suspects_.lower_bound(own); one != suspects_.end() && one->first.first == entry.name; ++one) {
    const auto& [id, suspect] = *one;
    auto* known = claims_.known(suspect.claim_key, id.second);
    const Role role = known != nullptr ? role_of(known->claim) : id == own ? Role::counts : Role::none;
    if (role == Role::none) continue;
    const bool is_certain = suspect.since <= schemas_asked_ || now >= suspect.since + longest_suspicion;
    entry.wake_by(now + (is_certain ? read_for_changes : read_for_suspects));
    const auto uses = core::uses_unknown(suspect.field, kind_, schemas_for(id).served_by);
    if (role == Role::waits) {
      if (is_certain) findings.waiting.emplace_back(known, "the claim " + uses);
      continue;
    }
    const auto who = id == own ? "the " + kind_.names.kind : "the claim " + suspect.claim_key;
    return {is_certain ? who + " " + uses : std::string{}, {}};
  }
  return findings;
}

}  // namespace konductor::engine
