#include "core/manifests/host_fields.hpp"

#include "core/manifests/failure_fields.hpp"
#include "core/manifests/ledger_schema.hpp"
#include "core/manifests/namespace_fields.hpp"
#include "core/manifests/schema_parts.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace konductor::core {
namespace {

using nlohmann::json;
using schema::atomic_list;
using schema::date_time;
using schema::int64;
using schema::object;
using schema::text;  // a max_length of 253 fits a name, 317 fits NAMESPACE/NAME, and 64 fits a UID

/// A ttl has a rule instead of a `pattern`. For a pattern the API server would answer with the regular expression.
json ttl(const char* description) {
  auto schema = text(description, /*max_length=*/32);
  schema["x-kubernetes-validations"] = json::array(
      {{{"rule",
         "self.matches('^([0-9]+([.][0-9]+)?(ns|us|ms|s|m|h))+$') && duration(self) >= duration('1s') && "
         "duration(self) <= duration('8760h')"},
        {"message",
         "a ttl is a duration from 1s to 8760h, such as 90s, 10m or 1h30m; d is no unit, and a day is 24h"}}});
  return schema;
}

json conditions() {
  auto type = text("type is the name of the condition, in CamelCase.", /*max_length=*/316);
  type["pattern"] =
      R"(^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$)";
  auto status = text("status is True, False or Unknown.", /*max_length=*/16);
  status["enum"] = {"True", "False", "Unknown"};
  auto reason = text("reason is the cause of the status, as one CamelCase word.", /*max_length=*/1024);
  reason["minLength"] = 1;
  reason["pattern"] = "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$";
  auto generation = int64("observedGeneration is the metadata.generation that this condition describes.");
  generation["minimum"] = 0;
  json properties = {{"type", std::move(type)},
                     {"status", std::move(status)},
                     {"reason", std::move(reason)},
                     {"message", text("message explains the status to people.", /*max_length=*/32768)},
                     {"observedGeneration", std::move(generation)},
                     {"lastTransitionTime", date_time("lastTransitionTime is when the status last changed.")}};
  json items =
      object("One condition.", std::move(properties), {"type", "status", "reason", "message", "lastTransitionTime"});
  return {{"type", "array"},
          {"maxItems", 64},
          {"x-kubernetes-list-type", "map"},
          {"x-kubernetes-list-map-keys", {"type"}},
          {"description", "conditions describe the current state of this object, in the standard form of Kubernetes."},
          {"items", std::move(items)}};
}

json holders(const KindDeclaration& kind) {
  json entry = {{"name", text("name identifies the holder's claim, as NAMESPACE/NAME.", /*max_length=*/317)},
                {"holder", text("holder is the name of the holder.", /*max_length=*/253)},
                {"units", int64("units is how many units the claim holds.")},
                {"since", date_time("since is when the claim was granted.")}};
  if (!kind.given_word.empty()) entry["given"] = given_schema(kind);
  if (!kind.identity_field.empty())
    entry["identity"] = text(
        "identity is the key that the claim names in its spec, such as a customer. One holder can have a separate "
        "claim for each key.",
        max_identity_bytes);
  return atomic_list(
      "holders lists the first ten holders, which are the workloads whose claims are granted. The list is meant for "
      "people. Programs should read the claims instead.",
      /*max_items=*/10, object("One holder.", std::move(entry), {"name"}));
}

json pattern_text(const char* description, int max_length, const char* pattern) {
  auto schema = text(description, max_length);
  schema["minLength"] = 1;
  schema["pattern"] = pattern;
  return schema;
}

/// The operator puts the Pod's name into a URL, so the schema accepts only valid names.
json pod() {
  return object(
      "pod is the Pod that this claim is for. It is absent if the claim was not made for a Pod.",
      {{"name", pattern_text("name is the name of the Pod, in the namespace of this claim.", /*max_length=*/253,
                             R"(^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$)")},
       {"uid", pattern_text("uid is the UID of the Pod. A later Pod with the same name has another UID, and does not "
                            "keep this claim alive.",
                            /*max_length=*/64, "^[-A-Za-z0-9]+$")}},
      {"name", "uid"});
}

json primitive_name(const KindDeclaration& kind) {
  const auto description =
      fmt::format("{} is the name of the {}. It cannot be changed.", kind.primitive_field, kind.names.kind);
  return pattern_text(description.c_str(), /*max_length=*/63, "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$");
}

json holder() {
  auto schema = text(
      "holder names the Pod, program or person that made this claim. The name is meant for people to read. It cannot "
      "be changed.",
      /*max_length=*/253);
  schema["pattern"] = R"(^[^\x00-\x1f\x7f]*$)";
  return schema;
}

json units(const KindDeclaration& kind) {
  const auto description =
      fmt::format("{} is the number of units that this {} requests from the {}. Default: 1. It cannot be changed.",
                  kind.units_field, kind.claim.kind, kind.names.kind);
  auto schema = int64(description.c_str());
  schema["minimum"] = 1;
  schema["maximum"] = 2147483647;
  schema["default"] = 1;
  return schema;
}

json priority(const char* description) {
  return {{"type", "integer"},
          {"format", "int32"},
          {"minimum", -1000000},
          {"maximum", 1000000},
          {"description", description}};
}

/// UntilReleased is valid only on a claim.
json lifetime(const char* description) {
  return {{"type", "string"}, {"enum", {"Pod", "TTL"}}, {"description", description}};
}

json claim_lifetime(const char* description) {
  return {{"type", "string"}, {"enum", {"Pod", "TTL", "UntilReleased"}}, {"description", description}};
}

json successor() {
  return pattern_text(
      "successor requests a hand-over from this claim to a waiting claim. Set it to the name of the waiting claim, or "
      "to * for the next claim in the queue. If the kind supports hand-overs, the operator then asks the holder to "
      "release this claim. It can be set only while the claim is held.",
      /*max_length=*/253, R"(^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)$)");
}

json outcome(const KindDeclaration& kind) {
  auto schema = text(
      "outcome reports the result of the holder's work. The holder sets it once, and must not delete the claim at that "
      "point. The operator records the outcome, and then sets the claim's phase to Finished.",
      /*max_length=*/16);
  if (kind.holders_report) schema["enum"] = json::array({"Failed", "Succeeded"});
  if (kind.host_takes_outcomes()) {
    schema["description"] =
        "outcome reports the result of the holder's work, and releases the claim. The holder sets it once. The "
        "operator counts a failure, and then deletes the claim. Work that was cancelled has the outcome Unknown.";
    schema["enum"] = json::array({"Failed", "Succeeded", "Unknown"});
  }
  if (kind.reports_unused_grants) schema["enum"].push_back("Unused");
  return schema;
}

void note_choices(const std::string& claim_spec_schema, FieldDeclaration& field) {
  constexpr std::string_view spec = "spec.";
  const auto schema = kube::parse_object(claim_spec_schema, claim_spec_schema.size());
  if (!schema || !field.path.starts_with(spec)) return;
  const json* listed = kube::find_path(*schema, "properties." + field.path.substr(spec.size()) + ".enum");
  if (listed == nullptr) return;
  field.choices.clear();
  for (const auto& choice : *listed)
    if (choice.is_string()) field.choices.push_back(choice.get<std::string>());
}

bool declares(const std::string& fragment, const char* field) {
  if (fragment.empty()) return false;
  const auto parsed = kube::parse_object(fragment, /*max_bytes=*/fragment.size());
  if (!parsed || !parsed->contains("properties")) return false;
  return (*parsed)["properties"].is_object() && (*parsed)["properties"].contains(field);
}

json counted_claim_status_properties(const KindDeclaration& kind) {
  const bool with_pod = kind.claim_owner == ClaimOwner::pod;
  std::string description =
      "phase is absent while the operator counts this claim. It is Denied if the operator has refused the claim.";
  if (with_pod) description += " It is Expired if the claim's Pod is gone.";
  auto phase = text(description.c_str(), /*max_length=*/16);
  phase["enum"] = with_pod ? json{"Denied", "Expired"} : json::array({"Denied"});
  json properties = {
      {"phase", std::move(phase)},
      {"endedAt", date_time("endedAt is when the claim was refused or expired, by the API server's clock.")},
      {"outcome", text("outcome is reserved. Nothing writes it.", /*max_length=*/256)},
      {"conditions", conditions()}};
  if (kind.offers_namespaces())
    properties["primitiveUID"] =
        text("primitiveUID is the UID of the object that counts this claim, if that object is in another namespace.",
             /*max_length=*/64);
  if (!kind.participant_field.empty())
    properties["participant"] = text(
        "participant is the identity under which this claim is counted if the spec names no participant. The operator "
        "sets it once. For a Pod of an Indexed Job, the identity is the Job and the index. For a Pod of a Job with one "
        "completion, it is the Job. For any other Pod, it is the Pod's UID.",
        /*max_length=*/128);
  return properties;
}

}  // namespace

