#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <string>
#include <utility>

namespace konductor::engine {

/// Notices if the status of a primitive never comes to rest: each write leads to a decision that changes it again,
/// although nothing else has changed. For example, a plugin writes how much time is left.
class EndlessChanges {
 public:
  /// Call this for each write that changes the status. `version` is the resourceVersion that the primitive had before.
  /// Returns true once: when this has gone on for so long that people should know.
  [[nodiscard]] bool add(const std::string& version, kube::MonoTime now) {
    const bool goes_on = writes_ > 0 && version == stored_;
    if (!goes_on) since_ = now;
    writes_ = goes_on ? writes_ + 1 : 1;
    const bool is_endless = writes_ >= many_writes && now - since_ >= long_time;
    return is_endless && !std::exchange(reported_, true);
  }
  /// Call this when the API server has stored such a write. `version` is the primitive's new resourceVersion.
  void on_stored(std::string version) { stored_ = std::move(version); }
  /// Call this when a decision changes nothing, or when it may see something new.
  void end() { writes_ = 0; }

 private:
  static constexpr int many_writes = 10;  // the first decisions after a start may need a few writes
  static constexpr kube::Duration long_time = std::chrono::seconds{5};

  std::string stored_;  // if the primitive has another resourceVersion, somebody else has changed it
  kube::MonoTime since_{};
  int writes_ = 0;  // in a row, each after a decision that saw only the write before
  bool reported_ = false;
};

}  // namespace konductor::engine
