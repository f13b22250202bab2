#include "jobs/remains.hpp"

#include "kube/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace konductor::jobs {

kube::Request list_members(const KeptClaim& claim) {
  kube::ListOptions options;
  options.label_selector = claim.type->name_label + "=" + claim.job_name;
  options.limit = 0;
  return kube::list(workload_types().front().resource, claim.claim.metadata.name.ns, options);
}

std::string selector_of_pods(const KeptClaim& claim, const nlohmann::json& members) {
  const auto& type = *claim.type;
  const auto* items = kube::member(members, "items");
  if (items == nullptr || !items->is_array()) return {};
  std::set<std::string> others;  // UIDs of earlier and later objects of this name
  for (const auto& item : *items) {
    const auto member = parse_job(item);
    if (!member) return {};
    const auto uid = member->labels.find(type.uid_label);
    if (uid != member->labels.end() && uid->second != claim.job_uid) {
      others.insert(uid->second);
    } else if (!member->is_over() && !member->suspended) {
      return {};
    }
  }
  std::string selector = type.name_label + "=" + claim.job_name;
  if (others.empty()) return selector;
  std::string list;
  for (const auto& uid : others) list += (list.empty() ? "" : ",") + uid;
  return selector + "," + type.uid_label + " notin (" + list + ")";
}

std::string selector_of_pods(const KeptClaim& claim) {
  return claim.type->name_label.empty() ? claim.type->uid_label + "=" + claim.job_uid : "";
}

}  // namespace konductor::jobs
