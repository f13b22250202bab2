#include "jobs/claims/managed_claim.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

/// Kubernetes creates no Pods for a Job with a longer name.
constexpr std::size_t longest_job_name = 63;

/// The name has the UID of the Job. So a second claim for the same need is refused, whoever creates it.
std::string claim_name(const Workload& job, const Requirement& need) {
  const auto& start = job.name.name.size() > longest_job_name ? need.kind->names.singular : job.name.name;
  return start + "-" + (need.ns.empty() ? "" : need.ns + ".") + need.primitive + "-" + job.uid;
}

/// Returns an empty text if the annotations of a claim name no Job.
std::string job_name_in(const StringMap& annotations) {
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

/// Says on a new claim which workload it is for.
void name_workload(json& claim, const Workload& job, const Requirement& need) {
  claim["metadata"]["labels"][uid_label_of(*job.type)] = job.uid;
  // The operator finds out which index the Pod of a Job stands for.
  if (!need.kind->participant_field.empty() && !job.is_of_job) claim["spec"][need.kind->participant_field] = job.uid;
  json& annotations = claim["metadata"]["annotations"];
  if (job.type->is_pod()) {
    // The Pod is no owner: a deletion in the foreground would take the claim while the Pod still works.
    claim["spec"]["pod"] = {{"name", job.name.name}, {"uid", job.uid}};
    annotations[core::irrevocable_annotation] = "true";
    annotations[spec_version_annotation] = need.spec_version();
    return;
  }
  annotations[job_name_annotation] = job.name.name;
  if (!job.type->is_batch_job()) annotations[job_kind_annotation] = name_on_claims(*job.type);
}

/// The annotation tells the Job's priority from one that people have set on the claim.
void set_priority(json& claim, std::optional<std::int64_t> priority) {
  claim["spec"]["priority"] = priority ? json(*priority) : json();
  claim["metadata"]["annotations"][priority_annotation] = priority ? json(std::to_string(*priority)) : json();
}

/// Changes the claim only if it is still as it was seen.
kube::Request patch_claim(const KeptClaim& kept, json patch) {
  patch["metadata"]["uid"] = kept.claim.metadata.uid;
  patch["metadata"]["resourceVersion"] = kept.claim.metadata.resource_version;
  return kube::merge_patch(kept.kind->claim_resource(), kept.claim.metadata.name, patch);
}

}  // namespace

bool KeptClaim::is_void(kube::WallTime now) const {
  // A grant is no older than its claim, also if our Date header is ahead of the operator's.
  const bool is_young = requested_at && *requested_at <= now && now - *requested_at <= kube::Duration{kind->use_within};
  return !is_young && core::is_grant_expired(claim, *kind, now);
}

bool KeptClaim::would_expire() const {
  return type->is_pod() && holds() && !kind->consumes() && claim.status.granted_lifetime != core::ClaimLifetime::pod;
}

std::optional<KeptClaim> parse_kept_claim(const json& object, const core::KindDeclaration& kind,
                                          std::span<const WorkloadType> types) {
  auto claim = core::parse_claim(object, kind);
  const json* labels = kube::find_path(object, "metadata.labels");
  const json* uid = labels == nullptr ? nullptr : kube::find_field(*labels, uid_label_of(types.front()));
  if (!claim || uid == nullptr || !uid->is_string()) return std::nullopt;
  // Only controllers may create claims that last until they are released, or that name a Pod which does not run.
  if (kind.offers_lifetime() && claim->spec.lifetime != lifetime_for(types.front())) return std::nullopt;
  KeptClaim kept{
      .kind = &kind, .claim = std::move(*claim), .job_uid = uid->get<std::string>(), .job_name = {}, .message = {}};
  const auto annotations = annotations_of(object);
  const bool is_of_pod = types.front().is_pod();
  if (is_of_pod && kept.claim.spec.pod_uid != kept.job_uid) return std::nullopt;
  kept.job_name = is_of_pod ? kept.claim.spec.pod_name : job_name_in(annotations);
  if (!kube::is_dns_subdomain(kept.job_name)) return std::nullopt;
  kept.spec_version = fingerprint(kube::annotation_at(object, spec_version_annotation));
  if (const auto time = kube::parse_rfc3339(kube::text_at(object, "spec.requestedAt"))) kept.requested_at = *time;
  const auto& round = kind.wait.round_field;
  if (!round.empty()) kept.round = kube::integer_at(object, "spec." + round).value_or(0);
  kept.type = type_named_in(annotations, types);
  if (kept.type == nullptr) return std::nullopt;
  if (const auto priority = annotations.find(priority_annotation); priority != annotations.end())
    kept.job_priority = parse_integer(priority->second);
  if (const auto fields = annotations.find(job_fields_annotation); fields != annotations.end()) {
    const json all = json::parse(fields->second, nullptr, false);
    for (const auto& [name, value] : all.items())
      if (value.is_string() && kept.job_fields.size() <= kind.claim_fields.size())
        kept.job_fields.emplace(fingerprint(name), fingerprint(value.get_ref<const std::string&>()));
  }
  if (const json* granted = kube::condition_of(object, "Granted")) kept.message = kube::text_at(*granted, "message");
  return kept;
}

std::string unserved_type_of(const json& claim, std::span<const WorkloadType> types) {
  const auto annotations = annotations_of(claim);
  return type_named_in(annotations, types) == nullptr ? annotations.at(job_kind_annotation) : "";
}

