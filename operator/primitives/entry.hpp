#pragma once

#include "core/decision/claim_notes.hpp"
#include "core/model/primitive.hpp"
#include "operator/primitives/due_queue.hpp"
#include "operator/primitives/outbox.hpp"
#include "operator/primitives/stall_timer.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace konductor::engine {

/// The cached state of one primitive, and the schedule of its reconciles. Other parts keep their own state for the
/// primitive in a PerPrimitive. All of that is caches, deadlines and requests in flight, so a restart may lose it.
class Entry {
 public:
  explicit Entry(const kube::NamespacedName& key) : name(key), due(key) {}

  /// Reconciles the primitive in the next round.
  void enqueue() noexcept { enqueued_ = true; }
  /// Like enqueue(), and makes this claim due.
  void enqueue_claim(core::KnownClaim& known, kube::MonoTime now);
  /// Reconciles the primitive at `at`, unless an earlier time is set. max() has no effect.
  void requeue_at(kube::MonoTime at);
  /// Like enqueue(), and makes all claims of the primitive due.
  void resync();
  /// Like enqueue(), for a change of the primitive's claims or of the objects that it observes.
  void on_input_change();
  /// Reconciles the primitive when the Outbox has a free slot for this priority, or at `at` if that is earlier.
  void wait_for_slot(Priority priority, kube::MonoTime at);
  /// Requeues the primitive if a request about a claim was not sent. For requests that the next decision repeats.
  void requeue_if_unsent(core::KnownClaim& known, const Attempt& attempt);
  /// Like requeue_if_unsent(), but the claim itself is due again. For requests that no decision repeats.
  void defer_if_unsent(core::KnownClaim& known, const Attempt& attempt);
  /// Reconciles the primitive again when the cache of claims has advanced. Call this only during its reconcile.
  void wait_for_newer_view() noexcept { waits_for_view_ = true; }
  [[nodiscard]] bool waits_for_newer_view() const noexcept { return waits_for_view_; }
  /// Call this for each event of the watch of claims, whichever primitive it concerns.
  void on_newer_view() noexcept;
  /// Delays the next decision in proportion to the claims that the last one read, so n events do not cost n² steps.
  void cool_down(std::size_t claims, kube::MonoTime now);

  /// Returns true if a reconcile is due, and then clears the schedule. The reconcile must requeue the primitive.
  bool begin_reconcile(const core::ClaimView& claims, const Outbox& outbox, kube::MonoTime now);
  /// Like begin_reconcile() for a standby, which has no deadlines.
  bool begin_standby_reconcile() noexcept { return std::exchange(enqueued_, false); }
  /// Returns when the next reconcile is due without further events. min(): it is enqueued; max(): never.
  [[nodiscard]] kube::MonoTime next_reconcile() const;
  /// Returns the highest priority of the requests that found no free slot in the last reconcile.
  [[nodiscard]] std::optional<Priority> deferred() const noexcept { return deferred_; }
  /// Returns the time before which no decision is made.
  [[nodiscard]] kube::MonoTime cooldown_end() const noexcept { return cooldown_end_; }
  [[nodiscard]] std::uint64_t input_changes() const noexcept { return input_changes_; }
  [[nodiscard]] bool is_live() const noexcept { return primitive && !primitive->deleting; }

  const kube::NamespacedName name;
  std::optional<core::Primitive> primitive;  // only PrimitiveView changes this and `gone_uid`
  std::string gone_uid;                      // UID of the last primitive of this name that was deleted
  kube::MonoTime last_claim_change{};
  DueQueue due;                    // deadlines of the primitive's claims
  StallTimer stall;                // KindMachine starts it, and StatusWriter stops it
  bool had_failing_write = false;  // a claim's write has kept failing; if false, the metrics skip the claims

 private:
  bool enqueued_ = true;
  bool waits_for_view_ = false;
  std::optional<Priority> deferred_;
  kube::MonoTime requeue_at_ = kube::MonoTime::max();
  kube::MonoTime cooldown_end_{};
  std::uint64_t input_changes_ = 0;
};

/// The state that one part of the operator keeps for each primitive. A missing state reads as `State{}`.
template <class State>
class PerPrimitive {
 public:
  State& operator[](const Entry& entry) { return states_[entry.name]; }
  const State& operator[](const Entry& entry) const {
    static const State none{};
    const auto found = states_.find(entry.name);
    return found == states_.end() ? none : found->second;
  }
  void forget(const kube::NamespacedName& primitive) { states_.erase(primitive); }

 private:
  std::map<kube::NamespacedName, State> states_;
};

}  // namespace konductor::engine
