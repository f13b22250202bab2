#pragma once

namespace konductor::engine {

/// Everything that can block the next decision on a primitive.
struct Obstacles {
  bool cooling_down = false;       // a rate limit delays the next decision
  bool no_free_slot = false;       // the Outbox cannot take another request
  bool quarantined = false;        // the plugin has crashed, hung or broken its contract
  bool ledger_unreadable = false;  // somebody has edited the ledger, and it is malformed
  bool ledger_dropped = false;     // the API server does not store the ledger: the CRD lacks its schema
  bool may_try_store = false;      // it is time to try again to store the ledger
  bool no_tokens = false;          // the next fencing tokens would not fit into 64 bits
  bool large_version = false;      // resourceVersions are too large to derive 1000 tokens from each
  bool no_ledger = false;          // the primitive has no ledger yet
  bool stale_view = false;         // the view may lack claims whose grants have left the ledger
  bool bindings_missing = false;   // some waiting claims may still need the primitive's UID in their status ("binding")
  bool batch_in_flight = false;    // grants being published will soon free the ledger for a larger batch
};

/// What a reconcile does next. The `report_` steps set the condition Ready=False.
enum class Step {
  cool_down,
  wait_for_slot,
  report_quarantine,
  report_unreadable_ledger,
  store_ledger,
  report_dropped_ledger,
  report_no_tokens,
  refresh_view,
  bind_claims,
  wait_for_responses,
  decide
};

/// Returns the next step. The order of the checks makes grants safe. Nothing is decided before the API server is known
/// to store the ledger, the view is as new as the ledger's `seen`, and the claims are bound.
[[nodiscard]] Step next_step(const Obstacles& obstacles) noexcept;

}  // namespace konductor::engine
