#pragma once

#include "jobs/claims/requirements.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::jobs {

/// Orders by creation the workloads that share a primitive and an identity, so that newer work can displace older work.
/// A waiting workload is "overtaken" once a newer one of its group has started. The order includes workloads that have
/// ended and have no claim left.
class WorkOrder {
 public:
  struct Sighting {            // how the watch has shown a workload
    std::uint64_t list = 0;    // the number of the current LIST
    bool is_creation = false;  // the workload's resourceVersion is its first one
  };

  /// Records a new state of a workload. If it has just started, returns the keys of older workloads that still wait.
  std::vector<std::string> put(const Workload& workload, const std::vector<Requirement>& requirements,
                               Sighting sighting);
  void remove(const std::string& key);
  void remove_unlisted(const WorkloadType& type, std::uint64_t list);  // those that the LIST with this number lacks

  /// Sets Requirement::work and Requirement::is_overtaken.
  void describe(const Workload& workload, Requirement& requirement) const;
  /// Returns the keys of the workloads from the same second whose order relative to this workload is unknown.
  [[nodiscard]] std::vector<std::string> tied_with(const Workload& workload, const Requirement& requirement) const;
  /// Returns the keys of at most `limit` waiting workloads that are newer than this workload, the newest first.
  [[nodiscard]] std::vector<std::string> newer_than(const Workload& workload, const Requirement& requirement,
                                                    std::size_t limit) const;

 private:
  struct Entry {
    const WorkloadType* type = nullptr;
    core::WorkAge age;  // the creation second, then the first resourceVersion if that was seen
    std::uint64_t list = 0;
    bool has_started = false;
    std::vector<std::string> groups = {};  // keys of groups_
  };
  using Line = std::set<std::pair<core::WorkAge, std::string>>;  // workload keys, oldest first
  struct Group {
    Line waiting;
    Line started;
  };

  std::map<std::string, Entry> entries_;  // by workload key
  std::map<std::string, Group> groups_;   // by namespace, primitive and identity
};

}  // namespace konductor::jobs
