#include "jobs/manifests/restore_rules.hpp"

#include "jobs/manifests/job_guards.hpp"
#include "jobs/workloads/keys.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

// Velero applies each resource modifier whose conditions match an object of the backup, in the order of the list. So a
// later rule overrides the patch of an earlier one.
namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr const char* restore_status_annotation = "velero.io/restore-status";  // from Velero 1.16 on

json label_test(const std::string& key, const char* test) {
  return {{"key", key}, {"operator", test}};
}

/// The rule applies if the labels pass all tests, and the field that suspends the type has the value `only_if`, if any.
json modifier_rule(const WorkloadType& type, const json& labels, const FieldValue& only_if, const json& patch) {
  json conditions = {{"groupResource", kube::to_string(type.resource)}};
  if (!labels.empty()) conditions["labelSelector"]["matchExpressions"] = labels;
  if (!std::holds_alternative<std::monostate>(only_if)) {
    std::string pointer = "/" + type.hold.path;
    std::ranges::replace(pointer, '.', '/');
    conditions["matches"] = json::array({{{"path", pointer}, {"value", to_string(only_if)}}});
  }
  return {{"conditions", std::move(conditions)}, {"mergePatches", json::array({{{"patchData", patch.dump()}}})}};
}

/// The patch also lets Velero restore the status if that shows the object's end. Velero removes the status before it
/// matches a rule, so no rule can select only finished objects.
json suspending_patch(const WorkloadType& type) {
  json patch = hold_patch(type, type.hold.value);
  const bool ends_by_label =
      std::ranges::all_of(type.finished, [](const MatchRule& rule) { return rule.source == MatchRule::Source::label; });
  // Velero restores no complete Job, and the status of a running Job counts Pods that are gone.
  if (!type.is_batch_job() && !ends_by_label) patch["metadata"]["annotations"][restore_status_annotation] = "true";
  return patch;
}

/// Velero restores a child without its owner, and maybe before its parent. So the rule recognizes a child by its field
/// manager, which is the first in managedFields, because the API server sorts the entries of server-side apply to the
/// front. The parent's controller resumes the child later.
json child_rule(const WorkloadType::Child& child) {
  json rule = modifier_rule(*child.type, json::array(), /*only_if=*/{}, suspending_patch(*child.type));
  rule["conditions"]["matches"][0] = {{"path", "/metadata/managedFields/0/manager"}, {"value", child.field_manager}};
  return rule;
}

void add_suspending_rules(const WorkloadType& type, const std::string& key, json& rules) {
  json labels = json::array({label_test(key, "Exists")});
  for (const auto& of_child : type.skip_if_label) labels.push_back(label_test(of_child, "DoesNotExist"));
  json patch = suspending_patch(type);
  rules.push_back(modifier_rule(type, labels, /*only_if=*/{}, patch));
  // Also make Kueue wait for Konductor again. The patch overwrites Kueue's annotation, so it is only for objects that
  // Kueue has started: their annotation names no other controller.
  if (!type.started_by_kueue || std::holds_alternative<std::monostate>(type.hold.start)) return;
  labels.push_back(label_test(queue_label, "Exists"));
  patch = {{"metadata", {{"annotations", {{admission_annotation, admission_name}}}}}};
  rules.push_back(modifier_rule(type, labels, type.hold.start, patch));
}

}  // namespace

json restore_rules(std::span<const core::KindDeclaration> kinds, std::span<const WorkloadType> types) {
  json rules = json::array();
  for (const auto& type : types) {
    // A label selector has no "or", so each label that makes a workload wait needs rules of its own.
    for (const auto& key : label_keys(kinds)) add_suspending_rules(type, key, rules);
    if (type.child.type) rules.push_back(child_rule(type.child));
    if (!type.can_be_cancelled()) continue;
    // A cancelled object stays cancelled. Velero matches each rule against the object as it is in the backup.
    const json cancel = hold_patch(type, type.hold.cancel);
    rules.push_back(modifier_rule(type, json::array(), type.hold.cancel, cancel));
    // A graceful cancel becomes a plain one, because the cleanup steps of the restored object would run without claims.
    for (const auto& value : type.hold.graceful.values)
      for (const auto& key : label_keys(kinds))
        rules.push_back(modifier_rule(type, json::array({label_test(key, "Exists")}), value, cancel));
  }
  return {{"version", "v1"}, {"resourceModifierRules", std::move(rules)}};
}

}  // namespace konductor::jobs
