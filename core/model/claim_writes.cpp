#include "core/model/claim_writes.hpp"

#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

json condition(const char* type, const char* status, const std::string& reason, const std::string& message,
               kube::WallTime now) {
  return {{"type", type},
          {"status", status},
          {"reason", reason},
          {"message", message},
          {"lastTransitionTime", kube::to_rfc3339(now)}};
}

/// Returns the condition Granted, and two conditions for generic tools such as kstatus: Ready equals Granted, and
/// Stalled says that the claim will never be granted.
json conditions_of(const KindDeclaration& kind, Phase phase, const std::string& reason, const std::string& message,
                   kube::WallTime now) {
  const char* granted = holds(phase) ? "True" : "False";
  json all = json::array({condition("Granted", granted, reason, message, now)});
  if (kind.mode == Mode::granted) all.push_back(condition("Ready", granted, reason, message, now));
  // A claim that was denied because another holder has already done its work has not failed, so it is not Stalled.
  const bool is_done = phase == Phase::finished || (kind.holders_report && reason == done_already);
  if (is_terminal(phase) && !is_done) all.push_back(condition("Stalled", "True", reason, message, now));
  return all;
}

/// Returns the claim's other conditions. A merge patch replaces the whole list, so each write must repeat them.
/// Only for kinds that count claims: for other kinds, a Claim does not keep its conditions.
json conditions_without(const Claim& claim, const std::string& type) {
  auto others = json::array();
  if (claim.status.conditions.empty()) return others;
  for (auto& entry : json::parse(claim.status.conditions, nullptr, /*allow_exceptions=*/false))
    if (kube::text_at(entry, "type") != type) others.push_back(std::move(entry));
  return others;
}

json conditions_with(const Claim& claim, json updated) {
  auto all = conditions_without(claim, updated["type"].get<std::string>());
  all.push_back(std::move(updated));
  return all;
}

kube::Request status_patch(const KindDeclaration& kind, const Claim& claim, json status) {
  const json patch = {{"metadata", {{"resourceVersion", claim.metadata.resource_version}, {"uid", claim.metadata.uid}}},
                      {"status", std::move(status)}};
  return kube::merge_patch(kind.claim_resource(), claim.metadata.name, patch, "status");
}

}  // namespace

kube::Request publish_grant(const KindDeclaration& kind, const Claim& claim, const PendingGrant& grant,
                            const GrantTerm& term, const std::string& primitive_uid, kube::WallTime server_now) {
  const auto message = "granted with token " + std::to_string(grant.token);
  json status = {{"phase", "Granted"},
                 {"token", grant.token},
                 {"units", grant.units},
                 {"ttl", kube::to_string(term.ttl)},
                 {"grantedAt", kube::to_rfc3339_micro(server_now)},
                 {"primitiveUID", primitive_uid},
                 {"conditions", conditions_of(kind, Phase::granted, granted_reason, message, server_now)}};
  // An absent status.lifetime means TTL.
  if (term.lifetime != ClaimLifetime::ttl) status["lifetime"] = to_string(term.lifetime);
  if (claim.spec.reports_outcome) status["takesOutcome"] = true;
  if (grant.schedule) status["schedule"] = to_json(*grant.schedule);
  if (!grant.given.empty()) status["given"] = grant.given;
  if (!grant.at.empty()) status["grantedAt"] = grant.at;  // a consumed grant counts from its decision
  if (grant.remainder > 0) status["remainder"] = grant.remainder;
  return status_patch(kind, claim, std::move(status));
}

kube::Request acknowledge(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                          const std::string& message, const std::string& primitive_uid, kube::WallTime server_now) {
  json status = {{"phase", "Pending"},
                 {"conditions", conditions_of(kind, Phase::pending, reason, message, server_now)}};
  if (!primitive_uid.empty()) status["primitiveUID"] = primitive_uid;
  return status_patch(kind, claim, std::move(status));
}

kube::Request bind_to_none(const KindDeclaration& kind, const Claim& claim) {
  const json patch = {{"metadata", {{"uid", claim.metadata.uid}}}, {"status", {{"primitiveUID", no_primitive}}}};
  return kube::merge_patch(kind.claim_resource(), claim.metadata.name, patch, "status");
}

