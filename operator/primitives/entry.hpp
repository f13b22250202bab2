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

namespace konductor::engine {

/// A primitive as the operator sees it, and when it has its next turn. Each part of the operator keeps what else it
/// remembers in a PerPrimitive. All of that is caches, deadlines and requests in flight: a restart may lose it.
class Entry {
 public:
  explicit Entry(const kube::NamespacedName& of) : name(of), due(of) {}

  /// Gives the primitive a turn in the next round.
  void ask_for_turn() noexcept { asked_ = true; }
  /// Gives the primitive a turn in the next round, and makes this claim due.
  void look_at(core::KnownClaim& known, kube::MonoTime now);
  /// Gives the primitive a turn at `at`, unless it has one earlier. max(): no turn.
  void wake_by(kube::MonoTime at);
  /// Makes all claims of the primitive due, because something that concerns all of them has changed.
  void review();
  /// Gives the primitive a turn because its claims or the objects that it observes have changed.
  void on_news();
  /// Call this if there was no room for a request. The primitive has another turn when there is room for it, and at
  /// `at` unless that is max().
  void wait_for_room(Urgency urgency, kube::MonoTime at);
  /// Arranges another turn if a request about a claim was not sent. For requests that the next decision asks for again.
  void postpone(core::KnownClaim& known, const Attempt& attempt);
  /// Arranges another look at the claim if a request about it was not sent. For requests that no decision asks for
  /// again.
  void defer(core::KnownClaim& known, const Attempt& attempt);
  /// The primitive has another turn at the next on_newer_view(). Call this only in its turn.
  void wait_for_newer_view() noexcept { waits_for_view_ = true; }
  [[nodiscard]] bool waits_for_newer_view() const noexcept { return waits_for_view_; }
  /// Call this for each event of the watch of claims, whichever primitive it concerns.
  void on_newer_view() noexcept;
  /// Delays the next decision if this one looked at many claims, in proportion to their number. Otherwise n events on n
  /// claims would cost n² steps.
  void rest(std::size_t claims, kube::MonoTime now);

  /// Returns true if the primitive has a turn now. The turn must then ask for the next one.
  bool begin_turn(const core::ClaimView& claims, const Outbox& outbox, kube::MonoTime now);
  /// Like begin_turn() for a standby, which has no deadlines.
  bool begin_standby_turn() noexcept;
  /// Returns when the primitive has its next turn even if nothing happens. max(): never.
  [[nodiscard]] kube::MonoTime next_turn() const;
  /// Returns the urgency of the most urgent request that found no room in the last turn.
  [[nodiscard]] std::optional<Urgency> deferred() const noexcept { return deferred_; }
  /// Returns the time before which no decision is made.
  [[nodiscard]] kube::MonoTime rest_until() const noexcept { return rest_until_; }
  /// Returns how often on_news() was called.
  [[nodiscard]] std::uint64_t news() const noexcept { return news_; }
  /// Returns whether the primitive exists and is not being deleted.
  [[nodiscard]] bool is_served() const noexcept { return primitive && !primitive->deleting; }

  const kube::NamespacedName name;
  std::optional<core::Primitive> primitive;  // only PrimitiveView changes this and `gone_uid`
  std::string gone_uid;                      // UID of the last primitive of this name that was deleted
  kube::MonoTime last_claim{};               // when one of the primitive's claims last changed
  DueQueue due;                              // deadlines of the primitive's claims
  StallTimer stall;                          // KindMachine starts it, and StatusWriter stops it
  bool had_write_in_vain = false;            // of a claim; until then a scrape need not look at each claim

 private:
  bool asked_ = true;
  bool waits_for_view_ = false;
  std::optional<Urgency> deferred_;
  kube::MonoTime wake_ = kube::MonoTime::max();
  kube::MonoTime rest_until_{};
  std::uint64_t news_ = 0;
};

/// What one part of the operator remembers of each primitive. A state begins as `State{}`.
template <class State>
class PerPrimitive {
 public:
  State& operator[](const Entry& entry) { return states_[entry.name]; }
  const State& operator[](const Entry& entry) const {
    static const State none{};
    const auto found = states_.find(entry.name);
    return found == states_.end() ? none : found->second;
  }
  /// Call this when the Entry is dropped.
  void forget(const kube::NamespacedName& primitive) { states_.erase(primitive); }

 private:
  std::map<kube::NamespacedName, State> states_;
};

}  // namespace konductor::engine
