#include "jobs/claims/work_order.hpp"

#include <algorithm>

namespace konductor::jobs {
namespace {

using core::WorkAge;

std::string rivals_name(const Workload& job, const Requirement& need) {
  return job.name.ns + " " + to_string(need) + " " + need.fields.at(need.kind->identity_field);
}

bool is_older(const WorkAge& age, const WorkAge& other) {
  return age < other && (age.created != other.created || age.sequence != WorkAge::no_sequence);
}

/// A Job that has only given claims back has the started_annotation too. But it says why it waits, or was ended.
bool has_begun_work(const Workload& job) {
  return job.has_annotation(started_annotation) && !job.has_annotation(waiting_annotation) &&
         (!job.suspended || job.finished);
}

}  // namespace

std::vector<std::string> WorkOrder::put(const Workload& job, const std::vector<Requirement>& needs, Sighting sighting) {
  const std::string key = job.key();
  const bool is_seen = sighting.is_creation && job.rv != 0;
  Member member{job.type, {job.created, is_seen ? static_cast<std::int64_t>(job.rv) : WorkAge::no_sequence}};
  if (const auto known = members_.find(key); known != members_.end()) member = known->second;
  remove(key);
  const bool starts = !member.has_started && has_begun_work(job);
  member.list = sighting.list;
  // The work that has begun stays the same, whatever the Job asks for later.
  if (!member.has_started) {
    member.groups.clear();
    member.has_started = starts;
    for (const Requirement& need : needs)
      if (need.has_ordered_work() && (starts || !job.is_over())) member.groups.push_back(rivals_name(job, need));
  }
  std::vector<std::string> overtaken;
  for (const std::string& name : member.groups) {
    Group& group = groups_[name];
    // Those before the newest Job that had started were overtaken by that one.
    const WorkAge from{group.started.empty() ? 0 : group.started.rbegin()->first.created, WorkAge::no_sequence};
    for (auto one = group.waiting.lower_bound({from, {}});
         starts && one != group.waiting.end() && one->first < member.age; ++one)
      overtaken.push_back(one->second);
    (member.has_started ? group.started : group.waiting).emplace(member.age, key);
  }
  if (!member.groups.empty()) members_.emplace(key, std::move(member));
  return overtaken;
}

void WorkOrder::remove(const std::string& key) {
  const auto known = members_.extract(key);
  if (!known) return;
  const Member& member = known.mapped();
  for (const std::string& name : member.groups) {
    Group& group = groups_.at(name);
    (member.has_started ? group.started : group.waiting).erase({member.age, key});
    if (group.started.empty() && group.waiting.empty()) groups_.erase(name);
  }
}

void WorkOrder::remove_unlisted(const WorkloadType& type, std::uint64_t list) {
  std::vector<std::string> gone;
  for (const auto& [key, member] : members_)
    if (member.type == &type && member.list < list) gone.push_back(key);
  for (const std::string& key : gone) remove(key);
}

void WorkOrder::describe(const Workload& job, Requirement& need) const {
  if (!need.has_ordered_work()) return;
  const auto member = members_.find(job.key());
  need.work = member == members_.end() ? WorkAge{job.created, WorkAge::no_sequence} : member->second.age;
  const auto group = groups_.find(rivals_name(job, need));
  need.is_overtaken = group != groups_.end() && !group->second.started.empty() &&
                      is_older(need.work, group->second.started.rbegin()->first);
}

std::vector<std::string> WorkOrder::tied_with(const Workload& job, const Requirement& need) const {
  std::vector<std::string> keys;
  const auto group = need.has_ordered_work() ? groups_.find(rivals_name(job, need)) : groups_.end();
  if (group == groups_.end()) return keys;
  for (const Line* line : {&group->second.started, &group->second.waiting}) {
    for (auto one = line->lower_bound({{job.created, WorkAge::no_sequence}, {}});
         one != line->end() && one->first.created == job.created; ++one)
      if (!is_older(one->first, need.work) && !is_older(need.work, one->first)) keys.push_back(one->second);
  }
  std::erase(keys, job.key());
  return keys;
}

}  // namespace konductor::jobs
