#pragma once

#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::jobs {

/// Knows which Jobs have the same primitive and identity, and in which order they were created. That includes Jobs
/// which have ended, and so have no claim.
class WorkOrder {
 public:
  struct Sighting {
    std::uint64_t list = 0;    // number of the list or watch
    bool is_creation = false;  // the Job's resourceVersion is its first one
  };

  /// Takes a new state of a Job. Returns the keys of the waiting Jobs that it has overtaken by its start.
  std::vector<std::string> put(const Workload& job, const std::vector<Requirement>& needs, Sighting sighting);
  void remove(const std::string& key);
  /// Removes the Jobs of this type that the list with this number has lacked.
  void remove_unlisted(const WorkloadType& type, std::uint64_t list);

  /// Sets Requirement::work and Requirement::is_overtaken.
  void describe(const Workload& job, Requirement& need) const;
  /// Returns the keys of the other Jobs of the same second that may be older or newer.
  [[nodiscard]] std::vector<std::string> tied_with(const Workload& job, const Requirement& need) const;

 private:
  struct Member {
    const WorkloadType* type = nullptr;
    core::WorkAge age;
    std::uint64_t list = 0;
    bool has_started = false;
    std::vector<std::string> groups = {};
  };
  using Line = std::set<std::pair<core::WorkAge, std::string>>;  // keys of Jobs, the oldest first
  struct Group {
    Line waiting;
    Line started;
  };

  std::map<std::string, Member> members_;  // by the keys of the Jobs
  std::map<std::string, Group> groups_;    // by namespace, primitive and identity
};

}  // namespace konductor::jobs
