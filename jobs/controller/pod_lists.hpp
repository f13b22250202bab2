#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <set>
#include <string>

/// The list requests by which TerminationCheck finds the Pods of a workload that is over. Some workloads create their
/// Pods through child objects, as a JobSet does through Jobs.
namespace konductor::jobs {

struct ChildSummary {  // what a list of the children of one workload has shown so far
  bool may_create_pods = false;
  std::set<std::string> others;  // UIDs of earlier and later workloads with the same name, whose Pods do not count
};

/// Only for types that have WorkloadType::Pods::through.
[[nodiscard]] kube::Request list_children(const ManagedClaim& claim, const kube::PagedList& pages);
/// Returns `children`, updated by one page of list_children(). An unreadable page counts as "may create Pods".
[[nodiscard]] ChildSummary with_page(ChildSummary children, const ManagedClaim& claim, const nlohmann::json& page);
/// Returns the label selector of the Pods if the children create no more Pods, else an empty string.
[[nodiscard]] std::string selector_of_pods(const ManagedClaim& claim, const ChildSummary& children);
/// Returns the label selector of the Pods of a workload that creates them itself, else an empty string.
[[nodiscard]] std::string selector_of_pods(const ManagedClaim& claim);

/// Returns how many lists check the nested workloads; 0 if the type has none. First come those workloads, then any
/// children, then the Pods.
[[nodiscard]] std::size_t nested_lists(const ManagedClaim& claim);
/// `index` is less than nested_lists(). The last list fetches at most one Pod, so it has no pages.
[[nodiscard]] kube::Request list_nested(const ManagedClaim& claim, std::size_t index, const kube::PagedList& pages);
/// Returns whether this page of list_nested() shows nothing that runs or can create a Pod.
[[nodiscard]] bool shows_nested_ended(const ManagedClaim& claim, std::size_t index, const nlohmann::json& list);

}  // namespace konductor::jobs
