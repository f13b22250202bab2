#include "core/model/claim.hpp"

#include "core/model/confirmation.hpp"
#include "core/model/pause.hpp"
#include "core/model/reasons.hpp"
#include "core/model/work_result.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <tuple>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::size_t max_uid_bytes = 128;  // the API server takes any string as the UID of an owner

constexpr std::array<std::pair<Phase, std::string_view>, 7> phase_names{{{Phase::pending, "Pending"},
                                                                         {Phase::granted, "Granted"},
                                                                         {Phase::revoking, "Revoking"},
                                                                         {Phase::denied, "Denied"},
                                                                         {Phase::expired, "Expired"},
                                                                         {Phase::revoked, "Revoked"},
                                                                         {Phase::finished, "Finished"}}};

Phase phase_of(const std::string& text) {
  if (text.empty()) return Phase::pending;
  const auto* found = std::ranges::find(phase_names, text, [](const auto& entry) { return entry.second; });
  return found == phase_names.end() ? Phase::unknown : found->first;
}

/// Returns the primitive's namespace; `own` is the claim's. It goes into URLs, so an invalid name is an Error.
Result<std::string> primitive_namespace(const json& object, const KindDeclaration& kind, const std::string& own) {
  const auto& named = kube::text_at(object, "spec.namespace");
  if (!kind.offers_namespaces() || named.empty()) return own;
  if (const auto problem = kube::find_dns_label_problem(named))
    return std::unexpected(Error{Errc::invalid, "spec.namespace: " + *problem, 0});
  return named;
}

std::int64_t duration_at(const json& object, std::string_view path) {
  const auto text = kube::text_at(object, path);
  if (text.empty()) return 0;
  const auto parsed = kube::parse_duration(text);
  return parsed ? parsed->count() : 0;
}

FieldValue field_at(const json& object, const FieldDeclaration& declared) {
  FieldValue value{.type = declared.type, .present = false, .integer = 0, .text = {}};
  const json* found = kube::find_path(object, declared.path);
  if (found == nullptr) return value;
  switch (declared.type) {
    case ValueType::string:
      value.present = found->is_string();
      if (value.present) value.text = found->get<std::string>();
      break;
    case ValueType::integer: {
      const auto integer = kube::integer_at(object, declared.path);
      value.present = integer.has_value();
      value.integer = integer.value_or(0);
      break;
    }
    case ValueType::boolean:
      value.present = found->is_boolean();
      if (value.present) value.integer = found->get<bool>() ? 1 : 0;
      break;
    case ValueType::duration:
      if (!found->is_string()) break;
      if (const auto parsed = kube::parse_duration(found->get<std::string>())) {
        value.present = true;
        value.integer = parsed->count();
      }
      break;
  }
  return value;
}

// requestedAt orders claims that were created in the same second. It cannot move a claim to another second.
// A claim without requestedAt is the last of its second.
std::int64_t requested_at(const json& object, std::int64_t created) {
  constexpr std::int64_t last_in_second = 999'999;
  const auto parsed = kube::parse_rfc3339(kube::text_at(object, "spec.requestedAt"));
  if (!parsed) return created + last_in_second;
  return std::clamp(parsed->time_since_epoch().count(), created, created + last_in_second);
}

void read_spec(const json& object, const KindDeclaration& kind, Claim& claim) {
  claim.spec.units = kind.units_field.empty() ? 1 : kube::integer_at(object, "spec." + kind.units_field).value_or(1);
  claim.spec.pod_name = kube::text_at(object, "spec.pod.name");
  claim.spec.pod_uid = kube::text_at(object, "spec.pod.uid");
  claim.spec.holder = kube::text_at(object, "spec.holder");
  if (kind.mode != Mode::granted) return;
  const auto priority = kube::integer_at(object, "spec.priority");
  claim.spec.priority = priority.value_or(0);
  claim.spec.by_default = !priority;
  claim.spec.wait = kube::boolean_at(object, "spec.wait").value_or(true);
  claim.spec.ttl = duration_at(object, "spec.ttl");
  claim.spec.renew_time = kube::text_at(object, "spec.renewTime");
  claim.spec.confirms =
      !kind.consumes() && kube::annotation_at(object, confirms_annotation) == confirms_value(claim.spec.renew_time);
  if (kind.offers_lifetime()) claim.spec.lifetime = parse_claim_lifetime(kube::text_at(object, "spec.lifetime"));
  if (!kind.own_successor) claim.spec.successor = kube::text_at(object, "spec.successor");
  if (kind.has_outcome_field()) claim.spec.outcome = kube::text_at(object, "spec.outcome");
  claim.spec.reports_outcome =
      kind.host_takes_outcomes() && kube::annotation_at(object, reports_outcome_annotation) == "true";
}

