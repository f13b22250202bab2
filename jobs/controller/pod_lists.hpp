#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <set>
#include <string>

/// Finds out whether a Pod of a Job that is over still runs. If other Jobs create its Pods, these are looked at first.
namespace konductor::jobs {

/// The result of a list of the objects that create the Pods of one workload. Pages are added as they come.
struct Members {
  bool may_create_pods = false;
  std::set<std::string> others;  // UIDs of earlier and later workloads of this name
};

/// Lists the objects that create the Pods. Only for types that have WorkloadType::Pods::through.
[[nodiscard]] kube::Request list_members(const KeptClaim& claim, const kube::PagedList& pages);
[[nodiscard]] Members with_page(Members members, const KeptClaim& claim, const nlohmann::json& page);
/// Returns the label selector of the Pods, if `members` shows that no more are created. Otherwise returns an empty
/// text.
[[nodiscard]] std::string selector_of_pods(const KeptClaim& claim, const Members& members);
/// Returns the label selector of the Pods of a Job that creates them itself, else an empty text.
[[nodiscard]] std::string selector_of_pods(const KeptClaim& claim);

/// Returns how many lists show what a Job has left in nested Jobs: these Jobs, then their members, then their Pods. A
/// list counts only after the one before it has shown nothing that goes on. The result is 0 if the type cannot nest.
[[nodiscard]] std::size_t nested_lists(const KeptClaim& claim);
/// `index` is below nested_lists(). The last list is of one Pod, and has no pages.
[[nodiscard]] kube::Request list_nested(const KeptClaim& claim, std::size_t index, const kube::PagedList& pages);
/// Returns whether this page of list_nested() shows nothing that runs or can create a Pod.
[[nodiscard]] bool shows_nested_ended(const KeptClaim& claim, std::size_t index, const nlohmann::json& list);

}  // namespace konductor::jobs
