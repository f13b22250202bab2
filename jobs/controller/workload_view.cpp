#include "jobs/controller/workload_view.hpp"

#include "core/model/acquisition_order.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/controller/workload_keys.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <limits>
#include <tuple>

namespace konductor::jobs {
namespace {

using core::Mode;
using kube::ViewEvent;
using nlohmann::json;
using Keys = std::vector<std::string>;

bool looks_at_primitive(const Requirement& need) {
  return !is_answered_on_claim(need) || (need.is_irrevocable && need.kind->mode == Mode::granted);
}

std::size_t hash_of(const kube::NamespacedName& name) {
  return std::hash<std::string>{}(to_string(name));
}

std::size_t hash_of(const PrimitiveKey& primitive) {
  return hash_of(primitive.second) + primitive.first;
}

}  // namespace

bool JobView::ServingOrder::operator()(const KeptClaim* left, const KeptClaim* right) const {
  const auto queue = [](const KeptClaim* one) { return std::tie(one->kind, one->claim.spec.primitive); };
  if (queue(left) != queue(right)) return queue(left) < queue(right);
  if (served_before(left->claim, right->claim)) return true;
  return !served_before(right->claim, left->claim) && left->job_uid < right->job_uid;
}

/// pending_ points into KnownJob::claims, so each change of them goes through this function.
template <class Change>
void JobView::change_claims(KnownJob& known, const Change& change) {
  for (const KeptClaim& kept : known.claims)
    if (kept.claim.status.phase == core::Phase::pending) pending_.erase(&kept);
  change(known.claims);
  for (const KeptClaim& kept : known.claims)
    if (kept.claim.status.phase == core::Phase::pending) pending_.insert(&kept);
}

JobView::JobView(std::vector<core::KindDeclaration> kinds, std::span<const WorkloadType> types)
    : kinds_(std::move(kinds)),
      types_(types),
      job_marks_(types.size()),
      claim_marks_(kinds_.size()),
      primitive_marks_(kinds_.size()) {}

std::vector<std::string> JobView::on_workload(const ViewEvent& event, std::size_t type) {
  const auto& workload = types_[type];
  auto& marks = job_marks_[type];
  if (event.kind == ViewEvent::Kind::failed) {
    // This does not show that the Jobs are gone: a type that is not served can come back, and its Jobs would then run
    // without their claims. Jobs of other types need not wait for them.
    if (!workload.is_native()) marks.do_without();
    return {};
  }
  if (marks.take(event)) return lose_unlisted_jobs(workload, marks);
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  auto job = parse_workload(*event.object, workload);
  if (!job) return {};
  const std::string key = job->key();
  const bool is_known = jobs_.contains(key);
  if (event.kind == ViewEvent::Kind::remove) {
    work_order_.remove(key);
    if (!is_known) return {};
    lose_job(key);
    drop_unread_labels(*job);
    jobs_.at(key).deleted = std::move(*job);
    return {key};
  }
  // The watch shows all Jobs. One that is over has a place in the order of work only if this program has started it.
  const bool needs_matter = !job->is_over() || job->has_annotation(started_annotation);
  const auto needs = needs_matter ? jobs::requirements_of(*job, kinds_) : Requirements{};
  Keys changed = work_order_.put(*job, needs.all, {marks.number(), event.is_added});
  // If claims are kept for a Job that is over, they lead to it.
  const bool may_hold = workload.is_pod() && job->has_annotation(opened_annotation);  // its needs went with its gates
  const bool asks = !job->is_over() && (!needs.all.empty() || !needs.event.reason.empty() || may_hold);
  if (!is_known && !job->must_be_held_again() && !asks) return changed;
  see(std::move(*job), marks.number());
  changed.push_back(key);
  return changed;
}

std::vector<std::string> JobView::on_claim(std::size_t kind, const ViewEvent& event) {
  auto& marks = claim_marks_[kind];
  const bool is_first = !marks.synced();
  if (marks.take(event)) {
    Keys changed;
    for (auto& [key, known] : jobs_) {
      const auto is_gone = [&](const KeptClaim& claim) {
        return claim.kind == &kinds_[kind] && marks.shows_gone(claim.list, claim.claim.metadata.rv);
      };
      if (std::ranges::none_of(known.claims, is_gone)) continue;
      change_claims(known, [&is_gone](auto& claims) { std::erase_if(claims, is_gone); });
      changed.push_back(key);
    }
    return is_first ? waiting_jobs() : changed;
  }
  if (event.kind == ViewEvent::Kind::failed && is_first) return waiting_jobs();  // they can say why they wait
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  auto claim = parse_kept_claim(*event.object, kinds_[kind], types_);
  if (!claim) return {};
  const std::string key = claim->job_key();
  if (event.kind == ViewEvent::Kind::remove) {
    // The watch selects by a label. A claim that has only lost its label can return.
    lose_claim_up_to(key, claim->claim.metadata.uid, claim->claim.metadata.rv);
  } else {
    claim->list = marks.number();
    see(std::move(*claim));
  }
  return {key};
}

std::vector<std::string> JobView::on_primitive(std::size_t kind, const ViewEvent& event) {
  auto& marks = primitive_marks_[kind];
  const bool is_first = !marks.synced();
  if (marks.take(event)) {
    const auto lost = std::erase_if(
        primitives_, [&](const auto& one) { return one.first.first == kind && one.second.list < marks.number(); });
    return lost > 0 || is_first ? waiting_jobs() : Keys{};
  }
  if (event.kind == ViewEvent::Kind::failed && is_first) return waiting_jobs();
  if (event.kind != ViewEvent::Kind::apply && event.kind != ViewEvent::Kind::remove) return {};
  const auto meta = kube::parse_meta(*event.object);
  if (!meta) return {};
  const PrimitiveKey key{kind, meta->key()};
  if (event.kind == ViewEvent::Kind::remove) return primitives_.erase(key) > 0 ? waiting_for(key) : Keys{};
  WatchedPrimitive& watched = primitives_[key];
  const auto before = std::exchange(watched, parse_watched_primitive(*event.object, kinds_[kind]));
  watched.list = marks.number();
  return before.state != watched.state ? waiting_for(key) : Keys{};
}

std::vector<std::string> JobView::on_namespace(const ViewEvent& event) {
  const auto changed = namespaces_.on_event(event);
  if (!namespaces_.refusal().empty()) return waiting_jobs();  // they can say why they wait
  Keys waiting;
  for (const std::string& ns : changed)
    for (const auto& [key, known] : of_namespace(jobs_, ns))
      if (known.job && known.job->suspended) waiting.push_back(key);
  return waiting;
}

std::vector<std::string> JobView::lose_unlisted_jobs(const WorkloadType& type, const ListMarks& marks) {
  work_order_.remove_unlisted(type, marks.number());
  Keys gone;
  for (const auto& [key, known] : jobs_)
    if (known.job && known.job->type == &type && marks.shows_gone(known.list, known.job->rv)) gone.push_back(key);
  for (const auto& key : gone) lose_job(key);
  return gone;
}

void JobView::see(Workload job, std::uint64_t list) {
  auto& entry = *jobs_.try_emplace(job.key()).first;
  auto& known = entry.second;
  if (std::exchange(known.may_return, false)) known.is_gone = false;
  known.list = std::max(known.list, list);
  const bool is_old = known.job && known.job->rv > job.rv;
  if (is_old || known.is_gone) return;
  if (known.first_rv == 0) known.first_rv = job.rv;
  drop_unread_labels(job);
  known.job = std::move(job);
  index(entry, known.job->suspended && !known.job->is_over());
}

/// Replaces what the indexes say about the Job. Call it while the entry still has its Job.
void JobView::index(std::pair<const std::string, KnownJob>& entry, bool is_waiting) {
  auto& [key, known] = entry;
  if (!known.job) return;
  for (const std::size_t hash : std::exchange(known.primitives, {})) waits_.erase({hash, key});
  const Requirements needs = is_waiting ? jobs::requirements_of(*known.job, kinds_) : Requirements{};
  const Requirement* own = nullptr;
  for (const auto& need : needs.all) {
    if (!looks_at_primitive(need)) continue;
    waits_.emplace(known.primitives.emplace_back(hash_of(primitive_key(*known.job, need))), key);
    if (need.is_own() && known.job->type->is_native()) own = &need;
  }
  index_awaited_jobs(key, known, own);
}

/// Asks the plugin and searches for a cycle only if the list of the Job's `own` primitive has changed.
void JobView::index_awaited_jobs(const std::string& key, KnownJob& known, const Requirement* own) {
  const kube::NamespacedName& name = known.job->name;
  const std::string list = own == nullptr ? "" : fingerprint(joined(own->items));
  if (key_of(name) == key) {
    if (list == known.own_list) return;
    followers_.erase(name);
  }
  closed_cycles_.erase(key);
  for (const std::string& other : std::exchange(known.awaited_jobs, {}))
    if (const auto count = awaited_.find(hash_of(kube::NamespacedName{name.ns, other})); --count->second == 0)
      awaited_.erase(count);
  if (own == nullptr) return;
  known.awaited_jobs = jobs_awaited_by(*own, *known.job);
  if (known.awaited_jobs.empty()) return;
  known.own_list = list;
  known.own_primitive = primitive_key(*known.job, *own);
  followers_[name] = key;
  for (const std::string& other : known.awaited_jobs) ++awaited_[hash_of(kube::NamespacedName{name.ns, other})];
  // An open primitive may close again, so it counts here.
  if (awaited_.contains(hash_of(name)) && !cycle_from(name, /*skips_open=*/false).empty()) closed_cycles_.insert(key);
}

void JobView::forget(const std::string& key) {
  const auto known = jobs_.find(key);
  if (known == jobs_.end()) return;
  index(*known, /*is_waiting=*/false);
  change_claims(known->second, [](auto& claims) { claims.clear(); });
  jobs_.erase(known);
}

void JobView::see(KeptClaim claim) {
  auto& job = jobs_[claim.job_key()];
  const auto lost = job.lost.find(claim.claim.metadata.uid);
  if (lost != job.lost.end() && claim.claim.metadata.rv <= lost->second) return;
  if (const auto& status = claim.claim.status; status.phase == core::Phase::denied) {
    job.refusing.erase(primitive_of(claim));
    if (status.reason == core::identity_unexpected) job.refusing.insert(primitive_of(claim));
  }
  change_claims(job, [&claim](std::vector<KeptClaim>& claims) {
    const auto known = std::ranges::find_if(claims, [&claim](const KeptClaim& one) {
      return one.kind == claim.kind && one.claim.metadata.name == claim.claim.metadata.name;
    });
    if (known == claims.end()) {
      claims.push_back(std::move(claim));
      std::ranges::sort(claims, {}, [](const KeptClaim& one) {
        return std::tie(one.kind->names.singular, one.claim.spec.primitive.ns, one.claim.spec.primitive.name);
      });
      return;
    }
    const std::uint64_t list = std::max(known->list, claim.list);
    if (known->claim.metadata.rv <= claim.claim.metadata.rv) *known = std::move(claim);
    known->list = list;
  });
}

PrimitiveKey JobView::primitive_key(const Workload& job, const Requirement& need) const {
  return {index_of(*need.kind), {need.ns.empty() ? job.name.ns : need.ns, need.primitive}};
}

std::vector<std::string> JobView::waiting_for(const PrimitiveKey& watched) const {
  const std::size_t hash = hash_of(watched);
  Keys keys;
  for (auto at = waits_.lower_bound({hash, {}}); at != waits_.end() && at->first == hash; ++at)
    keys.emplace_back(at->second);
  return keys;
}

std::string JobView::key_of(const kube::NamespacedName& follower) const {
  const auto found = followers_.find(follower);
  return found == followers_.end() ? "" : found->second;
}

std::vector<std::string> JobView::cycle_of(const Workload& job) const {
  if (key_of(job.name) != job.key() || of_namespace(closed_cycles_, job.name.ns).empty()) return {};
  return cycle_from(job.name, /*skips_open=*/true);
}

std::vector<std::string> JobView::cycle_from(const kube::NamespacedName& job, bool skips_open) const {
  return cycle_through(job.name, [&](const std::string& name) -> const Keys* {
    const auto* known = find(key_of({job.ns, name}));
    if (known == nullptr) return nullptr;
    const auto own = primitives_.find(known->own_primitive);
    return skips_open && own != primitives_.end() && own->second.state.is_open ? nullptr : &known->awaited_jobs;
  });
}

std::uint64_t JobView::list_number(const WorkloadType& type) const {
  return job_marks_[static_cast<std::size_t>(&type - types_.data())].number();
}

void JobView::put_job(const json& object, const WorkloadType& type, std::uint64_t list_when_asked) {
  auto job = parse_workload(object, type);
  if (!job) return;
  const auto* known = find(job->key());
  const bool is_first_sight = known == nullptr || !known->job;
  // The Job may have been deleted between the server's answer and the newer list. No watch would ever tell that.
  if (is_first_sight && list_when_asked != list_number(type)) return;
  see(std::move(*job), list_when_asked);
}

bool JobView::put_claim(std::size_t kind, const json& object) {
  auto claim = parse_kept_claim(object, kinds_[kind], types_);
  if (!claim) return false;
  // The view has every claim up to the last list, unless it is gone.
  if (!claim_marks_[kind].covers(claim->claim.metadata.rv)) see(std::move(*claim));
  return true;
}

void JobView::lose_job(const std::string& key) {
  const auto known = jobs_.find(key);
  if (known == jobs_.end()) return;
  index(*known, /*is_waiting=*/false);
  if (known->second.job && known->second.job->finished) known->second.deleted = std::move(known->second.job);
  known->second.job.reset();
  known->second.is_gone = true;
  known->second.may_return = false;
}

void JobView::miss_job(const std::string& key) {
  const auto known = jobs_.find(key);
  // A watch may have told more since the request.
  if (known == jobs_.end() || known->second.job || known->second.is_gone) return;
  known->second.is_gone = true;
  known->second.may_return = true;
}

void JobView::lose_claim(const std::string& job, const std::string& claim_uid) {
  lose_claim_up_to(job, claim_uid, std::numeric_limits<std::uint64_t>::max());
}

void JobView::lose_claim_up_to(const std::string& job, const std::string& claim_uid, std::uint64_t rv) {
  const auto known = jobs_.find(job);
  if (known == jobs_.end()) return;
  auto& past = known->second.lost[claim_uid];
  past = std::max(past, rv);
  change_claims(known->second, [&claim_uid](auto& claims) {
    std::erase_if(claims, [&claim_uid](const KeptClaim& one) { return one.claim.metadata.uid == claim_uid; });
  });
}

const KnownJob* JobView::find(const std::string& key) const {
  const auto known = jobs_.find(key);
  return known == jobs_.end() ? nullptr : &known->second;
}

Requirements JobView::requirements_of(const Workload& job) const {
  auto needs = jobs::requirements_of(job, kinds_);
  if (const auto* known = find(job.key())) drop_unexpected_identities(needs, known->claims, known->refusing);
  core::put_identities_first(needs.all, [](const Requirement& need) {
    return std::pair(need.kind, need.fields.contains(need.kind->identity_field));
  });
  for (auto& need : needs.all) {
    work_order_.describe(job, need);
    if (!looks_at_primitive(need)) continue;
    const auto watched = primitives_.find(primitive_key(job, need));
    if (watched == primitives_.end()) continue;
    const auto& state = watched->second.state;
    // A primitive that does not allow the Job's namespace must look as if it did not exist.
    if (!need.ns.empty() && !state.allowed.includes(namespaces_.labels_of(job.name.ns))) continue;
    if (need.is_held() && state.needs_renewals) return {{}, needs_renewal_event(need), needs.options};
    need.watched = &watched->second;
    need.primitive_uid = state.uid;
    need.is_open = need.is_current() && (need.round > 0 ? state.served_round >= need.round : state.is_open);
  }
  return needs;
}

std::size_t JobView::jobs_before(const KeptClaim& claim, std::size_t limit) const {
  std::size_t before = 0;
  for (auto at = pending_.lower_bound(&claim); at != pending_.begin() && before < limit; ++before) {
    const KeptClaim& other = **--at;
    if (other.kind != claim.kind || other.claim.spec.primitive != claim.claim.spec.primitive) break;
  }
  return before;
}

bool JobView::knows_jobs() const {
  return std::ranges::all_of(job_marks_, &ListMarks::synced);
}

bool JobView::synced() const {
  if (!knows_jobs()) return false;
  for (std::size_t kind = 0; kind < kinds_.size(); ++kind)
    if (unlisted(kind) != nullptr) return false;
  return true;
}

/// Returns the list that is missing, or null.
const ListMarks* JobView::unlisted(std::size_t kind) const {
  const auto mode = kinds_[kind].mode;
  if (mode != Mode::observed && !claim_marks_[kind].synced()) return &claim_marks_[kind];
  if (is_watched(kinds_[kind], types_.front()) && !primitive_marks_[kind].synced()) return &primitive_marks_[kind];
  return nullptr;
}

JobView::Unlisted JobView::unlisted(const Workload& job, const std::vector<Requirement>& needs) const {
  for (const auto& need : needs) {
    if (const auto* marks = unlisted(index_of(*need.kind))) return {need.kind, marks->trouble()};
    if (!need.ns.empty() && !is_answered_on_claim(need) && namespaces_.labels_of(job.name.ns) == nullptr)
      return {need.kind, namespaces_.refusal()};
  }
  return {};
}

std::vector<std::string> JobView::waiting_jobs() const {
  Keys waiting;
  for (const auto& [key, known] : jobs_)
    if (known.job && known.job->suspended) waiting.push_back(key);
  return waiting;
}

}  // namespace konductor::jobs