void read_place(const json& object, Claim& claim) {
  claim.spec.is_after_opening = kube::annotation_at(object, after_opening_annotation) == "true";
  const auto text = kube::annotation_at(object, waiting_since_annotation);
  if (text.empty()) return;
  // To plugins, the time 0 means a claim that the host lacks.
  if (const auto since = kube::parse_rfc3339(text); since && *since > kube::WallTime{})
    claim.spec.head_start = std::max<std::int64_t>(claim.spec.requested_at - since->time_since_epoch().count(), 0);
}

void read_work(const json& object, const KindDeclaration& kind, Claim& claim) {
  const auto annotation = [&object](const char* key) { return kube::annotation_at(object, key); };
  claim.spec.is_irrevocable = annotation(irrevocable_annotation) == "true";
  if (!kind.consumes() && !kind.orders_work) return;
  const Intent intent = parse_intent(annotation(intent_annotation));
  const Intent supported = kind.consumes() ? Intent::reserve : Intent::announce;
  if (intent == supported) claim.spec.intent = intent;
  if (!kind.orders_work) return;
  claim.spec.is_overtaken = !annotation(overtaken_annotation).empty();
  if (annotation(work_annotation).empty()) return;
  // A creation time in the future would displace all later work, so it is ignored.
  if (const auto age = parse_work_age(annotation(work_annotation)); age && age->created <= claim.queued_at())
    claim.spec.work = *age;
}

/// Reads the participant from the spec, or else from the status. A claim without a Pod is its own participant.
void read_participant(const json& object, const KindDeclaration& kind, Claim& claim) {
  if (kind.participant_field.empty()) return;
  claim.participant = kube::text_at(object, "spec." + kind.participant_field);
  claim.names_itself = !claim.participant.empty();
  // Two namespaces may use the same name, so a name from another namespace gets that namespace as a prefix. The leading
  // blank sets it apart from a local name that looks like "NAMESPACE/NAME". Tables do not show the blank.
  if (claim.names_itself && claim.crosses_namespaces())
    claim.participant = " " + claim.metadata.name.ns + "/" + claim.participant;
  if (claim.participant.empty()) claim.participant = kube::text_at(object, "status.participant");
  if (claim.participant.empty() && claim.spec.pod_uid.empty()) claim.participant = claim.metadata.uid;
  if (const json* condition = kube::condition_of(object, participant_condition))
    claim.status.participant_reason = kube::text_at(*condition, "reason");
}

void read_counted(const json& object, const KindDeclaration& kind, Claim& claim) {
  if (!kind.wait.round_field.empty())
    claim.spec.round = kube::integer_at(object, "spec." + kind.wait.round_field).value_or(0);
  claim.spec.is_late = kube::annotation_at(object, late_annotation) == "true";
  if (const json* served = kube::condition_of(object, served_condition))
    claim.status.served = kube::text_at(*served, "status");
  // Keep all conditions, because a merge patch that changes one of them must repeat the others.
  const json* all = kube::find_path(object, "status.conditions");
  if (all != nullptr && all->is_array() && !all->empty()) claim.status.conditions = all->dump();
}

void read_status(const json& object, const KindDeclaration& kind, Claim& claim) {
  const auto phase = kube::text_at(object, "status.phase");
  claim.status.phase = phase_of(phase);
  // A claim that is only counted holds nothing, whatever its status says.
  if (kind.mode != Mode::granted && !is_terminal(claim.status.phase)) claim.status.phase = Phase::pending;
  claim.status.acknowledged = !phase.empty();
  claim.status.token = kube::integer_at(object, "status.token").value_or(0);
  claim.status.held_units =
      holds(claim.status.phase) ? kube::integer_at(object, "status.units").value_or(claim.spec.units) : 0;
  claim.status.granted_ttl = duration_at(object, "status.ttl");
  if (kind.offers_lifetime())
    claim.status.granted_lifetime = parse_claim_lifetime(kube::text_at(object, "status.lifetime"));
  if (const auto grace = kube::parse_duration(kube::text_at(object, "status.grace")))
    claim.status.grace = grace->count();
  claim.status.granted_at = kube::text_at(object, "status.grantedAt");
  if (const auto time = kube::parse_rfc3339(claim.status.granted_at); time && holds(claim.status.phase))
    claim.status.granted_time = time->time_since_epoch().count();
  claim.status.bound_uid = kube::text_at(object, "status.primitiveUID");
  if (!kind.given_word.empty()) claim.status.given = kube::text_at(object, "status.given");
  if (kind.host_takes_outcomes()) claim.status.takes_outcome = kube::boolean_at(object, "status.takesOutcome") == true;
  if (kind.offers_amounts()) {
    claim.status.retry_after_s = kube::integer_at(object, "status.retryAfterSeconds").value_or(0);
    claim.status.remainder = kube::integer_at(object, "status.remainder").value_or(0);
    claim.status.schedule = schedule_at(object, "status.schedule");
  }
  const json* granted = kube::condition_of(object, "Granted");
  if (granted == nullptr) return;
  claim.status.reason = kube::text_at(*granted, "reason");
  const std::string& message = kube::text_at(*granted, "message");
  claim.status.has_default_message = message == default_wait_message;
  if (has_changing_message(claim.status.reason)) claim.status.message = message;
  claim.status.is_reserved =
      kind.consumes() && claim.status.phase == Phase::pending && claim.status.reason == units_reserved;
}

}  // namespace

