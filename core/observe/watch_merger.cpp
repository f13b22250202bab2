#include "core/observe/watch_merger.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <utility>

// Only reconcile() starts watches. Each member is in exactly one of four states: it is in `queued`, is in `parked`, has
// an `own` watch, or `is_merged`.
//
// A member changes from its own watch to the shared watch without missing or repeating an event. Two rules ensure this:
// 1. A member is merged only when its `version` has reached `must_reach`. Its own watch has then delivered everything
//    that the shared watch has already shown of the member's objects.
// 2. A merged member gets only those events of the shared watch that are newer than the member's `version`.
//
// Example: a member is added while the shared watch is at version 100, so `must_reach` is 100. The member's own watch
// lists at version 105, so the member is merged. If the shared watch then shows changes of the member's object at the
// versions 103 and 106, the member gets only the second change.
namespace konductor::core {
namespace {

using Kind = kube::ViewEvent::Kind;

std::uint64_t version_of(const kube::ViewEvent& event) {
  return kube::parse_resource_version(event.resource_version).value_or(0);
}

bool is_refusal(const kube::ViewEvent& event) {
  return event.kind == Kind::failed && (event.code == Errc::forbidden || event.code == Errc::not_installed);
}

bool is_about_object(const kube::ViewEvent& event) {
  return event.kind == Kind::apply || event.kind == Kind::remove;
}

}  // namespace

/// Returns the target of the shared watch that can serve `target`.
WatchTarget WatchMerger::family_of(WatchTarget target) const {
  target.object_name.clear();
  target.owner.clear();
  target.serial = 0;
  if (settings_.across_namespaces) {
    target.ns.clear();
    target.tenant.clear();
  }
  return target;
}

void WatchMerger::add(const WatchTarget& member) {
  const WatchTarget& key = *changed_.insert(family_of(member)).first;
  Family& family = families_[key];
  family.members[member].must_reach = family.version;
  family.queued.insert(member);
}

void WatchMerger::remove(const WatchTarget& member) {
  const WatchTarget& key = *changed_.insert(family_of(member)).first;
  Family& family = families_.at(key);
  const auto removed = family.members.extract(member);
  leave_own(family, member, removed.mapped());
  if (removed.mapped().is_merged) --family.merged;
  family.queued.erase(member);
  family.parked.erase(member);
}

void WatchMerger::finish_starting(Family& family, OwnWatch& watch) {
  if (!watch.is_starting) return;
  watch.is_starting = false;
  --family.starting;
  if (watch.is_batch) family.is_batch_starting = false;
}

/// The watch stops with its last member.
void WatchMerger::leave_own(Family& family, const WatchTarget& target, Member& member) {
  if (!member.own) return;
  const auto watch = family.own.find(*member.own);
  member.own.reset();
  watch->second.members.erase(target);
  if (!watch->second.members.empty()) return;
  finish_starting(family, watch->second);
  changes_.stop.push_back(watch->first);
  family.own.erase(watch);
}

bool WatchMerger::may_start_own(const Family& family) const {
  // A family without a shared watch has no more members than the threshold, so it needs no limit.
  if (!family.shared) return true;
  if (family.state != State::listing) return family.starting < settings_.max_starting;
  return family.own.size() < settings_.max_own;
}

bool WatchMerger::should_share_list(const Family& family) const {
  // A list of the whole cluster would let the objects of one namespace delay the members of all others.
  if (settings_.across_namespaces || family.queued.size() <= settings_.threshold) return false;
  // RBAC may allow single objects by their names, although it refuses the whole list.
  if (!family.shared || family.state == State::refused || family.has_batch_failed) return false;
  // A member without a name would list the whole namespace anyway. Such members are sorted first.
  if (family.queued.begin()->object_name.empty()) return true;
  const std::size_t cost_in_single_lists = family.size.bytes() / bytes_per_list;
  return cost_in_single_lists <= family.queued.size();
}

WatchTarget WatchMerger::start(WatchTarget target, std::uint32_t& serial) {
  target.serial = ++serial;
  return changes_.start.emplace_back(std::move(target));
}

void WatchMerger::start_shared(const WatchTarget& key, Family& family, std::uint32_t& serial) {
  family.shared = start(key, serial);
  if (!should_share_list(family)) return;
  // The shared watch has not listed yet, so these members get its first list, and need no watch of their own.
  for (const auto& target : std::exchange(family.queued, {})) {
    family.members.at(target).is_merged = true;
    ++family.merged;
  }
}

/// Gives queued members an own watch: one batch for all of them, or else one watch for each while the limits allow.
void WatchMerger::start_queued(const WatchTarget& key, Family& family, std::uint32_t& serial) {
  const auto start_own = [&](const WatchTarget& objects, OwnWatch watch) {
    const auto own = start(objects, serial);
    for (const auto& target : watch.members) family.members.at(target).own = own;
    family.own.emplace(own, std::move(watch));
    ++family.starting;
  };
  if (should_share_list(family)) {
    // Only one list of the namespace runs at a time. The next one then serves all members that were added meanwhile.
    if (family.state == State::listing || family.is_batch_starting) return;
    start_own(key, {.members = std::exchange(family.queued, {}), .is_batch = true});
    family.is_batch_starting = true;
  }
  while (!family.queued.empty() && may_start_own(family)) {
    const auto target = std::move(family.queued.extract(family.queued.begin()).value());
    start_own(target, {.members = {target}});
  }
  if (family.queued.empty()) family.has_batch_failed = false;
}

WatchMerger::Changes WatchMerger::reconcile(std::uint32_t& serial) {
  for (const auto& key : std::exchange(changed_, {})) {
    Family& family = families_.at(key);
    const bool is_large = family.members.size() > settings_.threshold;
    if (is_large && !family.shared) start_shared(key, family, serial);
    // The shared watch of a family that has become small keeps running for as long as a member is merged.
    if (!is_large && family.shared && family.merged == 0) {
      changes_.stop.push_back(*family.shared);
      family.shared.reset();
      family.state = State::listing;
      family.version = 0;
      family.size = {};
    }
    if (!family.shared || family.state == State::watching) family.queued.merge(family.parked);
    start_queued(key, family, serial);
    if (family.members.empty()) families_.erase(key);
  }
  return std::exchange(changes_, {});
}

std::vector<WatchTarget> WatchMerger::route(const WatchTarget& source, const kube::ViewEvent& event) {
  const auto found = families_.find(family_of(source));
  if (found == families_.end()) return {};
  Family& family = found->second;
  changed_.insert(found->first);
  if (const auto own = family.own.find(source); own != family.own.end())
    return own->second.is_batch ? on_batch_event(family, source, event) : on_own_event(family, source, event);
  if (family.shared != source) return {};  // a late event of a stopped watch
  // Only should_share_list() needs the size, and it never shares a list across namespaces.
  if (!settings_.across_namespaces) family.size.see(event);
  if (is_about_object(event)) return on_shared_object(family, source.resource, event);
  if (event.kind != Kind::progress) return on_shared_list(family, event);
  if (family.state == State::watching) family.version = version_of(event);
  return {};
}

std::vector<WatchTarget> WatchMerger::on_own_event(Family& family, const WatchTarget& source,
                                                   const kube::ViewEvent& event) {
  OwnWatch& watch = family.own.at(source);
  const auto at = family.members.find(*watch.members.begin());
  auto& [target, member] = *at;
  if (event.kind == Kind::synced || event.kind == Kind::failed) finish_starting(family, watch);
  // Within one namespace both watches need the same permission, so it is enough that the shared one retries.
  if (is_refusal(event) && family.state == State::refused && !settings_.across_namespaces) {
    leave_own(family, target, member);
    member.version = 0;
    family.parked.insert(target);
  }
  // A member that was just parked still gets the event, so that its readers see the refusal.
  advance(family, at, event);
  return {target};
}

std::vector<WatchTarget> WatchMerger::on_batch_event(Family& family, const WatchTarget& source,
                                                     const kube::ViewEvent& event) {
  OwnWatch& batch = family.own.at(source);
  if (event.kind == Kind::synced) {
    finish_starting(family, batch);
    batch.failures = 0;
  }
  std::vector<Members::iterator> members;
  if (is_about_object(event)) {
    members = members_selecting(family, source.resource, event);
    std::erase_if(members, [&](Members::iterator at) { return at->second.own != source; });
  } else {
    for (const auto& target : batch.members) members.push_back(family.members.find(target));
  }
  const bool is_temporary_failure = event.kind == Kind::failed && !is_refusal(event);
  if (is_temporary_failure) ++batch.failures;
  if (is_refusal(event) || (is_temporary_failure && batch.failures == max_batch_failures)) {
    // The members do not get this error, because their single lists may succeed.
    family.has_batch_failed = true;
    for (const auto& at : members) {
      leave_own(family, at->first, at->second);
      at->second.version = 0;
      family.queued.insert(at->first);
    }
    return {};
  }
  std::vector<WatchTarget> receivers;
  for (const auto& at : members) {
    receivers.push_back(at->first);
    advance(family, at, event);
  }
  return receivers;
}

/// Notes that the member has received this event from its own watch, and merges the member if it has caught up.
void WatchMerger::advance(Family& family, Members::iterator member, const kube::ViewEvent& event) {
  if (event.kind == Kind::failed) return;
  auto& version = member->second.version;
  // The objects of a list have old versions, so the member's version is unknown (0) from its begin to its end.
  if (event.kind == Kind::begin) version = 0;
  if (event.kind == Kind::synced || version != 0) version = version_of(event);
  merge_if_caught_up(family, member->first, member->second);
}

void WatchMerger::merge_if_caught_up(Family& family, const WatchTarget& target, Member& member) {
  const bool has_caught_up = member.version != 0 && member.version >= member.must_reach;
  if (!member.own || family.state != State::watching || !has_caught_up) return;
  leave_own(family, target, member);
  member.is_merged = true;
  ++family.merged;
}

/// Handles the start, end or failure of the shared list. Returns the merged members that get this event.
std::vector<WatchTarget> WatchMerger::on_shared_list(Family& family, const kube::ViewEvent& event) {
  if (event.kind == Kind::begin) {
    family.state = State::listing;
  } else if (event.kind == Kind::synced) {
    family.version = version_of(event);
    // Without a numeric version, the events of the shared watch cannot be compared with those of an own watch.
    family.state = family.version == 0 ? State::refused : State::watching;
  } else if (family.version == 0 || is_refusal(event)) {  // the first list has failed, or the server refuses
    family.state = State::refused;
  } else {
    return {};  // a temporary failure: the watch resumes, or lists again
  }
  const bool has_listed = family.state == State::watching;
  std::vector<WatchTarget> receivers;
  for (auto& [target, member] : family.members) {
    if (has_listed) member.must_reach = family.version;
    if (!member.is_merged) {
      merge_if_caught_up(family, target, member);
    } else if (family.state == State::refused || (has_listed && member.version > family.version)) {
      // The member returns to a watch of its own. Either the shared watch was refused, and RBAC may still allow the
      // smaller watch, or the shared list is older than the events that the member has already received.
      member.is_merged = false;
      member.version = 0;
      --family.merged;
      family.queued.insert(target);
    } else {
      if (has_listed) member.version = family.version;
      receivers.push_back(target);
    }
  }
  return receivers;
}

/// Returns the merged members that select the event's object, and have not received this event from their own watch.
std::vector<WatchTarget> WatchMerger::on_shared_object(Family& family, const kube::Resource& type,
                                                       const kube::ViewEvent& event) {
  // The objects of a list have old versions, so no version is compared or stored for them. on_shared_list() does that
  // at the end of the list.
  const bool is_part_of_list = family.state == State::listing;
  const auto version = version_of(event);
  if (!is_part_of_list) family.version = version;
  std::vector<WatchTarget> receivers;
  for (const auto& at : members_selecting(family, type, event)) {
    Member& member = at->second;
    if (!is_part_of_list) member.must_reach = version;
    const bool has_it_already = !is_part_of_list && version <= member.version;
    if (!member.is_merged || has_it_already) continue;
    if (!is_part_of_list) member.version = version;
    receivers.push_back(at->first);
  }
  return receivers;
}

/// Returns all members that select the event's object. A member's owner is not checked here: ObjectWatch does that.
std::vector<WatchMerger::Members::iterator> WatchMerger::members_selecting(Family& family, const kube::Resource& type,
                                                                           const kube::ViewEvent& event) {
  std::vector<Members::iterator> members;
  WatchTarget first{type, kube::text_at(*event.object, "metadata.namespace"), {}, {}};
  // Members are sorted by namespace and name. Visit those without a name, which see all objects, then those with it.
  for (const auto& name : {std::string{}, kube::text_at(*event.object, "metadata.name")}) {
    first.object_name = name;
    for (auto at = family.members.lower_bound(first);
         at != family.members.end() && at->first.ns == first.ns && at->first.object_name == name; ++at)
      members.push_back(at);
  }
  return members;
}

}  // namespace konductor::core
