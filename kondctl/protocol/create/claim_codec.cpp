#include "kondctl/protocol/create/claim_codec.hpp"

#include "core/model/confirmation.hpp"
#include "core/model/user_annotation.hpp"
#include "core/model/work_result.hpp"
#include "kondctl/protocol/create/claim_host.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::find_path;
using kube::integer_at;
using kube::text_at;
using nlohmann::json;

constexpr const char* primitive_ns_path = "spec.namespace";  // absent: the primitive is in the claim's namespace

std::string primitive_namespace(const json& claim) {
  const std::string& other = text_at(claim, primitive_ns_path);
  return other.empty() ? text_at(claim, "metadata.namespace") : other;
}

// Returns the fields that say what the claim requests, and from which primitive.
json requested_fields(const ClaimRequest& request) {
  json object = json::object();
  for (const core::FixedValue& field : request.fields) {
    const json value = json::parse(field.json, nullptr, /*allow_exceptions=*/false);
    if (!value.is_discarded()) kube::set_path(object, field.path, value);
  }
  json& spec = object["spec"];
  if (!spec.is_object()) spec = json::object();
  spec[request.kind->primitive_field] = request.primitive.name;
  if (request.crosses_namespaces()) kube::set_path(object, primitive_ns_path, request.primitive.ns);
  return object;
}

void set_pod(const ClaimRequest& request, json& object) {
  if (request.pod) object["spec"]["pod"] = {{"name", request.pod->name}, {"uid", request.pod->uid}};
}

// Returns the immutable fields, in which an existing claim must match the request.
json identifying_spec(const ClaimRequest& request) {
  json object = requested_fields(request);
  set_pod(request, object);
  object["spec"]["wait"] = request.wait;
  return object;
}

void set_requester(const ClaimRequest& request, kube::WallTime requested_at, json& object) {
  object["apiVersion"] = request.kind->group_version();
  object["kind"] = request.kind->claim.kind;
  object["metadata"]["name"] = request.claim.name;
  object["metadata"]["namespace"] = request.claim.ns;
  if (!request.pod && !request.user.empty()) object["metadata"]["annotations"][core::user_annotation] = request.user;
  object["spec"]["holder"] = request.holder;
  object["spec"]["requestedAt"] = kube::to_rfc3339_micro(requested_at);
}

core::WorkAge work_age_of(const ClaimRequest& request) {
  if (!request.work_created) return request.work;
  return core::WorkAge{request.work_created->time_since_epoch().count(), /*sequence=*/0};
}

bool is_owned_by_pod(const ClaimRequest& request) {
  return request.pod && request.kind->claim_owner == core::ClaimOwner::pod;
}

// `owner` is only a name and a UID here, and can also stand for a primitive. Without blockOwnerDeletion, the foreground
// deletion of a Pod or Job never waits for the claim to expire.
void set_owner(json& object, const std::string& api_version, const std::string& kind, const PodReference& owner) {
  json reference = {{"apiVersion", api_version}, {"kind", kind},        {"name", owner.name},
                    {"uid", owner.uid},          {"controller", false}, {"blockOwnerDeletion", false}};
  object["metadata"]["ownerReferences"] = json::array({std::move(reference)});
}

bool may_last_with_pod(const json& claim) {
  using core::ClaimLifetime;
  const auto lifetime_at = [&claim](const char* path) { return core::parse_claim_lifetime(text_at(claim, path)); };
  return lifetime_at("spec.lifetime") == ClaimLifetime::pod || lifetime_at("status.lifetime") == ClaimLifetime::pod;
}

// Returns the path of the first field of `wanted`'s spec that `object` lacks or has with another value, or "". The
// primitive's namespace is compared separately, because `wanted` has that field only for another namespace.
std::string first_difference(const json& object, const ClaimRequest& request, const json& wanted,
                             std::span<const std::string> ignored) {
  if (primitive_namespace(object) != request.primitive.ns) return primitive_ns_path;
  for (const auto& [name, value] : wanted["spec"].items()) {
    if (std::ranges::contains(ignored, name)) continue;
    const json* existing = find_path(object, "spec." + name);
    if (existing == nullptr || *existing != value) return "spec." + name;
  }
  return {};
}

}  // namespace