std::string_view to_string(Phase phase) noexcept {
  for (const auto& [value, name] : phase_names)
    if (value == phase) return name;
  return "Unknown";
}

bool is_terminal(Phase phase) noexcept {
  return phase == Phase::denied || phase == Phase::expired || phase == Phase::revoked || phase == Phase::finished;
}

bool holds(Phase phase) noexcept {
  return phase == Phase::granted || phase == Phase::revoking || phase == Phase::unknown;
}

Result<Claim> parse_claim(const json& object, const KindDeclaration& kind) {
  auto meta = kube::parse_meta(object);
  if (!meta) return std::unexpected(meta.error());
  Claim claim;
  claim.metadata.name = {meta->ns, meta->name};
  claim.metadata.key = kube::to_string(claim.metadata.name);
  claim.metadata.uid = meta->uid;
  claim.metadata.resource_version = meta->resource_version;
  claim.metadata.rv = kube::parse_resource_version(meta->resource_version).value_or(0);
  claim.metadata.deleting = meta->deleting;
  claim.metadata.created = meta->creation.time_since_epoch().count();
  claim.spec.requested_at = requested_at(object, claim.metadata.created);
  const auto primitive_ns = primitive_namespace(object, kind, meta->ns);
  const auto invalid = [&](const std::string& why) {
    return Error{Errc::invalid, kube::to_string(kind.claim_resource()) + " " + claim.metadata.key + why, 0};
  };
  if (!primitive_ns) return std::unexpected(invalid(": " + primitive_ns.error().detail));
  claim.spec.primitive = {*primitive_ns, kube::text_at(object, "spec." + kind.primitive_field)};
  if (claim.spec.primitive.name.empty())
    return std::unexpected(invalid(fmt::format(" names no {} in spec.{}", kind.names.singular, kind.primitive_field)));
  for (const auto& owner : meta->owner_references)
    if (owner.kind == kind.names.kind && owner.api_version.starts_with(kind.group))
      claim.metadata.owner_uid = owner.uid.substr(0, max_uid_bytes);
  read_spec(object, kind, claim);
  if (kind.mode == Mode::granted) read_place(object, claim);
  read_work(object, kind, claim);
  read_status(object, kind, claim);
  read_participant(object, kind, claim);
  if (kind.mode == Mode::counted) read_counted(object, kind, claim);
  claim.spec.fields.reserve(kind.claim_fields.size());
  for (const auto& declared : kind.claim_fields) claim.spec.fields.push_back(field_at(object, declared));
  return claim;
}

bool is_grant_expired(const Claim& claim, const KindDeclaration& kind, kube::WallTime server_now) noexcept {
  return kind.consumes() && holds(claim.status.phase) &&
         server_now.time_since_epoch().count() - claim.status.granted_time > kind.use_within;
}

bool is_done_already(const Claim& claim, const KindDeclaration& kind) noexcept {
  return kind.holders_report && claim.status.phase == Phase::denied && claim.status.reason == done_already;
}

std::string_view identity_of(const Claim& claim, const KindDeclaration& kind) {
  const auto field = std::ranges::find(kind.claim_fields, "spec." + kind.identity_field, &FieldDeclaration::path);
  // `spec.fields` has the order of `claim_fields`. If the field was not found, the index is past the end.
  const auto index = static_cast<std::size_t>(field - kind.claim_fields.begin());
  return index < claim.spec.fields.size() ? claim.spec.fields[index].text : std::string_view{};
}

bool has_changing_message(std::string_view reason) noexcept {
  return reason == exceeds_limit || is_pause_reason(reason);
}

bool is_only_queued(const Claim& claim) noexcept {
  return claim.status.reason == queued || claim.status.reason == waiting_reason;
}

bool is_superseded(const Claim& claim) noexcept {
  return (claim.status.phase == Phase::denied || claim.status.phase == Phase::revoking) &&
         claim.status.reason == superseded;
}

bool served_before(const Claim& lhs, const Claim& rhs) noexcept {
  const std::int64_t lhs_time = lhs.queued_at();
  const std::int64_t rhs_time = rhs.queued_at();
  // `lhs` and `rhs` are swapped for the fields in which the higher value comes first.
  return std::tie(rhs.status.is_reserved, rhs.spec.priority, lhs_time, lhs.metadata.key) <
         std::tie(lhs.status.is_reserved, lhs.spec.priority, rhs_time, rhs.metadata.key);
}

}  // namespace konductor::core
