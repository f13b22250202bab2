#include "kondctl/why/graph/inventory.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/protocol/machine/outage.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <utility>

// The inventory does no I/O. It "reads" something by adding a source to `listings_`, which the caller then watches. It
// begins with the sources of the home namespace, and adds more in three ways:
// - store_object() adds Deployments and Events when an object needs them for its explanation.
// - follow_references() adds the primitives and claims of other namespaces to which an object of `home_` refers.
// - read_pods_of_holders() adds the Pods and workloads of holders in other namespaces.

namespace konductor::kondctl {

using Content = Source::Content;
using kube::ViewEvent;

namespace {
constexpr std::size_t max_sources = 200;    // each needs a connection; further namespaces count as hidden
constexpr std::size_t max_neighbours = 10;  // other namespaces whose Pods are read
}  // namespace

Inventory::Inventory(const Catalogue& catalogue, std::string home, const std::vector<Source>& sources)
    : catalogue_(catalogue), home_(std::move(home)), pods_(catalogue) {
  for (const Source& source : sources) listings_.try_emplace(source);
}

bool Inventory::apply(const Source& source, const ViewEvent& event, kube::WallTime now) {
  const bool has_changed = store_event(source, event, now);
  if (!event.object && is_complete()) read_pods_of_holders();  // after a list, not for each object
  return has_changed;
}

bool Inventory::store_event(const Source& source, const ViewEvent& event, kube::WallTime now) {
  Listing& listing = listings_.at(source);
  if (event.kind == ViewEvent::Kind::failed) {
    const bool is_permanent = is_permanent_failure(event.code, listing.is_synced());
    listing.temporary_error.reset();
    auto& error = is_permanent ? listing.permanent_error : listing.temporary_error;
    error = Error{event.code, event.message, /*retry_after_s=*/0, event.cause};
    listing.abandon_list();
    return is_permanent;
  }
  // An election Lease changes at each renewal. That counts as a change only if the Leadership is different afterwards.
  const Leadership before = source.content == Content::election ? leadership(source.name) : Leadership{};
  bool has_changed = false;
  if (event.kind == ViewEvent::Kind::begin) listing.begin_list();
  if (event.object) has_changed = store_object(source, event, listing.target());
  if (event.kind == ViewEvent::Kind::synced && listing.is_listing()) {
    listing.finish_list();
    has_changed = true;
  }
  if (listing.is_listing()) return false;  // the objects of a list become visible only at its end
  listing.temporary_error.reset();
  listing.current_at = now;
  return source.content == Content::election ? leadership(source.name) != before : has_changed;
}

bool Inventory::store_object(const Source& source, const ViewEvent& event, Objects& objects) {
  const kube::NamespacedName name = name_of(*event.object);
  auto facts = event.kind == ViewEvent::Kind::apply ? read(source, event) : std::nullopt;
  if (!facts) return objects.erase(name) > 0;
  const auto previous = objects.find(name);
  const auto* pod = std::get_if<PodFacts>(&*facts);
  const bool is_same_pod = pod != nullptr && previous != objects.end() && *pod == std::get<PodFacts>(*previous->second);
  if (is_same_pod) return false;
  if (!home_.empty() && name.ns == home_) follow_references(source, *facts);
  // Deployments and Events are only listed once an object needs them. If the graph is about all namespaces, one
  // cluster-wide source serves all objects.
  const std::string& scope = home_.empty() ? home_ : name.ns;
  // A Pod that waits may be part of a rollout that is stuck.
  const bool may_wait = pod != nullptr && (pod->gated || pod->may_wait_in_kondctl);
  if (may_wait && pod->is_of_deployment()) listings_.try_emplace(deployment_source(scope));
  // FailedCreate Events say why a started Job has no Pod.
  const auto* workload = std::get_if<WorkloadFacts>(&*facts);
  const bool lacks_pod =
      workload != nullptr && workload->lacks_pod_since && !workload->job.has_suspend_value && !workload->job.is_over();
  if (lacks_pod) listings_.try_emplace(refusal_source(scope));
  // Konductor's Events say why it cannot start a waiting workload or Pod.
  const bool workload_waits = workload != nullptr && workload->job.is_waiting() && !workload->needs.all.empty();
  if ((pod != nullptr && pod->gated) || workload_waits)
    for (const Content content : {Content::refused_starts, Content::failed_requests})
      listings_.try_emplace(refusal_source(scope, content));
  // The kubelet's Events say why a Pod that has a node starts no container.
  const bool is_preparing = pod != nullptr && pod->pending && pod->pending->kind == jobs::PendingCause::Kind::preparing;
  if (is_preparing && source.content == Content::pods)
    listings_.try_emplace(refusal_source(scope, Content::kubelet_errors));
  // The Events of `konductor pods` show whether a Job's Pods have waited until its activeDeadlineSeconds passed.
  if (workload != nullptr && workload->has_exceeded_deadline() && listings_.contains(pod_source(scope)))
    listings_.try_emplace(refusal_source(scope, Content::gate_events));
  objects.insert_or_assign(previous, name, std::make_shared<const Facts>(std::move(*facts)));
  return true;
}

std::optional<Inventory::Facts> Inventory::read(const Source& source, const ViewEvent& event) {
  switch (source.content) {
    case Content::election: return parse_election(*event.object);
    case Content::primitives: return read_primitive(event.object, *source.kind);
    case Content::claims: return read_claim(*event.object, *source.kind, catalogue_);
    case Content::workloads: return read_workload(*event.object, *source.type, catalogue_);
    case Content::deployments: return read_deployment(*event.object);
    case Content::cronjobs: return read_cronjob(*event.object);
    case Content::refusals:
    case Content::failed_requests:
    case Content::kubelet_errors:
    case Content::gate_events:
    case Content::refused_starts: return read_refusal(*event.object);
    default: return pods_.read(*event.object);
  }
}

void Inventory::follow_references(const Source& source, const Facts& facts) {
  if (const auto* claim = std::get_if<ClaimRecord>(&facts))
    read_namespace(source.kind, claim->view.claim.spec.primitive.ns);
  if (const auto* workload = std::get_if<WorkloadFacts>(&facts); workload != nullptr && !workload->job.is_over())
    for (const jobs::Requirement& need : workload->needs.all) read_namespace(need.kind, need.ns);
  if (const auto* pod = std::get_if<PodFacts>(&facts)) {
    for (const RunningClient& client : pod->clients) read_namespace(client.kind, client.primitive.ns);
    if (pod->gated)
      for (const jobs::Requirement& need : pod->gated->needs.all) read_namespace(need.kind, need.ns);
  }
  if (const auto* primitive = std::get_if<PrimitiveFacts>(&facts)) {
    if (core::may_be_held_elsewhere(primitive->primitive)) read_all_namespaces();
    for (const core::DependencyStatus& dependency : primitive->dependencies)
      read_namespace(kind_named(catalogue_.kinds, type_name_of(dependency.type, dependency.group, catalogue_)),
                     dependency.ns);
  }
}

/// Adds the sources of a kind in another namespace. It tries both a cluster-wide list and a list of that namespace,
/// because the user may have permission for only one of them.
void Inventory::read_namespace(const core::KindDeclaration* kind, const std::string& ns) {
  if (kind == nullptr || ns == home_ || kube::find_dns_label_problem(ns)) return;
  read_all_namespaces();
  if (listings_.size() >= max_sources) return;
  for (const Source& source : sources_of(*kind, ns)) listings_.try_emplace(source);
}

void Inventory::read_all_namespaces() {
  if (listings_.contains(sources_of(catalogue_.kinds.front(), {}).front())) return;
  for (const auto& kind : catalogue_.kinds)
    for (const Source& source : sources_of(kind, {})) listings_.try_emplace(source);
}

/// Adds the Pods and workloads of other namespaces that hold a primitive which concerns `home_`. Such a holder may be
/// why the queue does not move. Only views that read whole Pods evaluate holders, so the others skip this.
void Inventory::read_pods_of_holders() {
  if (home_.empty() || !listings_.contains(pod_source(home_))) return;
  using Primitive = std::pair<const core::KindDeclaration*, kube::NamespacedName>;
  std::set<Primitive> requested;  // by claims in `home_`
  each<ClaimRecord>(Content::claims, [&](const Source& source, const auto& name, const ClaimRecord& record) {
    if (name.ns == home_) requested.emplace(source.kind, record.view.claim.spec.primitive);
  });
  std::set<std::string> neighbours;
  std::set<Source> wanted;
  each<ClaimRecord>(Content::claims, [&](const Source& source, const auto& name, const ClaimRecord& record) {
    const core::Claim& claim = record.view.claim;
    const bool is_work = record.workload || !claim.spec.pod_name.empty();
    if (name.ns == home_ || !is_work || !core::holds(claim.status.phase)) return;
    const bool concerns_home =
        claim.spec.primitive.ns == home_ || requested.contains({source.kind, claim.spec.primitive});
    if (!concerns_home) return;
    if (neighbours.size() == max_neighbours && !neighbours.contains(name.ns)) return;
    neighbours.insert(name.ns);
    wanted.insert(pod_source(name.ns));
    for (const auto& type : catalogue_.types)
      if (type.is_batch_job() || (record.workload && type.singular == record.workload->ref.type))
        wanted.insert(workload_source(type, name.ns));
  });
  for (const Source& source : wanted) listings_.try_emplace(source);
}

bool Inventory::is_complete() const {
  return std::ranges::all_of(
      listings_, [](const auto& entry) { return entry.second.is_synced() || entry.second.permanent_error; });
}

/// Leaves out optional sources. The API server also answers "forbidden" for a type that is not installed, and most
/// workload types are not installed.
std::vector<std::string> Inventory::gaps() const {
  std::vector<std::string> gaps;
  std::set<std::string> forbidden;
  const bool sees_no_kind = std::ranges::none_of(
      listings_, [](const auto& entry) { return entry.first.kind != nullptr && !entry.second.permanent_error; });
  for (const auto& [source, listing] : listings_) {
    const std::optional<Error>& error = listing.permanent_error;
    const bool is_optional = source.content == Content::election || source.has_events() ||
                             (source.type != nullptr && !source.type->is_batch_job());
    if (!error || error->code == Errc::not_installed || is_optional || source.ns != home_) continue;
    if (error->code != Errc::forbidden)
      gaps.push_back(kube::one_line(error->detail));
    else
      forbidden.insert(sees_no_kind && source.kind != nullptr ? "Konductor's kinds" : source.resource.plural);
  }
  if (forbidden.empty()) return gaps;
  gaps.push_back(fmt::format("you may not list {} in {}", join_with_and({forbidden.begin(), forbidden.end()}),
                             home_.empty() ? "all namespaces" : "namespace " + home_));
  return gaps;
}

std::optional<Error> Inventory::find_read_error() const {
  std::optional<Error> first;
  for (const auto& [source, listing] : listings_) {
    if (source.kind == nullptr) continue;
    if (!listing.permanent_error) return std::nullopt;
    if (!first) first = listing.permanent_error;
  }
  if (!first || first->code != Errc::forbidden) return first;
  // If possible, add the command that grants the permission. gaps() puts its sentence about forbidden lists last.
  const auto missing = kube::missing_permission(first->cause);
  const std::string command = missing ? binding_command(*missing, "--clusterrole", "view") : std::string{};
  const std::vector<std::string> sentences = gaps();  // empty if only lists outside of the home namespace are forbidden
  if (command.empty() || sentences.empty()) return first;
  return Error{Errc::forbidden, fmt::format("forbidden: {}; to allow this: {}", sentences.back(), command)};
}

const Inventory::Listing* Inventory::listing_of(Content content, const kube::Resource& resource,
                                                const std::string& ns) const {
  // Sources are sorted by content, resource and namespace, so the candidates are adjacent. A cluster-wide listing is
  // preferred. each() relies on that to visit an object only once if two listings have it.
  const Listing* found = nullptr;
  for (auto entry = listings_.lower_bound({content, resource, {}});
       entry != listings_.end() && entry->first.content == content && entry->first.resource == resource; ++entry) {
    const auto& [source, listing] = *entry;
    const bool has_no_objects = listing.permanent_error && listing.permanent_error->code == Errc::not_installed;
    if (!listing.is_synced() && !has_no_objects) continue;
    if (source.ns.empty()) return &listing;
    if (source.ns == ns) found = &listing;
  }
  return found;
}

Leadership Inventory::leadership(const std::string& lease) const {
  for (const auto& [source, listing] : listings_) {
    if (source.content != Content::election || source.name != lease) continue;
    const kube::NamespacedName name{source.ns, source.name};
    if (listing.permanent_error) return evaluate_leadership(name, std::unexpected(*listing.permanent_error), {});
    if (!listing.is_synced()) return {};
    if (listing.objects().empty()) return evaluate_leadership(name, std::unexpected(Error{Errc::not_found, {}}), {});
    return evaluate_leadership(name, std::get<Election>(*listing.objects().begin()->second), listing.current_at);
  }
  return {};
}

}  // namespace konductor::kondctl
