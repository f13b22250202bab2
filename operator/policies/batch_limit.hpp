#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

namespace konductor::engine {

/// Limits the unpublished grants of a kind whose grants expire. `use_within` counts from the decision, so a grant is
/// wasted if it waits long for its publication. The kind's *capacity* is how many grants it can publish in a fifth of
/// that time. The capacity follows the measured publication of each batch, and the busy primitives share it.
class BatchLimit {
 public:
  struct Settings {
    kube::Duration use_within;
    std::size_t max_batch = 0;
    std::size_t parallel = 0;  // requests that can be in flight at once
    // The rate of the operator's limiter; 0: none. No measurement shows this rate before the burst has run out.
    std::size_t requests_per_second = 0;
  };
  /// The state of a primitive's ledger. It leaves out the pending grants that cannot be published.
  struct Progress {
    std::int64_t last_token = 0;
    std::size_t unpublished = 0;
    std::optional<std::int64_t> oldest_unpublished;  // its token
    bool is_recording = false;                       // a write of the ledger is in flight
  };

  explicit BatchLimit(const Settings& settings);

  /// Call this when a decision has added grants to the ledger. `progress` includes them.
  void on_decision(const kube::NamespacedName& primitive, const Progress& progress, kube::MonoTime now);
  /// Call this in each reconcile.
  void on_progress(const kube::NamespacedName& primitive, const Progress& progress, kube::MonoTime now);
  void forget(const kube::NamespacedName& primitive) { backlogs_.erase(primitive); }

  /// Returns how many unpublished grants the primitive may have: at least 1, and at most `max_batch`.
  [[nodiscard]] std::size_t of(const kube::NamespacedName& primitive, kube::MonoTime now) const;

 private:
  struct Batch {
    std::int64_t last_token = 0;
    std::size_t load = 0;  // the kind's unpublished grants after the decision
    kube::MonoTime decided;
  };
  struct Backlog {
    std::deque<Batch> batches;  // the oldest first; never empty
    std::size_t unpublished = 0;
  };

  [[nodiscard]] std::size_t capacity(kube::MonoTime now) const;
  void measure(const Batch& batch, kube::MonoTime now);

  Settings settings_;
  std::size_t capacity_;
  kube::MonoTime measured_{};
  std::map<kube::NamespacedName, Backlog> backlogs_;
};

}  // namespace konductor::engine
