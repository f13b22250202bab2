#include "jobs/controller/job_view.hpp"

#include "core/model/asking_order.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>
#include <tuple>

namespace konductor::jobs {
namespace {

using core::Mode;
using kube::ViewEvent;
using nlohmann::json;
using Keys = std::vector<std::string>;

bool looks_at_primitive(const Need& need) {
  return !is_answered_on_claim(need) || (need.is_irrevocable && need.kind->mode == Mode::granted);
}

}  // namespace

JobView::JobView(std::vector<core::KindDeclaration> kinds, std::span<const WorkloadType> types)
    : kinds_(std::move(kinds)),
      types_(types),
      job_marks_(types.size()),
      claim_marks_(kinds_.size()),
      primitive_marks_(kinds_.size()) {}

std::vector<std::string> JobView::on_job(const ViewEvent& event, std::size_t type) {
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
  auto job = parse_job(*event.object, workload);
  if (!job) return {};
  const std::string key = job->key();
  const bool is_known = jobs_.contains(key);
  if (event.kind == ViewEvent::Kind::remove) {
    work_order_.remove(key);
    if (!is_known) return {};
    lose_job(key);
    jobs_.at(key).deleted = std::move(*job);
    return {key};
  }
  // The watch shows all Jobs. One that is over has a place in the order of work only if this program has started it.
  const bool needs_matter = !job->is_over() || job->has_annotation(started_annotation);
  const auto needs = needs_matter ? jobs::needs_of(*job, kinds_) : Needs{};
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
      const auto lost = std::erase_if(known.claims, [&](const KeptClaim& claim) {
        return claim.kind == &kinds_[kind] && marks.shows_gone(claim.list, claim.claim.metadata.rv);
      });
      if (lost > 0) changed.push_back(key);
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
  if (changed.empty()) return {};
  Keys waiting = waiting_jobs();
  std::erase_if(waiting, [&](const std::string& key) { return !changed.contains(key.substr(0, key.find('/'))); });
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

void JobView::see(Job job, std::uint64_t list) {
  const std::string key = job.key();
  auto& known = jobs_[key];
  if (std::exchange(known.may_return, false)) known.is_gone = false;
  known.list = std::max(known.list, list);
  const bool is_old = known.job && known.job->rv > job.rv;
  if (is_old || known.is_gone) return;
  if (known.first_rv == 0) known.first_rv = job.rv;
  drop_from_index(key, known);
  known.job = std::move(job);
  index(key, known);
}

void JobView::index(const std::string& key, KnownJob& known) {
  if (!known.job || !known.job->suspended || known.job->is_over()) return;
  for (const auto& need : jobs::needs_of(*known.job, kinds_).all) {
    if (!looks_at_primitive(need)) continue;
    waits_.emplace(known.primitives.emplace_back(primitive_key(*known.job, need)), key);
    if (need.is_own() && known.job->type->is_native()) known.awaited_jobs = jobs_awaited_by(need, *known.job);
  }
  if (!known.awaited_jobs.empty()) followers_[known.job->name] = key;
}

void JobView::drop_from_index(const std::string& key, KnownJob& known) {
  for (const auto& watched : std::exchange(known.primitives, {})) waits_.erase({watched, key});
  known.awaited_jobs.clear();
  if (known.job && key_of(known.job->name) == key) followers_.erase(known.job->name);
}

void JobView::forget(const std::string& key) {
  const auto known = jobs_.find(key);
  if (known == jobs_.end()) return;
  drop_from_index(key, known->second);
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
  auto& claims = job.claims;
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
}

PrimitiveKey JobView::primitive_key(const Job& job, const Need& need) const {
  return {index_of(*need.kind), {need.ns.empty() ? job.name.ns : need.ns, need.primitive}};
}

std::vector<std::string> JobView::waiting_for(const PrimitiveKey& watched) const {
  Keys keys;
  for (auto at = waits_.lower_bound({watched, {}}); at != waits_.end() && at->first == watched; ++at)
    keys.push_back(at->second);
  return keys;
}

std::string JobView::key_of(const kube::NamespacedName& follower) const {
  const auto found = followers_.find(follower);
  return found == followers_.end() ? "" : found->second;
}

std::vector<std::string> JobView::cycle_of(const Job& job) const {
  if (key_of(job.name) != job.key()) return {};
  return cycle_through(job.name.name, [&](const std::string& name) -> const Keys* {
    const auto* known = find(key_of({job.name.ns, name}));
    if (known == nullptr) return nullptr;
    const auto own = primitives_.find(known->primitives.front());
    return own != primitives_.end() && own->second.state.is_open ? nullptr : &known->awaited_jobs;
  });
}

std::uint64_t JobView::list_number(const WorkloadType& type) const {
  return job_marks_[static_cast<std::size_t>(&type - types_.data())].number();
}

void JobView::put_job(const json& object, const WorkloadType& type, std::uint64_t list_when_asked) {
  auto job = parse_job(object, type);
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
  drop_from_index(key, known->second);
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
  std::erase_if(known->second.claims,
                [&claim_uid](const KeptClaim& one) { return one.claim.metadata.uid == claim_uid; });
}

const KnownJob* JobView::find(const std::string& key) const {
  const auto known = jobs_.find(key);
  return known == jobs_.end() ? nullptr : &known->second;
}

Needs JobView::needs_of(const Job& job) const {
  auto needs = jobs::needs_of(job, kinds_);
  if (const auto* known = find(job.key())) drop_unexpected_identities(needs, known->claims, known->refusing);
  core::put_identities_first(needs.all, [](const Need& need) {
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
    if (need.is_held() && state.needs_renewals) return {{}, needs_renewal_event(need), needs.terms};
    need.watched = &watched->second;
    need.primitive_uid = state.uid;
    need.is_open = need.is_current() && (need.round > 0 ? state.served_round >= need.round : state.is_open);
  }
  return needs;
}

std::size_t JobView::jobs_before(const KeptClaim& claim) const {
  const auto is_before = [&claim](const KeptClaim& other) {
    return other.kind == claim.kind && other.claim.spec.primitive == claim.claim.spec.primitive &&
           other.claim.status.phase == core::Phase::pending && served_before(other.claim, claim.claim);
  };
  return static_cast<std::size_t>(std::ranges::count_if(
      jobs_, [&is_before](const auto& known) { return std::ranges::any_of(known.second.claims, is_before); }));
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

JobView::Unlisted JobView::unlisted(const Job& job, const std::vector<Need>& needs) const {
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
