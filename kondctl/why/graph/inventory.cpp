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
#include <utility>

namespace konductor::kondctl {
namespace {

using Of = Source::Content;
using kube::ViewEvent;

constexpr std::size_t most_sources = 200;    // each is a connection; namespaces beyond that count as hidden
constexpr std::size_t most_neighbours = 10;  // other namespaces whose Pods are read

}  // namespace

Inventory::Inventory(const Catalogue& catalogue, std::string home, const std::vector<Source>& sources)
    : catalogue_(catalogue), home_(std::move(home)), pods_(catalogue) {
  for (const Source& source : sources) listings_.try_emplace(source);
}

bool Inventory::apply(const Source& source, const ViewEvent& event, kube::WallTime now) {
  const bool has_changed = store(source, event, now);
  if (!event.object && is_complete()) look_at_neighbours();
  return has_changed;
}

bool Inventory::store(const Source& source, const ViewEvent& event, kube::WallTime now) {
  Listing& listing = listings_.at(source);
  if (event.kind == ViewEvent::Kind::failed) {
    const bool is_final = is_permanent_failure(event.code, listing.is_synced());
    listing.trouble.reset();
    (is_final ? listing.refusal : listing.trouble) = Error{event.code, event.message};
    listing.abandon_list();
    return is_final;
  }
  const Leadership before = source.content == Of::election ? leadership(source.name) : Leadership{};
  bool has_changed = false;
  if (event.kind == ViewEvent::Kind::begin) listing.begin_list();
  if (event.object) has_changed = put(source, event, listing.target());
  if (event.kind == ViewEvent::Kind::synced && listing.is_listing()) {
    listing.finish_list();
    has_changed = true;
  }
  if (listing.is_listing()) return false;
  listing.trouble.reset();
  listing.seen = now;
  return source.content == Of::election ? leadership(source.name) != before : has_changed;
}

bool Inventory::put(const Source& source, const ViewEvent& event, Objects& objects) {
  const kube::NamespacedName name = name_of(*event.object);
  auto facts = event.kind == ViewEvent::Kind::apply ? read(source, event) : std::nullopt;
  if (!facts) return objects.erase(name) > 0;
  const auto known = objects.find(name);
  const auto* pod = std::get_if<PodFacts>(&*facts);
  if (pod != nullptr && known != objects.end() && *pod == std::get<PodFacts>(*known->second)) return false;
  if (!home_.empty() && name.ns == home_) follow_references(source, *facts);
  const std::string& scope = home_.empty() ? home_ : name.ns;
  if (pod != nullptr && pod->gated && pod->is_of_deployment()) listings_.try_emplace(deployment_source(scope));
  const auto* workload = std::get_if<WorkloadFacts>(&*facts);
  if (workload != nullptr && workload->lacks_pod_since && !workload->job.is_held && !workload->job.is_over())
    listings_.try_emplace(refusal_source(scope));
  if ((pod != nullptr && pod->gated) ||
      (workload != nullptr && workload->job.is_waiting() && !workload->needs.all.empty()))
    for (const Of of : {Of::refused_starts, Of::failed_requests}) listings_.try_emplace(refusal_source(scope, of));
  objects.insert_or_assign(known, name, std::make_shared<const Facts>(std::move(*facts)));
  return true;
}

std::optional<Inventory::Facts> Inventory::read(const Source& source, const ViewEvent& event) {
  switch (source.content) {
    case Of::election: return parse_election(*event.object);
    case Of::primitives: return read_primitive(event.object, *source.kind);
    case Of::claims: return read_claim(*event.object, *source.kind, catalogue_);
    case Of::workloads: return read_workload(*event.object, *source.type, catalogue_);
    case Of::deployments: return read_deployment(*event.object);
    case Of::refusals:
    case Of::failed_requests:
    case Of::refused_starts: return read_refusal(*event.object);
    default: return pods_.read(*event.object);
  }
}

void Inventory::follow_references(const Source& source, const Facts& facts) {
  if (const auto* claim = std::get_if<ClaimRecord>(&facts)) look_into(source.kind, claim->view.claim.spec.primitive.ns);
  if (const auto* workload = std::get_if<WorkloadFacts>(&facts); workload != nullptr && !workload->job.is_over())
    for (const jobs::Requirement& need : workload->needs.all) look_into(need.kind, need.ns);
  if (const auto* pod = std::get_if<PodFacts>(&facts)) {
    for (const RunningClient& client : pod->clients) look_into(client.kind, client.primitive.ns);
    if (pod->gated)
      for (const jobs::Requirement& need : pod->gated->needs.all) look_into(need.kind, need.ns);
  }
  if (const auto* primitive = std::get_if<PrimitiveFacts>(&facts)) {
    if (core::may_be_held_elsewhere(primitive->primitive)) look_everywhere();
    for (const core::DependencyStatus& one : primitive->dependencies)
      look_into(kind_named(catalogue_.kinds, type_word(one.type, one.group, catalogue_)), one.ns);
  }
}

/// Few viewers may read all namespaces. Others may still have rights in this one.
void Inventory::look_into(const core::KindDeclaration* kind, const std::string& ns) {
  if (kind == nullptr || ns == home_ || !kube::why_not_dns_label(ns).empty()) return;
  look_everywhere();
  if (listings_.size() >= most_sources) return;
  for (const Source& source : sources_of(*kind, ns)) listings_.try_emplace(source);
}

void Inventory::look_everywhere() {
  if (listings_.contains(sources_of(catalogue_.kinds.front(), {}).front())) return;
  for (const auto& kind : catalogue_.kinds)
    for (const Source& source : sources_of(kind, {})) listings_.try_emplace(source);
}

/// A holder of another namespace may be the reason why a shared queue stands still. Only views that read whole Pods
/// judge that.
void Inventory::look_at_neighbours() {
  if (home_.empty() || !listings_.contains(pod_source(home_))) return;
  using Primitive = std::pair<const core::KindDeclaration*, kube::NamespacedName>;
  std::set<Primitive> asked;
  each<ClaimRecord>(Of::claims, [&](const Source& source, const auto& name, const ClaimRecord& known) {
    if (name.ns == home_) asked.emplace(source.kind, known.view.claim.spec.primitive);
  });
  std::set<std::string> neighbours;
  std::set<Source> wanted;
  each<ClaimRecord>(Of::claims, [&](const Source& source, const auto& name, const ClaimRecord& known) {
    const core::Claim& claim = known.view.claim;
    const bool is_work = known.workload || !claim.spec.pod_name.empty();
    if (name.ns == home_ || !is_work || !core::holds(claim.status.phase)) return;
    if (claim.spec.primitive.ns != home_ && !asked.contains({source.kind, claim.spec.primitive})) return;
    if (neighbours.size() == most_neighbours && !neighbours.contains(name.ns)) return;
    neighbours.insert(name.ns);
    wanted.insert(pod_source(name.ns));
    for (const auto& type : catalogue_.types)
      if (type.is_batch_job() || (known.workload && type.singular == known.workload->ref.type))
        wanted.insert(workload_source(type, name.ns));
  });
  for (const Source& source : wanted) listings_.try_emplace(source);
}

bool Inventory::is_complete() const {
  return std::ranges::all_of(listings_, [](const auto& one) { return one.second.is_synced() || one.second.refusal; });
}

/// RBAC also refuses types that are not installed, and most clusters lack most types of workloads. So this leaves them
/// out.
std::vector<std::string> Inventory::gaps() const {
  std::vector<std::string> gaps;
  std::set<std::string> forbidden;
  const bool sees_no_kind =
      std::ranges::none_of(listings_, [](const auto& one) { return one.first.kind != nullptr && !one.second.refusal; });
  for (const auto& [source, listing] : listings_) {
    const bool is_optional = source.content == Of::election || source.content == Of::refusals ||
                             source.content == Of::refused_starts || source.content == Of::failed_requests ||
                             (source.type != nullptr && !source.type->is_batch_job());
    if (!listing.refusal || listing.refusal->code == Errc::not_installed || is_optional || source.ns != home_) continue;
    if (listing.refusal->code != Errc::forbidden) {
      gaps.push_back(kube::one_line(listing.refusal->detail));
    } else {
      forbidden.insert(sees_no_kind && source.kind != nullptr ? "Konductor's kinds" : source.resource.plural);
    }
  }
  if (forbidden.empty()) return gaps;
  gaps.push_back(fmt::format("you may not list {} in {}", in_prose({forbidden.begin(), forbidden.end()}),
                             home_.empty() ? "all namespaces" : "namespace " + home_));
  return gaps;
}

std::optional<Error> Inventory::why_blind() const {
  std::optional<Error> first;
  for (const auto& [source, listing] : listings_) {
    if (source.kind == nullptr) continue;
    if (!listing.refusal) return std::nullopt;
    if (!first) first = listing.refusal;
  }
  const auto right = first && first->code == Errc::forbidden ? kube::missing_permission(first->cause) : std::nullopt;
  const std::string command = right ? binding_command(*right, "--clusterrole", "view") : std::string{};
  if (command.empty()) return first;
  return Error{Errc::forbidden, fmt::format("forbidden: {}; to allow this: {}", gaps().back(), command)};
}

const Inventory::Listing* Inventory::listing_of(Of of, const kube::Resource& resource, const std::string& ns) const {
  const Listing* found = nullptr;
  for (auto one = listings_.lower_bound({of, resource, {}});
       one != listings_.end() && one->first.content == of && one->first.resource == resource; ++one) {
    const auto& [source, listing] = *one;
    const bool has_no_objects = listing.refusal && listing.refusal->code == Errc::not_installed;
    if (!listing.is_synced() && !has_no_objects) continue;
    if (source.ns.empty()) return &listing;
    if (source.ns == ns) found = &listing;
  }
  return found;
}

Leadership Inventory::leadership(const std::string& lease) const {
  for (const auto& [source, listing] : listings_) {
    if (source.content != Of::election || source.name != lease) continue;
    const kube::NamespacedName name{source.ns, source.name};
    if (listing.refusal) return evaluate_leadership(name, *listing.refusal, {});
    if (!listing.is_synced()) return {};
    if (listing.objects().empty()) return evaluate_leadership(name, Error{Errc::not_found, {}}, {});
    return evaluate_leadership(name, std::get<Election>(*listing.objects().begin()->second), listing.seen);
  }
  return {};
}

}  // namespace konductor::kondctl
