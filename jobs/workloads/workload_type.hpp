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

/// A fact about an object: one of its conditions, labels or fields has one of these values.
struct Sign {
  enum class Source { condition, label, field };
  Source source = Source::condition;
  std::string name;  // type of the condition, key of the label, or dotted path of the field
  std::vector<FieldValue> values;
  std::string if_set = {};  // dotted path of a field without which the sign does not count; empty: none
};

/// A type of objects that create no Pods while one of their fields holds them. Comments call all of them Jobs, and
/// say "suspended" for held. default_types.yaml has the built-in types.
struct WorkloadType {
  /// Values of the hold's field that end the object, but still run its cleanup.
  struct GracefulCancel {
    std::vector<FieldValue> values;
    /// Dotted path of a list. If the parent of the list is absent, the cleanup is defined elsewhere, and is unknown.
    std::string cleanup;
  };
  struct Hold {
    std::string path;       // dotted
    FieldValue value;       // never absent
    FieldValue start;       // that this program writes to start the object
    FieldValue cancel;      // ends the object without a Pod; absent: there is no such value
    bool ends_pods = true;  // false: holding a started object only pauses it, and it keeps its claims
    GracefulCancel graceful = {};
  };
  /// The number of Pods that run at once: the product of these fields, summed over the elements of `each`.
  struct Count {
    std::string each;                  // empty: the object itself
    std::vector<std::string> product;  // empty: the Pods cannot be counted. A missing field counts as 1
  };
  struct Pods {
    std::string uid_label;   // has the UID of the object. With a name_label it only tells namesakes apart
    std::string name_label;  // has the name of the object
    std::map<std::string, std::string> labels;
    /// The type of the objects that create the Pods, and have the same labels. Null: the object creates them itself.
    std::shared_ptr<const WorkloadType> through;
    Count count;
    /// The object can create others of its type. They and their Pods get all its labels, but their own uid_label.
    bool nested = false;
  };

  std::string kind;
  std::string singular;  // the kind in lower case
  kube::Resource resource;
  Hold hold;
  std::vector<Sign> finished;     // any of them: it creates no more Pods
  std::vector<Sign> succeeded;    // any of them; empty: it never counts as a success
  std::vector<Sign> failed = {};  // any of them overrules `succeeded`
  Pods pods;
  std::vector<std::string> skip_if_label;     // an object with one of these labels is a child, and its parent asks
  std::vector<Sign> required;                 // all of them, or the object cannot wait; all are fields
  bool can_restart = false;                   // a finished object can run again
  bool started_by_kueue = true;               // false: Kueue's label on the object is for its Pods
  std::vector<std::string> later_gates = {};  // only for Pods: scheduling gates that other controllers open after ours

  /// Only a batch/v1 Job has a Pod template that this program writes, and can be ended by a
  /// write of its status.
  [[nodiscard]] bool is_batch_job() const { return resource.group == "batch" && resource.plural == "jobs"; }
  /// A Pod is held by its scheduling gates, so it has no `hold`, no signs and no `pods`.
  [[nodiscard]] bool is_pod() const { return resource.group.empty() && resource.plural == "pods"; }
  /// Returns whether every cluster has this type.
  [[nodiscard]] bool is_native() const { return is_batch_job() || is_pod(); }
  [[nodiscard]] bool can_be_cancelled() const { return !std::holds_alternative<std::monostate>(hold.cancel); }
  /// Returns whether this program can make a waiting object fail.
  [[nodiscard]] bool can_be_failed() const { return is_batch_job() || can_be_cancelled(); }
  [[nodiscard]] std::string api_version() const { return (is_pod() ? "" : resource.group + "/") + resource.version; }
  /// Returns the subcommand of `konductor` that serves this type.
  [[nodiscard]] const char* program() const { return is_pod() ? "pods" : "jobs"; }
  /// Returns what messages call any workload of that program.
  [[nodiscard]] const char* noun() const { return is_pod() ? "Pod" : "Job"; }
  /// Returns "KIND.GROUP".
  [[nodiscard]] std::string full_kind() const { return kind + "." + resource.group; }
};

[[nodiscard]] nlohmann::json to_json(const FieldValue& value);

/// Returns the value as people write it in YAML, for messages.
[[nodiscard]] std::string to_string(const FieldValue& value);

/// Returns whether the field at this path has the value.
[[nodiscard]] bool has_value(const nlohmann::json& object, const std::string& path, const FieldValue& value);

[[nodiscard]] bool shows(const nlohmann::json& object, const Sign& sign);

/// Returns "PATH must be A or B" for a sign of WorkloadType::required.
[[nodiscard]] std::string requirement_of(const Sign& sign);

}  // namespace konductor::jobs
