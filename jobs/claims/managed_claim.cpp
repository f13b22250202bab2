#include "jobs/claims/managed_claim.hpp"

#include "core/model/work_result.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

// create_claim() records on the claim which workload and Requirement the claim is for. parse_managed_claim() reads that
// record back, and is_for() compares it with what the workload requires now. Users can write long annotations, so the
// parser bounds what it keeps.
//
// `types` is either the Pod alone, in `konductor pods`, or begins with the batch/v1 Job, in `konductor jobs`. So
// `types.front()` tells the two programs apart.
namespace konductor::jobs {
namespace {

using nlohmann::json;

/// Kubernetes creates no Pods for a Job with a longer name.
constexpr std::size_t max_job_name_length = 63;

/// The name contains the workload's UID. So the API server refuses a second claim for a requirement, from any replica.
std::string claim_name(const Workload& workload, const Requirement& requirement) {
  const auto& stem =
      workload.name.name.size() > max_job_name_length ? requirement.kind->names.singular : workload.name.name;
  const std::string ns_prefix = requirement.ns.empty() ? "" : requirement.ns + ".";
  return stem + "-" + ns_prefix + requirement.primitive + "-" + workload.uid;
}

std::string workload_name_in(const StringMap& annotations) {  // empty: they name no workload
  const auto name = annotations.find(job_name_annotation);
  return name != annotations.end() && kube::is_dns_subdomain(name->second) ? name->second : "";
}

std::string name_on_claims(const WorkloadType& type) {
  return is_always_on(type) ? type.kind : type.full_kind();
}

const WorkloadType* type_named_in(const StringMap& annotations, std::span<const WorkloadType> types) {
  const auto name = annotations.find(job_kind_annotation);
  if (name == annotations.end()) return &types.front();
  const auto found = std::ranges::find(types, name->second, name_on_claims);
  return found == types.end() ? nullptr : &*found;
}

core::ClaimLifetime lifetime_for(const WorkloadType& type) {
  return type.is_pod() ? core::ClaimLifetime::pod : core::ClaimLifetime::until_released;
}

void write_imposition(const Imposition& terms, json& annotations) {
  annotations[imposed_by_annotation] = fmt::to_string(fmt::join(terms.rules, ","));
  if (terms.holds_until_ready) annotations[until_annotation] = "Ready";
  if (terms.ready_timeout) annotations[ready_timeout_annotation] = kube::to_string(*terms.ready_timeout);
}

std::optional<Imposition> read_imposition(const json& claim) {
  Imposition terms;
  for (const std::string& rule : split_list(kube::annotation_at(claim, imposed_by_annotation)))
    if (terms.rules.size() < max_own_keys) terms.rules.push_back(fingerprint(rule));
  if (terms.rules.empty()) return std::nullopt;
  terms.holds_until_ready = !kube::annotation_at(claim, until_annotation).empty();
  if (const auto timeout = kube::parse_duration_with_days(kube::annotation_at(claim, ready_timeout_annotation)))
    terms.ready_timeout = *timeout;
  return terms;
}

/// Other rule names or timeouts do not replace a claim.
bool has_same_terms(const std::optional<Imposition>& lhs, const std::optional<Imposition>& rhs) {
  if (!lhs || !rhs) return lhs.has_value() == rhs.has_value();
  return lhs->holds_until_ready == rhs->holds_until_ready;
}

/// Writes the fields into the claim's spec. It also records them in the job_fields_annotation, because the spec gets
/// defaults too, and so does not show what the workload has set. In that record a number is never a string, so that
/// releases before 0.6.0 skip the number. A duration is recorded in microseconds, and an unset number as null.
void write_fields(const Requirement& requirement, json& claim) {
  json record = json::object();
  for (const SettableField& field : settable_fields(*requirement.kind))
    if (field.declared->type != core::ValueType::string) record[field.name] = nullptr;
  for (const auto& [name, value] : requirement.fields) {
    const auto* number = number_field(*requirement.kind, name);
    record[name] = number == nullptr ? json(value) : json(parse_number_text(number->type, value).value_or(0));
    const bool is_integer = number != nullptr && number->type == core::ValueType::integer;
    claim["spec"][name] = is_integer ? record[name] : json(value);
  }
  if (!record.empty()) claim["metadata"]["annotations"][job_fields_annotation] = record.dump();
}

/// An unset number becomes the empty string.
StringMap read_fields(const std::string& annotation, const core::KindDeclaration& kind) {
  StringMap fields;
  const json record = json::parse(annotation, nullptr, /*allow_exceptions=*/false);
  for (const auto& [name, value] : record.items()) {
    // A valid record has no more fields than the kind, so this only bounds the memory for an edited annotation.
    if (fields.size() > kind.claim_fields.size()) break;
    if (value.is_string())
      fields.emplace(fingerprint(name), fingerprint(value.get_ref<const std::string&>()));
    else if (const auto* number = number_field(kind, name))
      fields.emplace(name, value.is_number_integer() ? number_text(number->type, value.get<std::int64_t>()) : "");
  }
  return fields;
}

/// A claim that does not record a number was created when workloads could not set it. It matches any value, so that an
/// upgrade takes no grant and no queue position away.
bool has_same_fields(const StringMap& recorded, const Requirement& requirement) {
  const auto is_number = [&](const std::string& name) { return number_field(*requirement.kind, name) != nullptr; };
  const auto is_recorded = [&](const auto& wanted) {
    const auto found = recorded.find(wanted.first);
    return found == recorded.end() ? is_number(wanted.first) : found->second == fingerprint(wanted.second);
  };
  const auto is_wanted = [&](const auto& field) {
    return requirement.fields.contains(field.first) || (field.second.empty() && is_number(field.first));
  };
  return std::ranges::all_of(requirement.fields, is_recorded) && std::ranges::all_of(recorded, is_wanted);
}

void link_to_workload(json& claim, const Workload& workload, const Requirement& requirement) {
  claim["metadata"]["labels"][uid_label_of(*workload.type)] = workload.uid;
  // For a Job's Pod the operator uses the completion index as the participant.
  if (!requirement.kind->participant_field.empty() && !workload.is_of_job)
    claim["spec"][requirement.kind->participant_field] = workload.uid;
  json& annotations = claim["metadata"]["annotations"];
  if (workload.type->is_pod()) {
    // No ownerReference: a foreground deletion would remove the claim while the Pod still works.
    claim["spec"]["pod"] = {{"name", workload.name.name}, {"uid", workload.uid}};
    annotations[core::irrevocable_annotation] = "true";
    annotations[spec_version_annotation] = requirement.spec_version();
    if (requirement.imposed) write_imposition(*requirement.imposed, annotations);
    return;
  }
  annotations[job_name_annotation] = workload.name.name;
  if (!workload.type->is_batch_job()) annotations[job_kind_annotation] = name_on_claims(*workload.type);
}

/// The annotation distinguishes the workload's priority from a priority that a user has set on the claim.
void set_priority(json& claim, std::optional<std::int64_t> priority) {
  claim["spec"]["priority"] = priority ? json(*priority) : json();
  claim["metadata"]["annotations"][priority_annotation] = priority ? json(std::to_string(*priority)) : json();
}

/// The patch fails if the claim has changed since it was read.
kube::Request patch_claim(const ManagedClaim& managed, json patch) {
  patch["metadata"]["uid"] = managed.claim.metadata.uid;
  patch["metadata"]["resourceVersion"] = managed.claim.metadata.resource_version;
  return kube::merge_patch(managed.kind->claim_resource(), managed.claim.metadata.name, patch);
}

}  // namespace

bool ManagedClaim::is_grant_expired(kube::WallTime now) const {
  // A grant is never older than its claim, even if our estimate of the server's time is ahead of the operator's.
  const bool is_young = requested_at && *requested_at <= now && now - *requested_at <= kube::Duration{kind->use_within};
  return !is_young && core::is_grant_expired(claim, *kind, now);
}

WaitOptions ManagedClaim::options_in_force(const WaitOptions& of_workload) const {
  if (!imposed) return of_workload;
  WaitOptions options;
  options.holds_until_ready = imposed->holds_until_ready;
  options.ready_timeout = imposed->ready_timeout;
  return options;
}

bool ManagedClaim::would_expire() const {
  return type->is_pod() && holds() && !kind->consumes() && claim.status.granted_lifetime != core::ClaimLifetime::pod;
}

std::optional<ManagedClaim> parse_managed_claim(const json& object, const core::KindDeclaration& kind,
                                                std::span<const WorkloadType> types) {
  auto claim = core::parse_claim(object, kind);
  const json* labels = kube::find_path(object, "metadata.labels");
  const json* uid = labels == nullptr ? nullptr : kube::find_field(*labels, uid_label_of(types.front()));
  if (!claim || uid == nullptr || !uid->is_string()) return std::nullopt;
  // Only controllers may create claims that last until they are released, or that name a Pod which does not run.
  if (kind.offers_lifetime() && claim->spec.lifetime != lifetime_for(types.front())) return std::nullopt;
  ManagedClaim managed{.kind = &kind, .claim = std::move(*claim), .workload_uid = uid->get<std::string>()};
  const auto annotations = annotations_of(object);
  const bool is_of_pod = types.front().is_pod();
  if (is_of_pod && managed.claim.spec.pod_uid != managed.workload_uid) return std::nullopt;
  managed.workload_name = is_of_pod ? managed.claim.spec.pod_name : workload_name_in(annotations);
  if (!kube::is_dns_subdomain(managed.workload_name)) return std::nullopt;
  managed.spec_version = fingerprint(kube::annotation_at(object, spec_version_annotation));
  if (is_of_pod) managed.imposed = read_imposition(object);
  if (const auto time = kube::parse_rfc3339(kube::text_at(object, "spec.requestedAt"))) managed.requested_at = *time;
  const auto& round = kind.wait.round_field;
  if (!round.empty()) managed.round = kube::integer_at(object, "spec." + round).value_or(0);
  managed.type = type_named_in(annotations, types);
  if (managed.type == nullptr) return std::nullopt;
  if (const auto priority = annotations.find(priority_annotation); priority != annotations.end())
    managed.workload_priority = parse_integer(priority->second);
  if (const auto fields = annotations.find(job_fields_annotation); fields != annotations.end())
    managed.workload_fields = read_fields(fields->second, kind);
  if (const json* granted = kube::condition_of(object, "Granted")) managed.message = kube::text_at(*granted, "message");
  return managed;
}

std::string unserved_type_of(const json& claim, std::span<const WorkloadType> types) {
  const auto annotations = annotations_of(claim);
  return type_named_in(annotations, types) == nullptr ? annotations.at(job_kind_annotation) : "";
}

std::optional<core::Claim> parse_stranded_claim(const json& object, const core::KindDeclaration& kind) {
  if (!workload_name_in(annotations_of(object)).empty()) return std::nullopt;
  auto claim = core::parse_claim(object, kind);
  if (!claim || claim->spec.lifetime != core::ClaimLifetime::until_released) return std::nullopt;
  return std::move(*claim);
}

std::string primitive_of(const ManagedClaim& managed) {
  const auto& primitive = managed.claim.spec.primitive;
  if (managed.claim.crosses_namespaces())
    return fmt::format("{} {}", managed.kind->display_name(), to_string(primitive));
  return fmt::format("{} {}", managed.kind->display_name(), primitive.name);
}

bool is_for(const ManagedClaim& managed, const Requirement& requirement) {
  const auto& primitive = managed.claim.spec.primitive;
  const bool same_ns = requirement.ns.empty() ? !managed.claim.crosses_namespaces() : primitive.ns == requirement.ns;
  const bool same_primitive = managed.kind == requirement.kind && same_ns && primitive.name == requirement.primitive;
  return same_primitive && managed.claim.spec.units == requirement.units && managed.round == requirement.round &&
         has_same_fields(managed.workload_fields, requirement) && has_same_terms(managed.imposed, requirement.imposed);
}

const ManagedClaim* claim_for(const Requirement& requirement, const Claims& claims) {
  const auto found = std::ranges::find_if(claims, [&](const auto& claim) { return is_for(claim, requirement); });
  return found == claims.end() ? nullptr : &*found;
}

void drop_unexpected_identities(Requirements& requirements, const Claims& claims,
                                const std::set<std::string>& identity_refusals) {
  // Consumed grants go first, so that a held grant is the one that keeps the identity.
  for (const bool consumes : {true, false}) {
    for (Requirement& requirement : requirements.all) {
      if (!requirement.shares_identity || requirement.kind->consumes() != consumes) continue;
      const std::string& field = requirement.kind->identity_field;
      const bool is_kept_by_other = std::ranges::any_of(requirements.all, [&](const Requirement& other) {
        return &other != &requirement && other.shares_identity &&
               other.fields.at(other.kind->identity_field) == requirement.fields.at(field);
      });
      if (!is_kept_by_other && !consumes) continue;
      Requirement keyless = requirement;
      keyless.shares_identity = false;
      keyless.fields.erase(field);
      const auto* claim = claim_for(keyless, claims);
      const bool has_keyless_claim = claim != nullptr && !is_terminal(claim->claim.status.phase);
      if (!identity_refusals.contains(to_string(requirement)) && !has_keyless_claim) continue;
      // No requirement uses the annotation any more, so it is reported as having no effect.
      if (!is_kept_by_other) requirements.ignored.push_back(prefix + field);
      requirement = std::move(keyless);
    }
  }
}

kube::Request create_claim(const Workload& workload, const Requirement& requirement, const WaitOptions& options,
                           const ClaimPlace& place, core::Intent intent) {
  const auto& kind = *requirement.kind;
  json spec = {{kind.primitive_field, requirement.primitive},
               {"holder", workload.type->singular + "/" + workload.name.name},
               {"requestedAt", kube::to_rfc3339_micro(place.requested_at)}};
  if (!requirement.ns.empty()) spec["namespace"] = requirement.ns;
  if (!kind.units_field.empty()) spec[kind.units_field] = requirement.units;
  if (requirement.round > 0) spec[kind.wait.round_field] = requirement.round;
  if (kind.offers_lifetime()) spec["lifetime"] = to_string(lifetime_for(*workload.type));
  // A claim that does not wait preempts no holder. A denied claim is final, so the workload must then be failed.
  const bool is_single_try = options.forbids_waiting() && workload.type->can_be_failed();
  if (is_single_try && requirement.is_held() && intent == core::Intent::acquire) spec["wait"] = false;
  const std::string api_version = kind.group_version();
  json object = {{"apiVersion", api_version},
                 {"kind", kind.claim.kind},
                 {"metadata", {{"name", claim_name(workload, requirement)}, {"namespace", workload.name.ns}}},
                 {"spec", std::move(spec)}};
  link_to_workload(object, workload, requirement);
  if (options.priority && !requirement.imposed && kind.mode == core::Mode::granted)
    set_priority(object, options.priority);
  write_fields(requirement, object);
  core::describe_work(object, intent, requirement.work);
  json& annotations = object["metadata"]["annotations"];
  if (requirement.is_overtaken) annotations[core::overtaken_annotation] = "true";
  if (place.waiting_since) annotations[core::waiting_since_annotation] = kube::to_rfc3339_micro(*place.waiting_since);
  // The operator reads the result of a Pod from the Pod itself.
  if (kind.host_takes_outcomes() && !workload.type->is_pod()) annotations[core::reports_outcome_annotation] = "true";
  if (place.is_after_opening) annotations[core::after_opening_annotation] = "true";
  // The owner ties the claim to this UID. Otherwise it could count for a deleted primitive that had the same name.
  if (kind.claim_owner == core::ClaimOwner::primitive && requirement.primitive_uid)
    object["metadata"]["ownerReferences"][0] = {{"apiVersion", api_version},
                                                {"kind", kind.names.kind},
                                                {"name", requirement.primitive},
                                                {"uid", *requirement.primitive_uid}};
  return kube::strict(kube::create(kind.claim_resource(), workload.name.ns, object));
}

kube::Request renew_claim(const ManagedClaim& managed, kube::WallTime server_now) {
  // Unlike patch_claim(), a renewal has no resourceVersion, so it succeeds even if the cached claim is stale.
  const json patch = {{"metadata", {{"uid", managed.claim.metadata.uid}}},
                      {"spec", {{"renewTime", kube::to_rfc3339_micro(server_now)}}}};
  return kube::merge_patch(managed.kind->claim_resource(), managed.claim.metadata.name, patch);
}

kube::Request reorder_claim(const ManagedClaim& managed, const WaitOptions& options) {
  json patch;
  set_priority(patch, options.priority);
  return patch_claim(managed, std::move(patch));
}

kube::Request confirm_claim(const ManagedClaim& managed) {
  // A claim without the intent_annotation asks for its grant.
  return patch_claim(managed, {{"metadata", {{"annotations", {{core::intent_annotation, nullptr}}}}}});
}

kube::Request defer_claim(const ManagedClaim& managed) {
  json patch;
  core::describe_work(patch, core::Intent::reserve, {});
  return patch_claim(managed, std::move(patch));
}

kube::Request mark_overtaken(const ManagedClaim& managed) {
  return patch_claim(managed, {{"metadata", {{"annotations", {{core::overtaken_annotation, "true"}}}}}});
}

}  // namespace konductor::jobs