json compose_claim(const ClaimRequest& request, kube::WallTime requested_at) {
  json object = identifying_spec(request);
  set_requester(request, requested_at, object);
  if (is_owned_by_pod(request)) set_owner(object, "v1", "Pod", *request.pod);
  if (!request.container.empty()) object["metadata"]["annotations"][container_annotation] = request.container;
  if (!request.host.empty()) object["metadata"]["annotations"][host_annotation] = request.host;
  if (request.keeper == Keeper::nobody && !request.kind->consumes())
    object["metadata"]["annotations"][acquired_annotation] = "true";
  if (!request.script.empty()) object["metadata"]["annotations"][script_annotation] = request.script;
  if (!request.note.empty()) object["metadata"]["annotations"][note_annotation] = request.note;
  if (request.is_after_opening) object["metadata"]["annotations"][core::after_opening_annotation] = "true";
  // This annotation repeats spec.renewTime, which a new claim does not have yet.
  if (request.confirms_grant) object["metadata"]["annotations"][core::confirms_annotation] = core::confirms_value("");
  if (request.reports_outcome) object["metadata"]["annotations"][core::reports_outcome_annotation] = "true";
  if (!request.process.empty()) object["metadata"]["labels"][process_label] = request.process;
  if (!request.mark.socket.empty()) {
    object["metadata"]["labels"][network_label] = request.mark.network;
    object["metadata"]["labels"][socket_label] = request.mark.socket;
  }
  if (!request.enclosing.empty())
    object["metadata"]["annotations"][enclosing_annotation] = enclosing_list(request.enclosing);
  if (request.ttl) object["spec"]["ttl"] = kube::to_string(*request.ttl);
  if (request.lifetime != core::ClaimLifetime::unspecified) object["spec"]["lifetime"] = to_string(request.lifetime);
  if (request.priority) object["spec"]["priority"] = *request.priority;
  core::describe_work(object, request.intent, request.kind->orders_work ? work_age_of(request) : core::WorkAge{});
  return object;
}

json compose_counted_claim(const ClaimRequest& request, const std::string& primitive_uid, kube::WallTime requested_at) {
  json object = requested_fields(request);
  set_pod(request, object);
  set_requester(request, requested_at, object);
  if (is_owned_by_pod(request)) {
    set_owner(object, "v1", "Pod", *request.pod);
  } else if (!request.crosses_namespaces()) {
    set_owner(object, request.kind->group_version(), request.kind->names.kind, {request.primitive.name, primitive_uid});
  }
  return object;
}

Result<ClaimSnapshot> parse_claim_snapshot(const json& object, const core::KindDeclaration& kind) {
  auto claim = core::parse_claim(object, kind);
  if (!claim) return std::unexpected(claim.error());
  ClaimSnapshot view;
  view.claim = std::move(*claim);
  if (const json* served = kube::condition_of(object, core::served_condition))
    view.verdict = text_at(*served, "message");
  view.note = note_of(object);
  view.script = kube::annotation_at(object, script_annotation);
  view.is_acquired = kube::annotation_at(object, acquired_annotation) == "true";
  view.requested_at = text_at(object, "spec.requestedAt");
  // The condition Granted shows an operator's work even without a phase.
  const json* granted = kube::condition_of(object, "Granted");
  view.has_status = view.claim.status.acknowledged || granted != nullptr;
  if (granted != nullptr)
    if (const auto time = kube::parse_rfc3339(text_at(*granted, "lastTransitionTime"))) view.condition_time = *time;
  // A claim that is Revoking still holds. So its condition Granted is True, but the message says why it is revoked.
  const bool is_revoking = view.claim.status.phase == core::Phase::revoking;
  if (granted != nullptr && (text_at(*granted, "status") != "True" || is_revoking))
    view.message = text_at(*granted, "message");
  return view;
}

