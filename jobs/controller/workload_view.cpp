#include "jobs/controller/workload_view.hpp"

#include "core/model/acquisition_order.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/on_close.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <limits>
#include <tuple>

// The view has three jobs:
// 1. It caches what the watches and the responses show.
// 2. It finds the workloads that an event concerns. waits_ leads from a primitive to the workloads that wait for it,
//    and work_order_ knows which waiting workloads a newer workload has overtaken. A running Job that is stopped at a
//    closing counts as waiting for that primitive.
// 3. It finds dependency cycles. A "dependent" is a Job or Pod whose own primitive waits for other workloads.
namespace konductor::jobs {
namespace {

using core::Mode;
using kube::ViewEvent;
using nlohmann::json;
using Keys = std::vector<std::string>;

bool reads_status(const Requirement& requirement) {
  return !is_decided_on_claim(requirement) || requirement.kind->closes;
}

/// A Pod (is_irrevocable) also watches a primitive that grants, to see changes of its spec.
bool watches_primitive(const Requirement& requirement) {
  return reads_status(requirement) || (requirement.is_irrevocable && requirement.kind->mode == Mode::granted);
}

/// Returns whether a change of a primitive or of a namespace can matter to the workload.
bool follows_primitives(const KnownWorkload& known) {
  return known.workload && (known.workload->suspended || known.workload->runs_until_closing());
}

/// A running Job follows only the primitives that can stop it.
std::vector<Requirement> followed_requirements(const Workload& workload, Kinds kinds) {
  if (workload.suspended) return requirements_of(workload, kinds).all;
  auto all = requirements_of(without_stop(workload), kinds).all;
  std::erase_if(all, [](const Requirement& requirement) { return !requirement.kind->closes; });
  return all;
}

std::size_t hash_of(const kube::NamespacedName& name) {
  return std::hash<std::string>{}(to_string(name));
}

std::size_t hash_of(const PrimitiveKey& primitive) {
  return hash_of(primitive.second) + primitive.first;
}

}  // namespace

bool WorkloadView::ServingOrder::operator()(const ManagedClaim* lhs, const ManagedClaim* rhs) const {
  const auto queue = [](const ManagedClaim* managed) { return std::tie(managed->kind, managed->claim.spec.primitive); };
  if (queue(lhs) != queue(rhs)) return queue(lhs) < queue(rhs);
  if (served_before(lhs->claim, rhs->claim)) return true;
  return !served_before(rhs->claim, lhs->claim) && lhs->workload_uid < rhs->workload_uid;
}

/// pending_ points into KnownWorkload::claims, so each change of them goes through this function.
template <class Change>
void WorkloadView::change_claims(KnownWorkload& known, const Change& change) {
  for (const ManagedClaim& managed : known.claims)
    if (managed.claim.status.phase == core::Phase::pending) pending_.erase(&managed);
  change(known.claims);
  for (const ManagedClaim& managed : known.claims)
    if (managed.claim.status.phase == core::Phase::pending) pending_.insert(&managed);
}

WorkloadView::WorkloadView(std::vector<core::KindDeclaration> kinds, std::span<const WorkloadType> types)
    : kinds_(std::move(kinds)),
      types_(types),
      workload_lists_(types.size()),
      claim_lists_(kinds_.size()),
      primitive_lists_(kinds_.size()) {}

Keys WorkloadView::on_workload(const ViewEvent& event, std::size_t type) {
  const auto& workload_type = types_[type];
  auto& tracker = workload_lists_[type];
  if (event.kind == ViewEvent::Kind::failed) {
    // A failed watch does not prove that the workloads are gone: their type can come back, and they would then run
    // without claims. But workloads of other types need not wait for this list.
    if (!workload_type.is_native()) tracker.skip_initial_list();
    return {};
  }
  if (tracker.on_event(event)) return drop_unlisted_workloads(workload_type, tracker);
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  auto workload = parse_workload(*event.object, workload_type);
  if (!workload) return {};
  const std::string key = workload->key();
  const bool is_known = workloads_.contains(key);
  if (event.kind == ViewEvent::Kind::remove) {
    work_order_.remove(key);
    if (!is_known) return {};
    mark_deleted(key);
    drop_unread_labels(*workload);
    workloads_.at(key).deleted = std::move(*workload);
    return {key};
  }
  // The watch shows all workloads. A finished workload matters to WorkOrder only if this controller started it.
  const bool is_relevant = !workload->is_over() || workload->has_annotation(started_annotation);
  const auto requirements = is_relevant ? jobs::requirements_of(*workload, kinds_) : Requirements{};
  Keys changed = work_order_.put(*workload, requirements.all, {tracker.number(), event.is_added});
  // Track only workloads that ask for something. A finished workload with claims is found through those claims.
  // A running Pod has no requirements any more. It is still tracked if Konductor has opened its scheduling gates, or if
  // somebody else has removed a gate that an administrator's rule gave it, so that it can get Warnings.
  const bool was_gated =
      workload_type.is_pod() && (workload->has_annotation(opened_annotation) || has_skipped_rule(*workload));
  const bool asks = !workload->is_over() && (!requirements.all.empty() || requirements.event || was_gated);
  const bool may_need_write =
      workload->must_suspend_again() || workload->runs_until_closing() || workload->has_stop_of_closing();
  if (!is_known && !may_need_write && !asks) return changed;
  store(std::move(*workload), tracker.number());
  changed.push_back(key);
  return changed;
}

Keys WorkloadView::on_claim(std::size_t kind, const ViewEvent& event) {
  auto& tracker = claim_lists_[kind];
  const bool is_initial = !tracker.synced();
  if (tracker.on_event(event)) {
    Keys changed;
    for (auto& [key, known] : workloads_) {
      const auto is_gone = [&](const ManagedClaim& claim) {
        return claim.kind == &kinds_[kind] && tracker.proves_deleted(claim.list, claim.claim.metadata.rv);
      };
      if (std::ranges::none_of(known.claims, is_gone)) continue;
      change_claims(known, [&is_gone](auto& claims) { std::erase_if(claims, is_gone); });
      changed.push_back(key);
    }
    // Workloads take no step until the kinds that they require are listed, so the first list wakes all that wait.
    return is_initial ? waiting_workloads() : changed;
  }
  if (event.kind == ViewEvent::Kind::failed && is_initial) return waiting_workloads();  // so that they report the error
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  auto claim = parse_managed_claim(*event.object, kinds_[kind], types_);
  if (!claim) return {};
  const std::string key = claim->workload_key();
  if (event.kind == ViewEvent::Kind::remove) {
    // The watch selects by a label. A claim that has only lost its label can return.
    drop_claim_up_to(key, claim->claim.metadata.uid, claim->claim.metadata.rv);
  } else {
    claim->list = tracker.number();
    store(std::move(*claim));
  }
  return {key};
}

Keys WorkloadView::on_primitive(std::size_t kind, const ViewEvent& event) {
  auto& tracker = primitive_lists_[kind];
  const bool is_initial = !tracker.synced();
  if (tracker.on_event(event)) {
    const auto is_gone = [&](const auto& entry) {
      const std::size_t its_kind = entry.first.first;
      return its_kind == kind && entry.second.list < tracker.number();
    };
    const std::size_t erased = std::erase_if(primitives_, is_gone);
    return erased > 0 || is_initial ? waiting_workloads() : Keys{};
  }
  if (event.kind == ViewEvent::Kind::failed && is_initial) return waiting_workloads();
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  const auto meta = kube::parse_meta(*event.object);
  if (!meta) return {};
  const PrimitiveKey key{kind, meta->key()};
  if (event.kind == ViewEvent::Kind::remove) {
    const bool was_known = primitives_.erase(key) > 0;
    return was_known ? waiting_for(key) : Keys{};
  }
  WatchedPrimitive& watched = primitives_[key];
  const auto before = std::exchange(watched, parse_watched_primitive(*event.object, kinds_[kind]));
  watched.list = tracker.number();
  return before.state != watched.state ? waiting_for(key) : Keys{};
}

Keys WorkloadView::on_namespace(const ViewEvent& event) {
  const auto changed = namespaces_.on_event(event);
  if (namespaces_.refusal()) return waiting_workloads();  // so that they report the error
  Keys waiting;
  for (const std::string& ns : changed)
    for (const auto& [key, known] : of_namespace(workloads_, ns))
      if (follows_primitives(known)) waiting.push_back(key);
  return waiting;
}

Keys WorkloadView::drop_unlisted_workloads(const WorkloadType& type, const ListTracker& tracker) {
  work_order_.remove_unlisted(type, tracker.number());
  Keys gone;
  for (const auto& [key, known] : workloads_)
    if (known.workload && known.workload->type == &type && tracker.proves_deleted(known.list, known.workload->rv))
      gone.push_back(key);
  for (const auto& key : gone) mark_deleted(key);
  return gone;
}

void WorkloadView::store(Workload workload, std::uint64_t list) {
  auto& entry = *workloads_.try_emplace(workload.key()).first;
  auto& known = entry.second;
  if (known.may_return) {  // the API server serves the workload's type again
    known.may_return = false;
    known.is_gone = false;
  }
  known.list = std::max(known.list, list);
  const bool is_old = known.workload && known.workload->rv > workload.rv;
  if (is_old || known.is_gone) return;
  if (known.first_rv == 0) known.first_rv = workload.rv;
  if (workload.type->is_pod()) {
    if (workload.suspended) known.gates.was_gated = true;
    if (!workload.suspended && workload.has_annotation(opened_annotation)) known.gates.was_opened = true;
  }
  drop_unread_labels(workload);
  known.workload = std::move(workload);
  index(entry, /*is_waiting=*/follows_primitives(known) && !known.workload->is_over());
}

/// Updates waits_ and the indexes of dependencies. Call it before the entry loses its `workload`.
void WorkloadView::index(std::pair<const std::string, KnownWorkload>& entry, bool is_waiting) {
  auto& [key, known] = entry;
  if (!known.workload) return;
  for (const std::size_t hash : std::exchange(known.primitives, {})) waits_.erase({hash, key});
  const auto requirements = is_waiting ? followed_requirements(*known.workload, kinds_) : std::vector<Requirement>{};
  const Requirement* own = nullptr;
  for (const auto& requirement : requirements) {
    if (!watches_primitive(requirement)) continue;
    const std::size_t hash = hash_of(primitive_key(*known.workload, requirement));
    known.primitives.push_back(hash);
    waits_.emplace(hash, key);
    if (requirement.is_own() && known.workload->type->is_native()) own = &requirement;
  }
  index_dependencies(key, known, own);
}

/// Indexes which workloads the `own` primitive waits for. Calls the plugin only if the primitive's list has changed.
void WorkloadView::index_dependencies(const std::string& key, KnownWorkload& known, const Requirement* own) {
  const kube::NamespacedName& name = known.workload->name;
  const std::string list = own == nullptr ? "" : fingerprint(own->items_text());
  if (key_of_dependent(name) == key) {
    if (list == known.own_list) return;
    dependents_.erase(name);
  }
  cycle_completers_.erase(key);
  for (const std::string& other : std::exchange(known.awaited_workloads, {})) {
    const auto count = awaited_.find(hash_of(kube::NamespacedName{name.ns, other}));
    --count->second;
    if (count->second == 0) awaited_.erase(count);
  }
  if (own == nullptr) return;
  known.awaited_workloads = workloads_awaited_by(*own, *known.workload);
  if (known.awaited_workloads.empty()) return;
  known.own_list = list;
  known.own_primitive = primitive_key(*known.workload, *own);
  dependents_[name] = key;
  for (const std::string& other : known.awaited_workloads) ++awaited_[hash_of(kube::NamespacedName{name.ns, other})];
  // Search for a cycle only if another workload waits for this one. An open primitive may close again, so it counts.
  if (awaited_.contains(hash_of(name)) && !cycle_from(name, /*skips_open=*/false).empty())
    cycle_completers_.insert(key);
}

void WorkloadView::forget(const std::string& key) {
  const auto known = workloads_.find(key);
  if (known == workloads_.end()) return;
  index(*known, /*is_waiting=*/false);
  change_claims(known->second, [](auto& claims) { claims.clear(); });
  workloads_.erase(known);
}

void WorkloadView::store(ManagedClaim claim) {
  auto& workload = workloads_[claim.workload_key()];
  const auto lost = workload.dropped_claims.find(claim.claim.metadata.uid);
  if (lost != workload.dropped_claims.end() && claim.claim.metadata.rv <= lost->second) return;
  if (const auto& status = claim.claim.status; status.phase == core::Phase::denied) {
    workload.identity_refusals.erase(primitive_of(claim));
    if (status.reason == core::identity_unexpected) workload.identity_refusals.insert(primitive_of(claim));
  }
  change_claims(workload, [&claim](Claims& claims) {
    const auto known = std::ranges::find_if(claims, [&](const auto& other) {
      return other.kind == claim.kind && other.claim.metadata.name == claim.claim.metadata.name;
    });
    if (known == claims.end()) {
      claims.push_back(std::move(claim));
      std::ranges::sort(claims, {}, [](const auto& other) {
        return std::tie(other.kind->names.singular, other.claim.spec.primitive.ns, other.claim.spec.primitive.name);
      });
      return;
    }
    // Keep the newer state, and the higher list number. A claim from a response has no list number.
    const std::uint64_t list = std::max(known->list, claim.list);
    if (known->claim.metadata.rv <= claim.claim.metadata.rv) *known = std::move(claim);
    known->list = list;
  });
}

PrimitiveKey WorkloadView::primitive_key(const Workload& workload, const Requirement& requirement) const {
  return {index_of(*requirement.kind), {requirement.namespace_for(workload), requirement.primitive}};
}

Keys WorkloadView::waiting_for(const PrimitiveKey& watched) const {
  const std::size_t hash = hash_of(watched);
  Keys keys;
  for (auto at = waits_.lower_bound({hash, {}}); at != waits_.end() && at->first == hash; ++at)
    keys.emplace_back(at->second);
  return keys;
}

std::string WorkloadView::key_of_dependent(const kube::NamespacedName& name) const {
  const auto found = dependents_.find(name);
  return found == dependents_.end() ? "" : found->second;
}

std::vector<std::string> WorkloadView::cycle_of(const Workload& workload) const {
  // The search is skipped if no workload has completed a cycle in this namespace, which is the usual case.
  if (key_of_dependent(workload.name) != workload.key() || of_namespace(cycle_completers_, workload.name.ns).empty())
    return {};
  return cycle_from(workload.name, /*skips_open=*/true);
}

std::vector<std::string> WorkloadView::cycle_from(const kube::NamespacedName& workload, bool skips_open) const {
  return cycle_through(workload.name, [&](const std::string& name) -> const Keys* {
    const auto* known = find(key_of_dependent({workload.ns, name}));
    if (known == nullptr) return nullptr;
    const auto own = primitives_.find(known->own_primitive);
    const bool is_open = own != primitives_.end() && own->second.state.is_open;
    return skips_open && is_open ? nullptr : &known->awaited_workloads;
  });
}

std::uint64_t WorkloadView::list_number(const WorkloadType& type) const {
  return workload_lists_[static_cast<std::size_t>(&type - types_.data())].number();
}

void WorkloadView::put_workload(const json& object, const WorkloadType& type, std::uint64_t list_at_request) {
  auto workload = parse_workload(object, type);
  if (!workload) return;
  const auto* known = find(workload->key());
  const bool is_first_sight = known == nullptr || !known->workload;
  // The workload may have been deleted between this response and the newer list. No watch would ever report that.
  if (is_first_sight && list_at_request != list_number(type)) return;
  store(std::move(*workload), list_at_request);
}

bool WorkloadView::put_claim(std::size_t kind, const json& object) {
  auto claim = parse_managed_claim(object, kinds_[kind], types_);
  if (!claim) return false;
  // A claim that is no newer than the last list is either in the view already, or deleted.
  if (!claim_lists_[kind].covers(claim->claim.metadata.rv)) store(std::move(*claim));
  return true;
}

void WorkloadView::mark_deleted(const std::string& key) {
  const auto found = workloads_.find(key);
  if (found == workloads_.end()) return;
  index(*found, /*is_waiting=*/false);
  KnownWorkload& known = found->second;
  if (known.workload && known.workload->finished) known.deleted = std::move(known.workload);
  known.workload.reset();
  known.is_gone = true;
  known.may_return = false;
}

void WorkloadView::mark_type_missing(const std::string& key) {
  const auto known = workloads_.find(key);
  // A watch event may have arrived since the request.
  if (known == workloads_.end() || known->second.workload || known->second.is_gone) return;
  known->second.is_gone = true;
  known->second.may_return = true;
}

void WorkloadView::mark_claim_deleted(const std::string& key, const std::string& claim_uid) {
  drop_claim_up_to(key, claim_uid, std::numeric_limits<std::uint64_t>::max());
}

void WorkloadView::drop_claim_up_to(const std::string& key, const std::string& claim_uid, std::uint64_t rv) {
  const auto known = workloads_.find(key);
  if (known == workloads_.end()) return;
  auto& ignored_up_to = known->second.dropped_claims[claim_uid];
  ignored_up_to = std::max(ignored_up_to, rv);
  change_claims(known->second, [&claim_uid](auto& claims) {
    std::erase_if(claims, [&](const auto& other) { return other.claim.metadata.uid == claim_uid; });
  });
}

const KnownWorkload* WorkloadView::find(const std::string& key) const {
  const auto known = workloads_.find(key);
  return known == workloads_.end() ? nullptr : &known->second;
}

Requirements WorkloadView::requirements_of(const Workload& workload) const {
  auto requirements = jobs::requirements_of(workload, kinds_);
  if (const auto* known = find(workload.key()))
    drop_unexpected_identities(requirements, known->claims, known->identity_refusals);
  core::order_consumed_grants(requirements.all, [](const auto& requirement) {
    return std::pair(requirement.kind, requirement.fields.contains(requirement.kind->identity_field));
  });
  for (auto& requirement : requirements.all) {
    work_order_.describe(workload, requirement);
    if (!watches_primitive(requirement)) continue;
    const auto watched = primitives_.find(primitive_key(workload, requirement));
    if (watched == primitives_.end()) continue;
    const auto& state = watched->second.state;
    // A primitive that does not allow the workload's namespace must look as if it did not exist.
    if (!requirement.ns.empty() && !state.allowed.includes(namespaces_.labels_of(workload.name.ns))) continue;
    // The primitive grants only for a TTL, and nobody would renew the claim of a Pod. So the Pod asks for nothing.
    if (requirement.is_held() && state.needs_renewals)
      return {{}, needs_renewal_event(requirement), requirements.options};
    requirement.watched = &watched->second;
    requirement.primitive_uid = state.uid;
    const bool has_opened = requirement.round > 0 ? state.served_round >= requirement.round : state.is_open;
    requirement.is_open = requirement.is_current() && has_opened;
  }
  return requirements;
}

std::optional<std::string> WorkloadView::unannounced_rival(const Workload& workload,
                                                           const Requirements& requirements) const {
  constexpr std::size_t max_rivals = 16;  // bounds the cost if many newer workloads wait for a later opening
  for (const Requirement& requirement : requirements.all) {
    for (const std::string& key : work_order_.newer_than(workload, requirement, max_rivals)) {
      const auto* rival = find(key);
      if (rival == nullptr || !rival->workload || !rival->workload->is_waiting()) continue;
      if (waits_outside(rival->claims, requirements_of(*rival->workload))) continue;
      if (std::ranges::contains(rival->claims, to_string(requirement), primitive_of)) break;
      return key;
    }
  }
  return std::nullopt;
}

std::size_t WorkloadView::claims_ahead(const ManagedClaim& claim, std::size_t limit) const {
  std::size_t before = 0;
  for (auto at = pending_.lower_bound(&claim); at != pending_.begin() && before < limit; ++before) {
    --at;
    const ManagedClaim& other = **at;
    if (other.kind != claim.kind || other.claim.spec.primitive != claim.claim.spec.primitive) break;
  }
  return before;
}

bool WorkloadView::workloads_synced() const {
  return std::ranges::all_of(workload_lists_, &ListTracker::synced);
}

bool WorkloadView::synced() const {
  if (!workloads_synced()) return false;
  for (std::size_t kind = 0; kind < kinds_.size(); ++kind)
    if (unsynced(kind) != nullptr) return false;
  return true;
}

/// Returns the tracker of a list of this kind that has not completed yet, or null.
const ListTracker* WorkloadView::unsynced(std::size_t kind) const {
  const auto mode = kinds_[kind].mode;
  if (mode != Mode::observed && !claim_lists_[kind].synced()) return &claim_lists_[kind];
  if (is_watched(kinds_[kind], types_.front()) && !primitive_lists_[kind].synced()) return &primitive_lists_[kind];
  return nullptr;
}

WorkloadView::Unsynced WorkloadView::unsynced(const Workload& workload,
                                              const std::vector<Requirement>& requirements) const {
  for (const auto& requirement : requirements) {
    if (const auto* tracker = unsynced(index_of(*requirement.kind))) return {requirement.kind, tracker->error()};
    const bool needs_labels = !requirement.ns.empty() && reads_status(requirement);
    if (needs_labels && namespaces_.labels_of(workload.name.ns) == nullptr)
      return {requirement.kind, namespaces_.refusal()};
  }
  return {};
}

Keys WorkloadView::waiting_workloads() const {
  Keys waiting;
  for (const auto& [key, known] : workloads_)
    if (follows_primitives(known)) waiting.push_back(key);
  return waiting;
}

}  // namespace konductor::jobs
