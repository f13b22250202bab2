#include "operator/primitives/unknown_fields.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>

// A suspect passes through these steps:
// 1. check() finds a field in an object's spec that the plugin's schema lacks. From then on, hides() is true.
// 2. begin_read() makes the caller read the CRDs again.
// 3. on_schemas() checks the suspects again. A field is harmless if it has the CRD's default. It is also harmless if
//    the CRD lacks it and was read after the object (CrdRead::after_object), because the API server then prunes it.
// 4. findings_for() reports the remaining suspects, which are now *certain*.
namespace konductor::engine {
namespace {

/// The pause between two reads of the CRDs, if a new suspect has appeared since the last read.
constexpr kube::Duration read_interval_new_suspect = std::chrono::milliseconds{250};
/// The pause while only old suspects remain. The reads continue, because somebody may apply the previous CRD again.
constexpr kube::Duration read_interval = std::chrono::seconds{10};
/// After this time, the operator reports an unknown field even if it could not read the CRD again.
constexpr kube::Duration max_schema_wait = std::chrono::seconds{5};

}  // namespace

const core::SpecSchemas& UnknownFields::schemas_for(const Id& id) const {
  return id.second.empty() ? schemas_.primitive : schemas_.claim;
}

/// A state that is older than the known one is ignored.
void UnknownFields::check(const Id& id, const nlohmann::json& object, Suspect candidate) {
  if (const auto* spec = kube::find_field(object, "spec")) {
    candidate.field = core::first_unknown(*spec, schemas_for(id), core::CrdRead::before_object);
    if (!candidate.field.empty()) candidate.spec = std::make_shared<const nlohmann::json>(*spec);
  }
  if (const auto known = suspects_.find(id); known != suspects_.end()) {
    if (candidate.rv < known->second.rv) return;
    if (candidate.field == known->second.field) candidate.since = known->second.since;
    suspects_.erase(known);
  }
  if (candidate.field.empty()) return;
  last_suspicion_ = std::max(last_suspicion_, candidate.since);
  suspects_.emplace(id, std::move(candidate));
}

Result<core::Claim> UnknownFields::parse_claim(const nlohmann::json& object, kube::MonoTime now) {
  auto claim = core::parse_claim(object, kind_);
  if (claim)
    check({claim->spec.primitive, claim->metadata.uid}, object, {claim->metadata.key, claim->metadata.rv, now});
  return claim;
}

bool UnknownFields::begin_read(kube::MonoTime now) {
  const auto pause = last_suspicion_ > read_begun_ ? read_interval_new_suspect : read_interval;
  if (suspects_.empty() || now < read_begun_ + pause) return false;
  read_begun_ = now;
  return true;
}

std::vector<kube::NamespacedName> UnknownFields::on_schemas(core::KindSchemas schemas, kube::MonoTime requested_at) {
  if (requested_at < schemas_requested_at_) return {};  // a later read has already been applied
  schemas_ = std::move(schemas);
  schemas_requested_at_ = requested_at;
  std::vector<kube::NamespacedName> primitives;
  for (auto& [id, suspect] : suspects_) {
    const auto read = suspect.since <= requested_at ? core::CrdRead::after_object : core::CrdRead::before_object;
    suspect.field = core::first_unknown(*suspect.spec, schemas_for(id), read);
    // The suspects of one primitive are adjacent in the map, so this check prevents duplicates.
    if (primitives.empty() || primitives.back() != id.first) primitives.push_back(id.first);
  }
  std::erase_if(suspects_, [](const auto& item) { return item.second.field.empty(); });
  return primitives;
}

void UnknownFields::forget_gone_claims() {
  std::erase_if(suspects_, [this](const auto& item) {
    const auto& [id, suspect] = item;
    return !id.second.empty() && claims_.known(suspect.claim_key, id.second) == nullptr;
  });
}

void UnknownFields::forget(const kube::NamespacedName& primitive) {
  suspects_.erase({primitive, {}});
  checked_specs_.forget(primitive);
}

UnknownFields::Findings UnknownFields::findings_for(Entry& entry,
                                                    const std::function<Role(const core::Claim&)>& role_of,
                                                    kube::MonoTime now) {
  const Id primitive_id{entry.name, {}};
  if (auto& checked = checked_specs_[entry]; checked != entry.primitive->spec) {
    checked = entry.primitive->spec;
    check(primitive_id, *entry.primitive->object, {/*claim_key=*/{}, /*rv=*/0, /*since=*/now});
  }
  // The primitive itself comes first among its suspects, because its Id has an empty UID.
  Findings findings;
  for (auto item = suspects_.lower_bound(primitive_id); item != suspects_.end() && item->first.first == entry.name;
       ++item) {
    const auto& [id, suspect] = *item;
    auto* known = claims_.known(suspect.claim_key, id.second);
    Role role = Role::none;
    if (known != nullptr) {
      role = role_of(known->claim);
    } else if (id == primitive_id) {
      role = Role::counts;
    }
    if (role == Role::none) continue;
    const bool is_certain = suspect.since <= schemas_requested_at_ || now >= suspect.since + max_schema_wait;
    entry.requeue_at(now + (is_certain ? read_interval : read_interval_new_suspect));
    const auto uses = core::uses_unknown(suspect.field, kind_, schemas_for(id).served_by);
    if (role == Role::waits) {
      if (is_certain) findings.waiting.emplace_back(known, "the claim " + uses);
      continue;
    }
    // The primitive, a holder or a counted claim is suspect. That stops decisions even before it is certain.
    if (!is_certain) return {/*stop=*/std::string{}, /*waiting=*/{}};
    if (id == primitive_id) return {/*stop=*/fmt::format("the {} {}", kind_.names.kind, uses), /*waiting=*/{}};
    return {/*stop=*/fmt::format("the claim {} {}", suspect.claim_key, uses), /*waiting=*/{}};
  }
  return findings;
}

}  // namespace konductor::engine
