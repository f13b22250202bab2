#pragma once

#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace konductor::jobs {

/// The value of a field. std::monostate: the field is absent.
using FieldValue = std::variant<std::monostate, bool, std::string>;

/// A test of an object: a condition, label or field has one of `values`.
struct MatchRule {
  enum class Source { condition, label, field };
  Source source = Source::condition;
  std::string name;  // type of the condition, key of the label, or dotted path of the field
  std::vector<FieldValue> values;
  std::string if_set = {};  // dotted path of a field that must also be set; empty: none
};

/// A type of workload, such as the batch/v1 Job, with a field that suspends it.
struct WorkloadType {
  /// Values of the field Hold::path that end the object, but still run its cleanup.
  struct GracefulCancel {
    std::vector<FieldValue> values;
    /// Dotted path of the list of cleanup steps. If the list's parent is absent, the cleanup is defined elsewhere.
    std::string cleanup;
  };
  /// The field that suspends ("holds") an object, and its values.
  struct Hold {
    std::string path;       // dotted
    FieldValue value;       // suspends the object; never absent
    FieldValue start;       // starts the object
    FieldValue cancel;      // ends the object without a Pod; absent: there is no such value
    bool ends_pods = true;  // false: suspending a started object only pauses it, and it keeps its claims
    GracefulCancel graceful = {};
  };
  /// The number of Pods that run at once: the product of these fields, summed over the elements of `each`.
  struct Count {
    std::string each;                  // empty: the object itself
    std::vector<std::string> product;  // empty: the Pods cannot be counted. A missing field counts as 1
  };
  struct Pods {              // how to find and count the Pods of an object
    std::string uid_label;   // the label with the object's UID; with name_label, it excludes others of that name
    std::string name_label;  // the label with the object's name
    std::map<std::string, std::string> labels;  // more labels that all its Pods have
    /// The type of the child objects that create the Pods and have the same labels. Null: there are no such children.
    std::shared_ptr<const WorkloadType> through;
    Count count;
    /// The object can create objects of its own type. They and their Pods inherit all its labels except uid_label.
    bool nested = false;
    /// If there are rules and none matches, the object's controller may be in the middle of a slow submission, which
    /// creates a Pod even after a suspension or deletion.
    std::vector<MatchRule> not_submitting = {};
  };
  /// An object that the type's controller creates, and keeps suspended for as long as its parent is suspended.
  struct Child {
    std::shared_ptr<const WorkloadType> type;  // null: there is no such child
    std::string field_manager;                 // the name under which that controller applies the child
  };

  std::string kind;
  std::string singular;  // the kind in lower case
  kube::Resource resource;
  Hold hold;
  std::vector<MatchRule> finished;     // if any rule matches, the object creates no more Pods
  std::vector<MatchRule> succeeded;    // if any rule matches, it has succeeded
  std::vector<MatchRule> failed = {};  // if any rule matches, it has not succeeded after all
  Pods pods;
  Child child = {};
  std::vector<std::string> skip_if_label;     // such a label marks a child, whose parent has the claims
  std::vector<MatchRule> required;            // rules about fields; the object can wait only if all match
  bool can_restart = false;                   // a finished object can run again
  bool new_spec_is_new_run = false;           // each spec that waits must meet its dependencies itself
  bool started_by_kueue = true;               // false: Kueue's label on the object is for its Pods
  std::vector<std::string> later_gates = {};  // only for Pods: scheduling gates that other controllers open after ours

  /// Only for a batch/v1 Job does this controller write the Pod template, and end the workload through its status.
  [[nodiscard]] bool is_batch_job() const { return resource.group == "batch" && resource.plural == "jobs"; }
  /// A Pod waits behind scheduling gates, so its type has no `hold`, no rules and no `pods`.
  [[nodiscard]] bool is_pod() const { return resource.group.empty() && resource.plural == "pods"; }
  [[nodiscard]] bool is_native() const { return is_batch_job() || is_pod(); }  // every cluster has this type
  [[nodiscard]] bool can_be_cancelled() const { return !std::holds_alternative<std::monostate>(hold.cancel); }
  [[nodiscard]] bool can_be_failed() const { return is_batch_job() || can_be_cancelled(); }  // by this controller
  [[nodiscard]] std::string api_version() const { return (is_pod() ? "" : resource.group + "/") + resource.version; }
  /// Returns the subcommand of `konductor` that serves this type.
  [[nodiscard]] const char* program() const { return is_pod() ? "pods" : "jobs"; }
  [[nodiscard]] const char* noun() const { return is_pod() ? "Pod" : "Job"; }  // for messages
  [[nodiscard]] std::string full_kind() const { return kind + "." + resource.group; }
};

[[nodiscard]] nlohmann::json to_json(const FieldValue& value);

[[nodiscard]] nlohmann::json hold_patch(const WorkloadType& type, const FieldValue& value);

/// Returns the value as users write it in YAML, for messages.
[[nodiscard]] std::string to_string(const FieldValue& value);

[[nodiscard]] bool has_value(const nlohmann::json& object, const std::string& path, const FieldValue& value);

[[nodiscard]] bool matches(const nlohmann::json& object, const MatchRule& rule);

/// Returns "PATH must be A or B" for a rule of WorkloadType::required.
[[nodiscard]] std::string describe_rule(const MatchRule& rule);

}  // namespace konductor::jobs
