#include "operator/primitives/next_step.hpp"

namespace konductor::engine {

Step next_step(const Obstacles& obstacles) noexcept {
  if (obstacles.cooling_down) return Step::cool_down;
  if (obstacles.no_free_slot) return Step::wait_for_slot;
  if (obstacles.quarantined) return Step::report_quarantine;
  if (obstacles.ledger_unreadable) return Step::report_unreadable_ledger;
  // The attempt writes a ledger without new grants. If the server stores it, somebody has fixed the schema.
  if (obstacles.ledger_dropped) return obstacles.may_try_store ? Step::store_ledger : Step::report_dropped_ledger;
  if (obstacles.no_tokens) return Step::report_no_tokens;
  // With large resourceVersions the first tokens count from `seen`, so it must be stored before any claim is bound.
  if (obstacles.no_ledger && obstacles.large_version) return Step::store_ledger;
  // The first ledger is stored at once, because its `seen` defines how new a view has to be.
  if (obstacles.stale_view) return obstacles.no_ledger ? Step::store_ledger : Step::refresh_view;
  if (obstacles.bindings_missing) return Step::bind_claims;
  if (obstacles.batch_in_flight) return Step::wait_for_responses;
  return Step::decide;
}

}  // namespace konductor::engine