json primitive_rules(const KindDeclaration& kind) {
  // Kubernetes allows 253 characters and dots, but the field by which claims name their primitive does not.
  return json::array(
      {{{"rule", "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')"},
        {"message", fmt::format("the {}'s name can have at most 63 characters and no dots, because claims refer to it",
                                kind.names.kind)}}});
}

void note_own_fields(KindDeclaration& kind) {
  for (auto& field : kind.claim_fields) note_choices(kind.claim_spec_schema, field);
  kind.own_priority = declares(kind.spec_schema, "priority");
  kind.own_successor = declares(kind.claim_spec_schema, "successor");
  kind.own_not_ready = declares(kind.status_schema, not_ready_field);
  kind.own_fairness = declares(kind.spec_schema, "fairness");
  kind.own_amounts =
      declares(kind.claim_status_schema, "retryAfterSeconds") || declares(kind.claim_status_schema, "remainder");
  kind.own_namespaces = declares(kind.spec_schema, "allowedNamespaces") ||
                        declares(kind.claim_spec_schema, "namespace") ||
                        declares(kind.claim_status_schema, "primitiveUID");
  kind.own_lifetime = kind.primitive_field == "lifetime" || kind.units_field == "lifetime" ||
                      declares(kind.spec_schema, "lifetime") || declares(kind.claim_spec_schema, "lifetime") ||
                      declares(kind.claim_status_schema, "lifetime");
}

