#include "operator/primitives/next_step.hpp"

namespace konductor::engine {

Step next_step(const Obstacles& obstacles) noexcept {
  if (obstacles.resting) return Step::rest;
  if (obstacles.no_room) return Step::wait_for_room;
  if (obstacles.stopped) return Step::say_stopped;
  if (obstacles.ledger_unreadable) return Step::say_unreadable;
  // The attempt writes a ledger without new grants. If the server stores it, somebody has fixed the schema.
  if (obstacles.ledger_dropped) return obstacles.may_try_store ? Step::store_ledger : Step::say_dropped;
  if (obstacles.no_tokens) return Step::say_no_tokens;
  // On large versions the first tokens count from `seen`, so it must be stored before any claim is bound.
  if (obstacles.no_ledger && obstacles.large_version) return Step::store_ledger;
  // A primitive without a ledger gets its first one. Its `seen` says how new a view has to be.
  if (obstacles.old_view) return obstacles.no_ledger ? Step::store_ledger : Step::renew_view;
  if (obstacles.bindings_missing) return Step::bind_claims;
  if (obstacles.batch_in_flight) return Step::wait_for_answers;
  return Step::decide;
}

}  // namespace konductor::engine
