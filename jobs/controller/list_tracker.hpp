#pragma once

#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource_version.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::jobs {

/// Tells which objects of a view were missing from the last list of its watch. Each object has the number of the list
/// or watch that showed it last.
class ListMarks {
 public:
  /// Takes an event that is about the list itself. Returns true if the list is complete: older objects are gone.
  bool take(const kube::ViewEvent& event) {
    using Kind = kube::ViewEvent::Kind;
    if (event.kind == Kind::begin) ++number_;
    trouble_ = event.kind == Kind::failed ? event.message : "";
    // Without its CRD a type has no objects.
    const bool no_such_type = event.kind == Kind::failed && event.code == Errc::not_installed;
    if (no_such_type) ++number_;
    const bool complete = event.kind == Kind::synced || no_such_type;
    if (complete) version_ = kube::parse_resource_version(event.resource_version);
    synced_ = synced_ || complete;
    return complete;
  }

  /// Returns why the list or the watch fails. Empty if it works.
  [[nodiscard]] const std::string& trouble() const { return trouble_; }
  /// Call this if others should no longer wait for the first list.
  void do_without() { synced_ = true; }

  [[nodiscard]] std::uint64_t number() const { return number_; }
  /// Returns whether the list that has just ended proves that an object is gone. `list` is the number that the object
  /// has. An object from the answer to a write can be newer than the list, and is then missing there although it
  /// exists.
  [[nodiscard]] bool shows_gone(std::uint64_t list, std::uint64_t rv) const {
    return list < number_ && (!version_ || covers(rv));
  }
  /// Returns whether the last complete list is at least as new as this resourceVersion.
  [[nodiscard]] bool covers(std::uint64_t rv) const { return version_ && rv <= *version_; }
  /// Returns whether the view has been complete at least once.
  [[nodiscard]] bool synced() const { return synced_; }

 private:
  std::uint64_t number_ = 0;
  std::optional<std::uint64_t> version_;  // of the last complete list
  bool synced_ = false;
  std::string trouble_;
};

}  // namespace konductor::jobs
