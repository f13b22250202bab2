#include "jobs/claims/work_order.hpp"

#include <ranges>

namespace konductor::jobs {
namespace {

// `no_sequence` sorts before all numbers, so it also serves as the start of a second in searches.
using core::WorkAge;

/// The requirement must have has_ordered_work(), which implies that it has an identity.
std::string group_name(const Workload& workload, const Requirement& requirement) {
  return workload.name.ns + " " + to_string(requirement) + " " +
         requirement.fields.at(requirement.kind->identity_field);
}

/// Within one second, an age without a sequence number has no known order.
bool is_older(const WorkAge& age, const WorkAge& other) {
  return age < other && (age.created != other.created || age.sequence != WorkAge::no_sequence);
}

/// The started_annotation alone proves nothing: a waiting workload also gets it when it gives a claim back.
bool has_begun_work(const Workload& workload) {
  return workload.has_annotation(started_annotation) && !workload.has_annotation(waiting_annotation) &&
         (!workload.suspended || workload.finished);
}

}  // namespace

/// The result can include workloads of the same second whose order is unknown, and describe() decides whether a
/// workload really is overtaken.
///
/// Invariants:
/// 1. In each of its groups, a workload is either in `waiting` or in `started`, because the function removes the
///    workload before it files the workload again.
/// 2. A workload keeps the age with which it was first filed. Later updates raise its resourceVersion, but do not make
///    its work newer.
/// 3. A started workload stays in `started` until it is removed, also after it has finished. So a waiting workload
///    needs to be compared only with the newest entry of `started`, and the search for newly overtaken workloads can
///    begin at the second of that entry.
///
/// Example: the Jobs A, B, C and D of one group were created in the seconds 10, 11, 12 and 13, and all of them wait.
/// When B starts, the result is A. When D starts, the search begins at second 11, so the result is only C.
std::vector<std::string> WorkOrder::put(const Workload& workload, const std::vector<Requirement>& requirements,
                                        Sighting sighting) {
  const std::string key = workload.key();
  const bool knows_first_rv = sighting.is_creation && workload.rv != 0;
  const std::int64_t sequence = knows_first_rv ? static_cast<std::int64_t>(workload.rv) : WorkAge::no_sequence;
  Entry entry{workload.type, {workload.created, sequence}};
  if (const auto known = entries_.find(key); known != entries_.end()) entry = known->second;
  remove(key);
  const bool starts_now = !entry.has_started && has_begun_work(workload);
  entry.list = sighting.list;
  // Once a workload has started, its groups stay the same, whatever it asks for later.
  if (!entry.has_started) {
    entry.groups.clear();
    entry.has_started = starts_now;
    for (const Requirement& requirement : requirements)
      if (requirement.has_ordered_work() && (starts_now || !workload.is_over()))
        entry.groups.push_back(group_name(workload, requirement));
  }
  std::vector<std::string> overtaken;
  for (const std::string& name : entry.groups) {
    Group& group = groups_[name];
    // Workloads that are older than the newest started one have been reported as overtaken already.
    const WorkAge from{group.started.empty() ? 0 : group.started.rbegin()->first.created, WorkAge::no_sequence};
    auto it = group.waiting.lower_bound({from, {}});
    for (; starts_now && it != group.waiting.end() && it->first < entry.age; ++it) overtaken.push_back(it->second);
    Line& line = entry.has_started ? group.started : group.waiting;
    line.emplace(entry.age, key);
  }
  if (!entry.groups.empty()) entries_.emplace(key, std::move(entry));
  return overtaken;
}

void WorkOrder::remove(const std::string& key) {
  const auto known = entries_.extract(key);
  if (!known) return;
  const Entry& entry = known.mapped();
  for (const std::string& name : entry.groups) {
    Group& group = groups_.at(name);
    Line& line = entry.has_started ? group.started : group.waiting;
    line.erase({entry.age, key});
    if (group.started.empty() && group.waiting.empty()) groups_.erase(name);
  }
}

void WorkOrder::remove_unlisted(const WorkloadType& type, std::uint64_t list) {
  std::vector<std::string> gone;
  for (const auto& [key, entry] : entries_)
    if (entry.type == &type && entry.list < list) gone.push_back(key);
  for (const std::string& key : gone) remove(key);
}

void WorkOrder::describe(const Workload& workload, Requirement& requirement) const {
  if (!requirement.has_ordered_work()) return;
  const auto entry = entries_.find(workload.key());
  requirement.work = entry == entries_.end() ? WorkAge{workload.created, WorkAge::no_sequence} : entry->second.age;
  const auto group = groups_.find(group_name(workload, requirement));
  const bool any_has_started = group != groups_.end() && !group->second.started.empty();
  requirement.is_overtaken = any_has_started && is_older(requirement.work, group->second.started.rbegin()->first);
}

std::vector<std::string> WorkOrder::tied_with(const Workload& workload, const Requirement& requirement) const {
  std::vector<std::string> keys;
  const auto group = requirement.has_ordered_work() ? groups_.find(group_name(workload, requirement)) : groups_.end();
  if (group == groups_.end()) return keys;
  for (const Line* line : {&group->second.started, &group->second.waiting}) {
    for (auto it = line->lower_bound({{workload.created, WorkAge::no_sequence}, {}});
         it != line->end() && it->first.created == workload.created; ++it)
      if (!is_older(it->first, requirement.work) && !is_older(requirement.work, it->first)) keys.push_back(it->second);
  }
  std::erase(keys, workload.key());
  return keys;
}

std::vector<std::string> WorkOrder::newer_than(const Workload& workload, const Requirement& requirement,
                                               std::size_t limit) const {
  std::vector<std::string> keys;
  const auto group = requirement.has_ordered_work() ? groups_.find(group_name(workload, requirement)) : groups_.end();
  if (group == groups_.end()) return keys;
  for (const auto& [age, key] : std::views::reverse(group->second.waiting)) {
    if (keys.size() == limit || !is_older(requirement.work, age)) break;
    keys.push_back(key);
  }
  return keys;
}

}  // namespace konductor::jobs
