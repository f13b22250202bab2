#pragma once

namespace konductor::engine {

/// The possible obstacles to the next decision for a primitive.
struct Obstacles {
  bool resting = false;            // the last decision looked at many claims, so the next one waits
  bool no_room = false;            // there is no room for a request
  bool stopped = false;            // decisions have broken the plugin's contract
  bool ledger_unreadable = false;  // somebody has edited the ledger, and it is malformed
  bool ledger_dropped = false;     // the API server does not store the ledger
  bool may_try_store = false;      // it is time to try again to store the ledger
  bool no_tokens = false;          // the next fencing tokens would not fit into 64 bits
  bool large_version = false;      // see core::is_large_version()
  bool no_ledger = false;          // the primitive has no ledger yet
  bool old_view = false;           // the view may lack claims whose grants have left the ledger
  bool bindings_missing = false;   // some waiting claims may still have to be bound to the primitive's UID
  bool batch_in_flight = false;    // answers will soon make room in the ledger for a larger batch
};

/// The next step for a primitive.
enum class Step {
  rest,
  wait_for_room,
  say_stopped,
  say_unreadable,
  store_ledger,  // write the ledger without new grants
  say_dropped,
  say_no_tokens,
  renew_view,
  bind_claims,
  wait_for_answers,
  decide
};

/// Returns the next step. The order of the checks makes grants safe. Nothing is decided before the API server is known
/// to store the ledger, the view is as new as the ledger asks, and the claims are bound.
[[nodiscard]] Step next_step(const Obstacles& obstacles) noexcept;

}  // namespace konductor::engine