json primitive_spec_properties(const KindDeclaration& kind) {
  json properties = json::object();
  if (kind.can_be_shared()) properties["allowedNamespaces"] = allowed_namespaces_field(kind);
  if (kind.mode != Mode::granted) return properties;
  properties["ttl"] =
      ttl("ttl is how long a claim lasts without a renewal, as a duration from 1s to 8760h. If you set it, a claim can "
          "request only this ttl or a shorter one. Default: claims last 10m, and can request a longer ttl.");
  if (kind.pauses) properties.update(pause_fields());
  if (kind.offers_fairness()) {
    auto fairness = text(
        "fairness set to Namespace makes the namespaces share the primitive. Among claims of the same priority, the "
        "namespace that holds the least is next, and of such namespaces the namespace that was served least recently. "
        "A namespace that has waited 5 minutes without a grant counts as holding nothing. Default: the oldest claim is "
        "served first, whatever its namespace.",
        /*max_length=*/16);
    fairness["enum"] = json::array({"Namespace"});
    properties["fairness"] = std::move(fairness);
  }
  if (!kind.own_priority)
    properties["priority"] = priority(
        "priority applies to claims that do not set their own priority. Claims with a higher priority are served "
        "first. Default: 0.");
  if (kind.offers_lifetime())
    properties["lifetime"] = lifetime(
        "lifetime applies to claims that do not set their own lifetime. With Pod, a claim needs no renewals, and is "
        "held until its Pod finishes or is gone. With TTL, a claim expires if it is not renewed within its ttl, and "
        "claims cannot request the lifetime Pod. Default: claims have the lifetime TTL unless they request Pod, as "
        "kondctl does for acquire in a Pod and for hold in a sidecar.");
  return properties;
}

json primitive_status_properties(const KindDeclaration& kind) {
  json properties = {
      {"observedGeneration", int64("observedGeneration is the metadata.generation that this status describes.")},
      {"conditions", conditions()},
      {"state",
       {{"type", "object"},
        {"x-kubernetes-preserve-unknown-fields", true},
        {"description",
         "state is internal data that the plugin of this kind stores between its decisions. Only the operator writes "
         "it; do not edit it."}}}};
  if (!kind.own_not_ready)
    properties[not_ready_field] = text(
        "notReady names this object's most urgent problem, if phase does not show that problem. It is the reason why "
        "the object is not ready, or a condition such as HolderUnreachable. kubectl get shows notReady in place of "
        "phase.",
        /*max_length=*/128);
  properties["stateTime"] = date_time("stateTime is when state was last written, by the API server's clock.");
  if (kind.scales())
    properties["selector"] = text(
        "selector is a label selector that matches no Pods. It exists only because autoscalers require a selector in "
        "the scale subresource.",
        /*max_length=*/253);
  if (kind.mode == Mode::granted) {
    properties["ledger"] = ledger_schema(kind);
    properties["holders"] = holders(kind);
  }
  if (kind.counts_failures) properties["failures"] = failures_schema();
  return properties;
}