std::optional<core::Claim> parse_stranded_claim(const json& object, const core::KindDeclaration& kind) {
  if (!job_name_in(annotations_of(object)).empty()) return std::nullopt;
  auto claim = core::parse_claim(object, kind);
  if (!claim || claim->spec.lifetime != core::ClaimLifetime::until_released) return std::nullopt;
  return std::move(*claim);
}

std::string primitive_of(const KeptClaim& kept) {
  const auto& primitive = kept.claim.spec.primitive;
  return kept.kind->display_name() + " " + (kept.claim.crosses_namespaces() ? to_string(primitive) : primitive.name);
}

bool is_for(const KeptClaim& kept, const Requirement& need) {
  const auto& primitive = kept.claim.spec.primitive;
  const bool is_there = need.ns.empty() ? !kept.claim.crosses_namespaces() : primitive.ns == need.ns;
  const auto is_same = [](const auto& stored, const auto& asked) {
    return stored.first == asked.first && stored.second == fingerprint(asked.second);
  };
  return kept.kind == need.kind && is_there && primitive.name == need.primitive &&
         kept.claim.spec.units == need.units && kept.round == need.round &&
         std::ranges::equal(kept.job_fields, need.fields, is_same);
}

const KeptClaim* claim_for(const Requirement& need, const std::vector<KeptClaim>& claims) {
  const auto found = std::ranges::find_if(claims, [&need](const KeptClaim& one) { return is_for(one, need); });
  return found == claims.end() ? nullptr : &*found;
}

void drop_unexpected_identities(Requirements& needs, const std::vector<KeptClaim>& claims,
                                const std::set<std::string>& refusing) {
  for (const bool consumes : {true, false}) {
    for (Requirement& need : needs.all) {
      if (!need.shares_identity || need.kind->consumes() != consumes) continue;
      const std::string& field = need.kind->identity_field;
      const bool is_kept = std::ranges::any_of(needs.all, [&](const Requirement& other) {
        return &other != &need && other.shares_identity &&
               other.fields.at(other.kind->identity_field) == need.fields.at(field);
      });
      if (!is_kept && !consumes) continue;
      Requirement plain = need;
      plain.shares_identity = false;
      plain.fields.erase(field);
      const auto* claim = claim_for(plain, claims);
      if (!refusing.contains(to_string(need)) && (claim == nullptr || is_terminal(claim->claim.status.phase))) continue;
      if (!is_kept) needs.idle.push_back(prefix + field);
      need = std::move(plain);
    }
  }
}

kube::Request create_claim(const Workload& job, const Requirement& need, const WaitOptions& options,
                           kube::WallTime asked_at, core::Intent intent) {
  const auto& kind = *need.kind;
  json spec = {{kind.primitive_field, need.primitive},
               {"holder", job.type->singular + "/" + job.name.name},
               {"requestedAt", kube::to_rfc3339_micro(asked_at)}};
  if (!need.ns.empty()) spec["namespace"] = need.ns;
  if (!kind.units_field.empty()) spec[kind.units_field] = need.units;
  if (need.round > 0) spec[kind.wait.round_field] = need.round;
  if (kind.offers_lifetime()) spec["lifetime"] = to_string(lifetime_for(*job.type));
  const std::string api_version = kind.group_version();
  json object = {{"apiVersion", api_version},
                 {"kind", kind.claim.kind},
                 {"metadata", {{"name", claim_name(job, need)}, {"namespace", job.name.ns}}},
                 {"spec", std::move(spec)}};
  name_workload(object, job, need);
  if (options.priority && kind.mode == core::Mode::granted) set_priority(object, options.priority);
  if (!need.fields.empty()) {
    json fields = json::object();
    for (const auto& [name, value] : need.fields) fields[name] = value;
    object["spec"].update(fields);
    object["metadata"]["annotations"][job_fields_annotation] = fields.dump();
  }
  core::describe_work(object, intent, need.work);
  if (need.is_overtaken) object["metadata"]["annotations"][core::overtaken_annotation] = "true";
  // Without an owner, a claim that is older than its primitive would count for an earlier one of that name.
  if (kind.claim_owner == core::ClaimOwner::primitive && !need.primitive_uid.empty()) {
    object["metadata"]["ownerReferences"] = json::array({{{"apiVersion", api_version},
                                                          {"kind", kind.names.kind},
                                                          {"name", need.primitive},
                                                          {"uid", need.primitive_uid}}});
  }
  return kube::strict(kube::create(kind.claim_resource(), job.name.ns, object));
}

kube::Request renew_claim(const KeptClaim& kept, kube::WallTime server_now) {
  const json patch = {{"metadata", {{"uid", kept.claim.metadata.uid}}},
                      {"spec", {{"renewTime", kube::to_rfc3339_micro(server_now)}}}};
  return kube::merge_patch(kept.kind->claim_resource(), kept.claim.metadata.name, patch);
}

kube::Request reorder_claim(const KeptClaim& kept, const WaitOptions& options) {
  json patch;
  set_priority(patch, options.priority);
  return patch_claim(kept, std::move(patch));
}

kube::Request confirm_claim(const KeptClaim& kept) {
  return patch_claim(kept, {{"metadata", {{"annotations", {{core::intent_annotation, nullptr}}}}}});
}

kube::Request defer_claim(const KeptClaim& kept) {
  json patch;
  core::describe_work(patch, core::Intent::reserve, {});
  return patch_claim(kept, std::move(patch));
}

kube::Request mark_overtaken(const KeptClaim& kept) {
  return patch_claim(kept, {{"metadata", {{"annotations", {{core::overtaken_annotation, "true"}}}}}});
}

}  // namespace konductor::jobs
