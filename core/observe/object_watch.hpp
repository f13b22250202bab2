#pragma once

#include "core/model/plan.hpp"
#include "core/observe/watch_target.hpp"
#include "kube/client/store.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/json_path.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace konductor::core {

/// Names of fields as decisions write them: "status.phase", "{.status.conditions[0].type}".
using FieldNames = std::set<std::string>;

/// An observed object, reduced to the fields that decisions read.
struct KeptObject {
  std::string uid;
  std::map<std::string, std::string> values;  // JSON texts by the names of the fields; absent fields are left out
  FieldNames cut = {};                        // the JSONPaths that match more values than are kept
  bool has_status = false;                    // it has a status that is not empty
  bool operator==(const KeptObject&) const = default;
};

/// The objects that one watch shows. It keeps only the objects and fields for which it was started.
class ObjectWatch {
 public:
  static constexpr std::size_t most_objects = 1000;  // if there are more, decisions see `too_many`

  /// Only the objects in `names` are kept. Empty: all objects are.
  ObjectWatch(WatchTarget target, std::set<std::string> names, const FieldNames& fields);

  /// The changes that an event made for decisions.
  struct Change {
    bool all = false;                // every object may have changed
    std::vector<std::string> names;  // the objects that have changed
    std::optional<KeptObject> last;  // the last state of names[0], which was deleted
  };
  Change apply(const kube::ViewEvent& event);

  [[nodiscard]] const WatchTarget& target() const { return target_; }
  /// Returns whether this watch was started for this object and these fields. An empty name means all objects that a
  /// selector finds.
  [[nodiscard]] bool has(const std::string& name, const FieldNames& fields) const;
  /// Returns true if objects were kept without fields, because there were too many, and now there are few enough. Only
  /// a new list has the missing fields.
  [[nodiscard]] bool is_incomplete() const { return bare_ && objects().size() <= most_objects; }
  /// Returns whether the watch has shown its objects, or a reason why there are none to show.
  [[nodiscard]] bool is_answered() const { return store_.is_synced() || trouble_ != ObservedState::present; }
  /// Returns `present` if find() and objects() show what exists. Otherwise returns the reason why they do not.
  [[nodiscard]] ObservedState state() const;
  /// Returns the server's message about why there is no answer, or nothing to show.
  [[nodiscard]] const std::string& message() const { return message_; }
  [[nodiscard]] const KeptObject* find(const std::string& name) const;
  [[nodiscard]] const std::map<std::string, KeptObject>& objects() const { return store_.objects(); }

 private:
  using Objects = std::map<std::string, KeptObject>;  // by name

  [[nodiscard]] KeptObject reduce(const nlohmann::json& whole) const;
  bool take(Objects& objects, const std::string& name, const nlohmann::json& object) const;
  Change drop(const kube::ViewEvent& event);
  Change finish_list();
  Change fail(const kube::ViewEvent& event);

  WatchTarget target_;
  std::set<std::string> names_;
  std::map<std::string, std::optional<kube::JsonPath>> fields_;  // nullopt: the field is a path with dots
  kube::Store<Objects> store_;
  bool bare_ = false;                               // some objects have no fields, because there were too many
  ObservedState trouble_ = ObservedState::present;  // `present`: no trouble
  std::string message_;
};

}  // namespace konductor::core