bool belongs_to_primitive(const core::Claim& claim, const kube::ObjectMeta& primitive) {
  if (!claim.metadata.owner_uid.empty()) return claim.metadata.owner_uid == primitive.uid;
  return claim.metadata.created >= primitive.creation.time_since_epoch().count();
}

std::optional<std::string> find_participant_problem(const json& claim) {
  const json* known = kube::condition_of(claim, core::participant_condition);
  if (known == nullptr || text_at(*known, "status") == "True") return std::nullopt;
  const std::string& message = text_at(*known, "message");
  if (message.empty()) return std::nullopt;
  return message;
}

std::optional<std::string> find_readiness_problem(const json& primitive) {
  const json* ready = kube::condition_of(primitive, "Ready");
  if (ready == nullptr || text_at(*ready, "status") != "False") return std::nullopt;
  const std::string& reason = text_at(*ready, "reason");
  const std::string& message = text_at(*ready, "message");
  if (!message.empty()) return reason + ": " + message;
  if (reason.empty()) return std::nullopt;
  return reason;
}

std::string annotation_of(const json& object, const char* name) {
  return std::string(kube::annotation_at(object, name));
}

std::string other_container(const json& object, const std::string& container) {
  std::string owner = annotation_of(object, container_annotation);
  return container.empty() || owner == container ? std::string{} : owner;
}

std::string difference(const json& object, const ClaimRequest& request) {
  const json wanted = identifying_spec(request);
  const std::string& units = request.kind->units_field;
  const std::array<std::string, 2> ignored{"wait", units};  // compared below, because they have defaults
  if (std::string other = first_difference(object, request, wanted, ignored); !other.empty()) return other;
  if (!units.empty()) {
    std::string path = "spec." + units;
    if (integer_at(object, path).value_or(1) != integer_at(wanted, path).value_or(1)) return path;
  }
  const bool demands_pod = request.lifetime == core::ClaimLifetime::pod && !request.is_default_lifetime;
  if (demands_pod && !may_last_with_pod(object)) return "spec.lifetime";
  if (request.work_created &&
      core::parse_work_age(annotation_of(object, core::work_annotation)) != work_age_of(request))
    return core::work_annotation;
  // spec.wait matters only until the claim is granted.
  const std::string phase = text_at(object, "status.phase");
  const bool waiting = phase.empty() || phase == core::to_string(core::Phase::pending);
  if (waiting && kube::boolean_at(object, "spec.wait").value_or(true) != request.wait) return "spec.wait";
  return {};
}

std::string difference_ignoring_pod(const json& object, const ClaimRequest& request) {
  return first_difference(object, request, requested_fields(request), /*ignored=*/{});
}

json compose_renewal(const std::string& uid, kube::WallTime now) {
  return {{"metadata", {{"uid", uid}}}, {"spec", {{"renewTime", kube::to_rfc3339_micro(now)}}}};
}

json compose_succession(const std::string& uid, const std::string& successor) {
  return {{"metadata", {{"uid", uid}}}, {"spec", {{"successor", successor}}}};
}

kube::WallTime renewal_time(const std::string& stored, kube::WallTime last, kube::WallTime now) {
  const auto existing = kube::parse_rfc3339(stored);
  kube::WallTime time = now;
  // Step past a used value, unless it is 1 ms or more ahead. Then the clock was set back, and two processes that both
  // counted up from `stored` would write the same values.
  for (const kube::WallTime used : {last, existing ? *existing : last})
    if (used < now + std::chrono::milliseconds{1}) time = std::max(time, used + std::chrono::microseconds{1});
  return time;
}

}  // namespace konductor::kondctl
