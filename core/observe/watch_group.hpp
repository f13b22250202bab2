#pragma once

#include "core/observe/object_watch.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::core {

/// One need of one primitive.
struct Reader {
  kube::NamespacedName primitive;
  std::string need_id;
  friend auto operator<=>(const Reader&, const Reader&) = default;
};

/// The objects of one type in one namespace that decisions read by name, or that one selector finds. The group also has
/// the watches that serve them, for all readers and all fields.
///
/// A few objects have a watch each, so other objects in the namespace cost nothing. For more than `most_single`
/// objects, one watch of the whole type costs less. Each watch is a connection, and in the API server a goroutine and a
/// place that gets every change of the type. If a new watch replaces an old one, the old one serves until the new one
/// has listed.
class WatchGroup {
 public:
  static constexpr std::size_t most_single = 8;

  /// `place` has no object name. `singles` is the most objects that have a watch each.
  WatchGroup(WatchTarget place, std::size_t singles) : place_(std::move(place)), singles_(singles) {}

  [[nodiscard]] const std::string& ns() const { return place_.ns; }

  /// An empty name means all objects that the selector finds.
  void add(const std::string& name, const Reader& reader, const FieldNames& fields);
  void remove(const std::string& name, const Reader& reader);
  [[nodiscard]] bool is_read() const { return !readers_.empty(); }

  /// Ends watches that are no longer needed, and starts missing ones, but at most `room`. Returns true if readers may
  /// see something else, because another watch serves them now.
  bool arrange(std::size_t room, std::uint32_t& edition);
  [[nodiscard]] const std::vector<ObjectWatch>& watches() const { return watches_; }
  /// Returns whether a watch is missing because there was no room for it.
  [[nodiscard]] bool is_short() const { return short_; }

  /// Returns the watch that shows this object with these fields. Null: none has answered yet.
  [[nodiscard]] const ObjectWatch* source(const std::string& name, const FieldNames& fields) const;

  /// The readers that see something else after an event.
  struct Affected {
    std::vector<Reader> readers;
    std::string name;                // name of a deleted object
    std::optional<KeptObject> last;  // last state of a deleted object
    bool arrange = false;            // arrange() has to be called
  };
  Affected on_event(const WatchTarget& target, const kube::ViewEvent& event);
  [[nodiscard]] std::vector<Reader> readers() const;

 private:
  using Readers = std::map<Reader, FieldNames>;

  [[nodiscard]] FieldNames fields_of(const std::string& name) const;
  [[nodiscard]] bool is_spent(std::size_t index) const;
  [[nodiscard]] std::vector<std::string> missing(bool one_each) const;
  void start_missing(std::size_t room, std::uint32_t& edition);
  void start_whole(std::uint32_t edition);

  WatchTarget place_;
  std::size_t singles_;
  std::map<std::string, Readers> readers_;  // by name of the object; empty: all that the selector finds
  std::vector<ObjectWatch> watches_;        // the oldest first
  bool short_ = false;
};

}  // namespace konductor::core
