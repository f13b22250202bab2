#pragma once

#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/workload.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

/// Changes to the Pods of a GraphWorld.
namespace konductor::kondctl::test {

inline constexpr const char* db_gate = "widget.sync.konductor.io/db";

inline void annotate(nlohmann::json& pod, const jobs::StringMap& annotations) {
  for (const auto& [key, value] : annotations) pod["metadata"]["annotations"][jobs::prefix + key] = value;
}

inline nlohmann::json& gated(nlohmann::json& pod, const std::vector<std::string>& gates = {db_gate}) {
  pod["status"] = R"({"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False"}]})"_json;
  for (const std::string& gate : gates) pod["spec"]["schedulingGates"].push_back({{"name", gate}});
  return pod;
}

inline nlohmann::json& replica(nlohmann::json& pod, const std::string& deployment = "web") {
  pod["metadata"]["labels"]["pod-template-hash"] = "5f";
  pod["metadata"]["ownerReferences"] =
      R"([{"apiVersion": "apps/v1", "kind": "ReplicaSet", "uid": "rs", "controller": true}])"_json;
  pod["metadata"]["ownerReferences"][0]["name"] = deployment + "-5f";
  return pod;
}

}  // namespace konductor::kondctl::test
