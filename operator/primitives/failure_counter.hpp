#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/pause.hpp"
#include "operator/primitives/entry.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Collects the results of holders for the next decision, whose write stores them in status.failures. A failed claim
/// holds until it is counted, so it survives a restart. A success is only in memory, and a restart may lose it.
/// docs/internals/grant-protocol.md#a-failure-is-counted has the rules.
class FailureCounter {
 public:
  struct Count {
    core::Failures failures;
    std::optional<core::Pause> pause;
    bool is_urgent = false;  // it has new failures, or begins a pause
  };

  /// Both arguments must outlive this object.
  FailureCounter(const core::KindDeclaration& kind, core::ClaimView& claims) : kind_(kind), claims_(claims) {}

  /// For `version`, see core::NewFailure.
  void note_success(const Entry& entry, std::uint64_t version);
  void note_failure(const Entry& entry, const core::Claim& claim, std::uint64_t version);
  /// Marks the claims that the stored ledger has counted, and makes them due. Call it before each reconcile.
  void see_stored(Entry& entry, kube::MonoTime now);
  /// Counts what was noted, and adds the failed claims to `ledger` until it has `max_counted`. It also opens the
  /// waiting claims if their pause has changed.
  [[nodiscard]] Count count(const Entry& entry, core::Ledger& ledger, std::size_t max_counted, kube::WallTime now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

 private:
  struct Noted {
    std::string claim_key;
    std::uint64_t version = 0;
  };
  struct State {
    std::uint64_t last_success = 0;
    std::map<std::string, Noted> failed;  // by UID; not known to be counted
    std::optional<core::Pause> pause;     // of the last decision
  };

  const core::KindDeclaration& kind_;
  core::ClaimView& claims_;
  PerPrimitive<State> states_;
};

}  // namespace konductor::engine