json claim_spec_properties(const KindDeclaration& kind) {
  json properties = {
      {kind.primitive_field, primitive_name(kind)},
      {"pod", pod()},
      {"holder", holder()},
      {"requestedAt", date_time("requestedAt is when the client made the request, with microseconds. The operator uses "
                                "it to order claims that were created in the same second. It cannot be changed.")}};
  if (!kind.units_field.empty()) properties[kind.units_field] = units(kind);
  if (kind.offers_namespaces()) properties["namespace"] = namespace_field(kind);
  if (kind.mode != Mode::granted) return properties;
  properties["ttl"] = ttl(
      fmt::format("ttl is how long the claim lasts without a renewal, as a duration from 1s to 8760h. The ttl of the "
                  "{} is both the maximum and the default. This field can be changed only while the claim waits.",
                  kind.names.kind)
          .c_str());
  properties["priority"] =
      priority(fmt::format("priority orders the queue: claims with a higher priority are served first. It can be "
                           "changed only while the claim waits. Default: the priority of the {}.",
                           kind.names.kind)
                   .c_str());
  if (!kind.own_successor) properties["successor"] = successor();
  if (kind.has_outcome_field()) properties["outcome"] = outcome(kind);
  if (kind.offers_lifetime())
    properties["lifetime"] = claim_lifetime(
        fmt::format("lifetime says how long the claim lasts. With Pod, the claim is held until its Pod finishes or is "
                    "gone. With TTL, the claim expires if it is not renewed within its ttl. With UntilReleased, which "
                    "is meant for controllers, the claim is held until it is deleted. lifetime can be changed only "
                    "while the claim waits. Default: the lifetime of the {}.",
                    kind.names.kind)
            .c_str());
  properties["wait"] = {{"type", "boolean"},
                        {"default", true},
                        {"description",
                         "wait says whether the claim waits in the queue. If it is false, the operator denies a claim "
                         "that it cannot grant at once. Default: true. It cannot be changed."}};
  properties["renewTime"] =
      date_time("renewTime renews the claim. The holder sets it to the current time, and the ttl then starts again.");
  return properties;
}

json claim_status_properties(const KindDeclaration& kind) {
  if (kind.mode != Mode::granted) return counted_claim_status_properties(kind);
  auto phase = text(
      "phase is Pending while the claim waits, and Granted while the claim is held. Revoking means that the claim is "
      "still held, but the operator has asked the holder to release it. The phases Denied, Expired and Revoked are "
      "final.",
      /*max_length=*/16);
  phase["enum"] = {"Pending", "Granted", "Denied", "Expired", "Revoking", "Revoked"};
  if (kind.records_outcomes()) {
    phase["enum"].push_back("Finished");
    phase["description"] = phase["description"].get<std::string>() +
                           " Finished is also final, and means that the operator has recorded the outcome.";
  }
  json properties = {
      {"phase", std::move(phase)},
      {"token", int64("token is the fencing token of the grant, a number that grows with every grant. A system that "
                      "the holder writes to, such as a database, can use the token to reject a previous holder.")},
      {"units", int64("units is how many units were granted.")},
      {"grantedAt", date_time("grantedAt is when the claim was granted, by the API server's clock.")},
      {"ttl", text("ttl is how long this granted claim lasts without a renewal, as a duration.", /*max_length=*/32)},
      {"grace", text("grace is how long the holder may keep working in the phase Revoking, as a duration. The claim "
                     "stays held until the holder releases it, its Pod finishes or is gone, or its ttl expires. In "
                     "this phase, renewals no longer extend the ttl.",
                     /*max_length=*/32)},
      {"endedAt",
       date_time("endedAt is when the claim was denied, expired or was revoked, by the API server's clock.")},
      {"primitiveUID",
       text("primitiveUID is the UID of the only object that may grant this claim, or the word none if no object may "
            "grant it. The operator sets it if the claim may have been meant for a deleted object with the same name.",
            /*max_length=*/64)},
      {"outcome", text("outcome is reserved. Nothing writes it.", /*max_length=*/256)},
      {"conditions", conditions()}};
  if (!kind.given_word.empty()) properties["given"] = given_schema(kind);
  if (kind.host_takes_outcomes())
    properties["takesOutcome"] = {
        {"type", "boolean"},
        {"description",
         "takesOutcome is true if the claim had the annotation sync.konductor.io/reports-outcome when it was granted. "
         "The deletion of such a claim means that its work has succeeded, so its holder reports any other end in "
         "spec.outcome."}};
  if (kind.offers_amounts()) {
    properties["retryAfterSeconds"] = int64(
        "retryAfterSeconds is the number of seconds after the denial of this claim until a new claim could be granted. "
        "It is set only if the operator knows that time.");
    properties["remainder"] = int64(
        "remainder applies to a claim that reports units that were already used. It is the number of these units that "
        "did not fit into one of the limits, and that this limit has therefore not counted.");
  }
  if (kind.offers_schedules()) properties["schedule"] = schedule_schema();
  if (kind.offers_lifetime())
    properties["lifetime"] = claim_lifetime(
        "lifetime is the lifetime in effect for this claim. With Pod, the claim is held until its Pod finishes or is "
        "gone. With UntilReleased, the claim is held until it is deleted. If lifetime is absent, the claim expires "
        "when it is not renewed within its ttl.");
  return properties;
}

}  // namespace konductor::core
