#include "jobs/controller/pod_lists.hpp"

#include "core/decision/running_pods.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

// The functions take a claim, because the workload may be deleted, and the claim still has its name, UID and type.
namespace konductor::jobs {

namespace {

/// The selector may also match the Pods and children of other workloads with the same name.
std::string widest_selector(const ManagedClaim& claim) {
  const auto& pods = claim.type->pods;
  std::string selector =
      pods.name_label.empty() ? pods.uid_label + "=" + claim.workload_uid : pods.name_label + "=" + claim.workload_name;
  for (const auto& [key, value] : pods.labels) selector.append(",").append(key).append("=").append(value);
  return selector;
}

/// Returns null for the list of the Pods.
const WorkloadType* type_in_nested_list(const ManagedClaim& claim, std::size_t index) {
  if (index == 0) return claim.type;
  return index == 1 ? claim.type->pods.through.get() : nullptr;
}

}  // namespace

kube::Request list_children(const ManagedClaim& claim, const kube::PagedList& pages) {
  kube::ListOptions options;
  options.label_selector = widest_selector(claim);
  pages.set_next_page(options);
  return kube::list(claim.type->pods.through->resource, claim.claim.metadata.name.ns, options);
}

ChildSummary with_page(ChildSummary children, const ManagedClaim& claim, const nlohmann::json& page) {
  const auto& pods = claim.type->pods;
  const auto* items = kube::find_field(page, "items");
  if (items == nullptr || !items->is_array()) return {.may_create_pods = true, .others = {}};
  for (const auto& item : *items) {
    const auto child = parse_workload(item, *pods.through);
    if (!child) return {.may_create_pods = true, .others = {}};
    // A child with another UID belongs to another workload of the same name.
    const auto uid = child->labels.find(pods.uid_label);
    if (uid != child->labels.end() && uid->second != claim.workload_uid)
      children.others.insert(uid->second);
    else if ((!child->is_over() && !child->suspended) || child->has_remote_pods)
      children.may_create_pods = true;
  }
  return children;
}

std::string selector_of_pods(const ManagedClaim& claim, const ChildSummary& children) {
  if (children.may_create_pods) return {};
  if (children.others.empty()) return widest_selector(claim);
  return fmt::format("{},{} notin ({})", widest_selector(claim), claim.type->pods.uid_label,
                     fmt::join(children.others, ","));
}

std::string selector_of_pods(const ManagedClaim& claim) {
  return claim.type->pods.through == nullptr ? widest_selector(claim) : "";
}

std::size_t nested_lists(const ManagedClaim& claim) {
  const auto& pods = claim.type->pods;
  if (!pods.nested) return 0;
  return pods.through == nullptr ? 2 : 3;
}

kube::Request list_nested(const ManagedClaim& claim, std::size_t index, const kube::PagedList& pages) {
  const auto& ns = claim.claim.metadata.name.ns;
  kube::ListOptions options;
  options.label_selector = fmt::format("{}={}", run_label, claim.workload_uid);
  pages.set_next_page(options);
  const auto* type = type_in_nested_list(claim, index);
  return type == nullptr ? core::list_running_pod(ns, options.label_selector) : kube::list(type->resource, ns, options);
}

bool shows_nested_ended(const ManagedClaim& claim, std::size_t index, const nlohmann::json& list) {
  const auto* type = type_in_nested_list(claim, index);
  if (type == nullptr) return !core::shows_running_pod(list);
  const auto* items = kube::find_field(list, "items");
  if (items == nullptr || !items->is_array()) return false;
  return std::ranges::all_of(*items, [type](const nlohmann::json& item) {
    const auto nested = parse_workload(item, *type);
    return nested && (nested->is_over() || nested->suspended);
  });
}

}  // namespace konductor::jobs