kube::Request record_primitive(const KindDeclaration& kind, const Claim& claim, const std::string& primitive_uid) {
  return status_patch(kind, claim, {{"primitiveUID", primitive_uid}});
}

kube::Request publish_verdict(const KindDeclaration& kind, const Claim& claim, const WaitVerdict& verdict,
                              kube::WallTime server_now) {
  const bool served = verdict.kind == WaitVerdict::Kind::served;
  const std::string& reason = served ? kind.wait.open_phase : kind.wait.failed_phase;
  auto updated = condition(served_condition, served ? "True" : "False", reason, verdict.message, server_now);
  json all = conditions_with(claim, std::move(updated));
  // A warning replaces any earlier condition Participant.
  if (verdict.warning) {
    std::erase_if(all.get_ref<json::array_t&>(),
                  [](const json& entry) { return kube::text_at(entry, "type") == participant_condition; });
    all.push_back(condition(participant_condition, "False", surplus, *verdict.warning, server_now));
  }
  return status_patch(kind, claim, {{"conditions", std::move(all)}});
}

kube::Request revoke(const KindDeclaration& kind, const Claim& claim, const Revocation& revocation,
                     kube::WallTime server_now) {
  return status_patch(
      kind, claim,
      {{"phase", "Revoking"},
       {"grace", kube::to_string(revocation.grace)},
       {"conditions", conditions_of(kind, Phase::revoking, revocation.reason, revocation.message, server_now)}});
}

kube::Request end_claim(const KindDeclaration& kind, const Claim& claim, const PhaseChange& ending,
                        kube::WallTime server_now) {
  json status = {{"phase", to_string(ending.phase)},
                 {"endedAt", kube::to_rfc3339_micro(server_now)},
                 {"conditions", conditions_of(kind, ending.phase, ending.reason, ending.message, server_now)}};
  if (ending.retry_after_s > 0) status["retryAfterSeconds"] = ending.retry_after_s;
  return status_patch(kind, claim, std::move(status));
}

kube::Request resolve_participant(const KindDeclaration& kind, const Claim& claim, const Participant& participant,
                                  kube::WallTime server_now) {
  json status = {{"participant", participant.id}};
  // An earlier condition Participant, such as that of explain_unresolved(), is replaced or removed.
  if (participant.why_by_pod) {
    status["conditions"] = conditions_with(claim, condition(participant_condition, "False", pod_is_participant_reason,
                                                            by_pod_message(kind, *participant.why_by_pod), server_now));
  } else if (!claim.status.participant_reason.empty()) {
    status["conditions"] = conditions_without(claim, participant_condition);
  }
  return status_patch(kind, claim, std::move(status));
}

kube::Request confirm_pod_as_participant(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                                         const std::string& message, kube::WallTime server_now) {
  auto conditions = conditions_with(claim, condition(participant_condition, "True", reason, message, server_now));
  return status_patch(kind, claim, {{"participant", claim.spec.pod_uid}, {"conditions", std::move(conditions)}});
}

kube::Request explain_unresolved(const KindDeclaration& kind, const Claim& claim, const std::string& reason,
                                 const std::string& message, kube::WallTime server_now) {
  auto updated = condition(participant_condition, "Unknown", reason, message, server_now);
  return status_patch(kind, claim, {{"conditions", conditions_with(claim, std::move(updated))}});
}

kube::Request report_outcome(const KindDeclaration& kind, const kube::NamespacedName& claim,
                             const kube::Preconditions& seen, const std::string& outcome) {
  const json metadata = {{"uid", seen.uid}, {"resourceVersion", seen.resource_version}, {"ownerReferences", nullptr}};
  return kube::merge_patch(kind.claim_resource(), claim, {{"metadata", metadata}, {"spec", {{"outcome", outcome}}}});
}

kube::Request remove_claim(const KindDeclaration& kind, const Claim& claim) {
  return kube::delete_object(kind.claim_resource(), claim.metadata.name,
                             {claim.metadata.uid, claim.metadata.resource_version});
}

}  // namespace konductor::core
