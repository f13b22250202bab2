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
#include <utility>
#include <vector>

namespace konductor::core {

/// Names of fields as a plugin's decisions ask for them: "status.phase", "{.status.conditions[0].type}".
using FieldNames = std::set<std::string>;

/// An observed object, reduced to the fields that decisions read.
struct CachedObject {
  std::string uid;
  std::map<std::string, std::string> values;  // JSON texts by the names of the fields; absent fields are left out
  FieldNames cut = {};                        // the JSONPaths whose list of matches was truncated
  bool has_status = false;                    // it has a status that is not empty
  bool operator==(const CachedObject&) const = default;

  [[nodiscard]] std::size_t bytes() const;  // about how much memory it takes
};

/// Cached objects, with their memory use in total and by field.
struct CachedObjects {
  std::map<std::string, CachedObject> by_name;
  std::map<std::string, std::size_t> field_bytes;
  std::size_t bytes = 0;

  void add(const std::string& name, CachedObject object);
  bool remove(const std::string& name);
};

/// The cache of one watch. It stores only the fields that were passed to the constructor. If they take too much memory,
/// it evicts the largest field from all objects, so that readers of the other fields are not affected.
class ObjectWatch {
 public:
  static constexpr std::size_t max_objects = 1000;  // if there are more, decisions see `too_many`
  static constexpr std::size_t max_bytes = std::size_t{32} << 20U;

  ObjectWatch(WatchTarget target, const FieldNames& fields);

  /// The changes that an event made for decisions.
  struct Change {
    bool all = false;                  // every object may have changed
    std::vector<std::string> names;    // the objects that have changed
    std::optional<CachedObject> last;  // the last state of names[0], which was deleted
  };
  Change apply(const kube::ViewEvent& event);

  /// Returns about how much memory the objects take. During a list, the previous objects do not count.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  /// Returns the part of these bytes that evict_largest() would free.
  [[nodiscard]] std::size_t largest_bytes() { return largest().second; }
  /// Evicts the largest field. If the objects without any fields are larger still, the whole watch is given up.
  void evict_largest() { evict(largest().first); }
  [[nodiscard]] bool is_given_up() const { return is_given_up_; }
  [[nodiscard]] bool has_evicted(const FieldNames& fields) const;
  /// Returns about how many bytes these fields of all objects take.
  [[nodiscard]] std::size_t bytes_of(const FieldNames& fields) const;

  [[nodiscard]] const WatchTarget& target() const { return target_; }
  [[nodiscard]] bool has(const FieldNames& fields) const;  // whether this watch was started for these fields
  /// Objects beyond max_objects are cached without fields. Returns true if all fit again, so a new list is needed.
  [[nodiscard]] bool is_incomplete() const { return has_too_many_ && objects().size() <= max_objects; }
  /// Returns whether the first list has completed, or was refused.
  [[nodiscard]] bool has_result() const { return state() != ObservedState::unsynced; }
  /// Returns `present` if find() and objects() show what exists. Otherwise returns the reason why they do not.
  [[nodiscard]] ObservedState state() const;
  /// Returns the API server's last error message, or an empty string.
  [[nodiscard]] const std::string& message() const { return message_; }
  [[nodiscard]] const CachedObject* find(const std::string& name) const;
  [[nodiscard]] const std::map<std::string, CachedObject>& objects() const { return store_.objects().by_name; }

 private:
  CachedObject reduce(const nlohmann::json& whole);  // keeps only the requested fields
  [[nodiscard]] std::pair<std::string, std::size_t> largest();
  void evict(const std::string& field);
  Change on_event(const kube::ViewEvent& event);
  bool store_object(const std::string& name, const nlohmann::json& object);
  Change drop(const kube::ViewEvent& event);
  Change finish_list();
  Change fail(const kube::ViewEvent& event);

  WatchTarget target_;
  std::map<std::string, std::optional<kube::JsonPath>> fields_;  // nullopt: the field is a path with dots
  FieldNames evicted_;
  bool is_given_up_ = false;
  std::size_t bytes_ = 0;
  kube::Store<CachedObjects> store_;
  bool has_too_many_ = false;                     // some objects have no fields, because there were too many
  ObservedState error_ = ObservedState::present;  // `present`: no error
  std::string message_;
};

}  // namespace konductor::core
