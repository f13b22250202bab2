#pragma once

#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource_version.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::jobs {

/// Follows the lists of one watch, to find the objects that were deleted between two lists. It numbers the lists, and
/// each cached object stores the number at which it was last seen.
class ListTracker {
 public:
  /// Call this for each event. Returns true if a list has just completed: objects with a lower number may be gone.
  bool on_event(const kube::ViewEvent& event) {
    using Kind = kube::ViewEvent::Kind;
    if (event.kind == Kind::begin) ++number_;
    error_ = event.kind == Kind::failed ? std::optional(event.message) : std::nullopt;
    // Without its CRD a type has no objects.
    const bool no_such_type = event.kind == Kind::failed && event.code == Errc::not_installed;
    if (no_such_type) ++number_;
    const bool complete = event.kind == Kind::synced || no_such_type;
    if (complete) version_ = kube::parse_resource_version(event.resource_version);
    synced_ = synced_ || complete;
    return complete;
  }

  [[nodiscard]] const std::optional<std::string>& error() const { return error_; }  // why the list or the watch fails
  void skip_initial_list() { synced_ = true; }  // makes synced() true, although no list has completed

  [[nodiscard]] std::uint64_t number() const { return number_; }
  /// Returns whether the last list proves that an object is deleted. `list` is the number() at which it was last seen.
  /// An object from the response to a write can have a newer resourceVersion `rv` than the list, and then still exists.
  [[nodiscard]] bool proves_deleted(std::uint64_t list, std::uint64_t rv) const {
    return list < number_ && (!version_ || covers(rv));
  }
  /// Returns whether the last complete list is at least as new as this resourceVersion.
  [[nodiscard]] bool covers(std::uint64_t rv) const { return version_ && rv <= *version_; }
  [[nodiscard]] bool synced() const { return synced_; }  // returns whether the view has been complete at least once

 private:
  std::uint64_t number_ = 0;
  std::optional<std::uint64_t> version_;  // resourceVersion of the last complete list
  bool synced_ = false;
  std::optional<std::string> error_;
};

}  // namespace konductor::jobs
