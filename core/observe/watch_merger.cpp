#include "core/observe/watch_merger.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <utility>

namespace konductor::core {
namespace {

using Kind = kube::ViewEvent::Kind;

std::uint64_t version_of(const kube::ViewEvent& event) {
  return kube::parse_resource_version(event.resource_version).value_or(0);
}

bool is_refusal(const kube::ViewEvent& event) {
  return event.kind == Kind::failed && (event.code == Errc::forbidden || event.code == Errc::not_installed);
}

}  // namespace

/// Returns the target of the shared watch that can serve `target`. It is the key of `families_`.
WatchTarget WatchMerger::family_of(WatchTarget target) const {
  target.object_name = target.owner = "";
  target.serial = 0;
  if (settings_.across_namespaces) target.ns = target.tenant = "";
  return target;
}

void WatchMerger::add(const WatchTarget& member) {
  Family& family = families_[*changed_.insert(family_of(member)).first];
  family.members[member].must_reach = family.version;
  family.queued.insert(member);
}

void WatchMerger::remove(const WatchTarget& member) {
  Family& family = families_.at(*changed_.insert(family_of(member)).first);
  const auto removed = family.members.extract(member);
  stop_own(family, removed.mapped());
  if (removed.mapped().is_merged) --family.merged;
  family.queued.erase(member);
  family.parked.erase(member);
}

void WatchMerger::stop_own(Family& family, Member& member) {
  if (std::exchange(member.is_starting, false)) --family.starting;
  if (!member.own) return;
  owners_.erase(*member.own);
  changes_.stop.push_back(std::move(*member.own));
  member.own.reset();
}

bool WatchMerger::may_start_own(const Family& family) const {
  if (!family.shared) return true;
  if (family.state != State::listing) return family.starting < settings_.max_starting;
  const auto own_watches = family.members.size() - family.merged - family.queued.size() - family.parked.size();
  return own_watches < settings_.max_own;
}

WatchMerger::Changes WatchMerger::reconcile(std::uint32_t& serial) {
  const auto start = [&](WatchTarget target) {
    target.serial = ++serial;
    return changes_.start.emplace_back(std::move(target));
  };
  for (const auto& key : std::exchange(changed_, {})) {
    Family& family = families_.at(key);
    const bool is_large = family.members.size() > settings_.threshold;
    if (is_large && !family.shared) family.shared = start(key);
    if (!is_large && family.shared && family.merged == 0) {
      changes_.stop.push_back(*family.shared);
      family.shared.reset();
      family.state = State::listing;
      family.version = 0;
    }
    if (!family.shared || family.state == State::watching) family.queued.merge(family.parked);  // they retry
    while (!family.queued.empty() && may_start_own(family)) {
      const auto target = std::move(family.queued.extract(family.queued.begin()).value());
      Member& member = family.members.at(target);
      owners_.emplace(member.own.emplace(start(target)), target);
      member.is_starting = true;
      ++family.starting;
    }
    if (family.members.empty()) families_.erase(key);
  }
  return std::exchange(changes_, {});
}

std::vector<WatchTarget> WatchMerger::route(const WatchTarget& source, const kube::ViewEvent& event) {
  const auto found = families_.find(family_of(source));
  if (found == families_.end()) return {};
  Family& family = found->second;
  changed_.insert(found->first);
  if (const auto owner = owners_.find(source); owner != owners_.end()) {
    std::vector<WatchTarget> member{owner->second};
    on_own_event(family, member.front(), event);
    return member;
  }
  if (family.shared != source) return {};  // a late event of a stopped watch
  if (event.kind == Kind::apply || event.kind == Kind::remove) return on_shared_object(family, source.resource, event);
  if (event.kind != Kind::progress) return on_shared_list(family, event);
  if (family.state == State::watching) family.version = version_of(event);
  return {};
}

void WatchMerger::on_own_event(Family& family, const WatchTarget& target, const kube::ViewEvent& event) {
  Member& member = family.members.at(target);
  const bool is_result = event.kind == Kind::synced || event.kind == Kind::failed;
  if (is_result && std::exchange(member.is_starting, false)) --family.starting;
  // Within one namespace both watches need the same permission, so it is enough that the shared one retries.
  if (is_refusal(event) && family.state == State::refused && !settings_.across_namespaces) {
    stop_own(family, member);
    member.version = 0;
    family.parked.insert(target);
  }
  if (event.kind == Kind::failed) return;
  // The objects of a list have old versions, so the member's version is unknown (0) from its begin to its end.
  if (event.kind == Kind::begin) member.version = 0;
  if (event.kind == Kind::synced || member.version != 0) member.version = version_of(event);
  merge_if_caught_up(family, member);
}

void WatchMerger::merge_if_caught_up(Family& family, Member& member) {
  const bool has_caught_up = member.version != 0 && member.version >= member.must_reach;
  if (!member.own || family.state != State::watching || !has_caught_up) return;
  stop_own(family, member);
  member.is_merged = true;
  ++family.merged;
}

/// Handles the start, end or failure of the shared list. Returns the merged members that get this event.
std::vector<WatchTarget> WatchMerger::on_shared_list(Family& family, const kube::ViewEvent& event) {
  if (event.kind == Kind::begin) {
    family.state = State::listing;
  } else if (event.kind == Kind::synced) {
    family.version = version_of(event);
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
      merge_if_caught_up(family, member);
    } else if (family.state == State::refused || (has_listed && member.version > family.version)) {
      // Back to its own watch: RBAC may allow single namespaces, or the list is older than what the member has seen.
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
  const bool is_part_of_list = family.state == State::listing;
  const auto version = version_of(event);
  if (!is_part_of_list) family.version = version;
  std::vector<WatchTarget> receivers;
  WatchTarget first{type, kube::text_at(*event.object, "metadata.namespace"), {}, {}};
  // Members are sorted by namespace and name. Visit those without a name, which see all objects, then those with it.
  for (const auto& name : {std::string{}, kube::text_at(*event.object, "metadata.name")}) {
    first.object_name = name;
    for (auto at = family.members.lower_bound(first);
         at != family.members.end() && at->first.ns == first.ns && at->first.object_name == name; ++at) {
      Member& member = at->second;
      if (!is_part_of_list) member.must_reach = version;
      const bool has_it_already = !is_part_of_list && version <= member.version;
      if (!member.is_merged || has_it_already) continue;
      if (!is_part_of_list) member.version = version;
      receivers.push_back(at->first);
    }
  }
  return receivers;
}

}  // namespace konductor::core
