#include "operator/primitives/failure_counter.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace konductor::engine {

void FailureCounter::note_success(const Entry& entry, std::uint64_t version) {
  auto& last = states_[entry].last_success;
  last = std::max(last, version);
}

void FailureCounter::note_failure(const Entry& entry, const core::Claim& claim, std::uint64_t version) {
  states_[entry].failed.try_emplace(claim.metadata.uid, Noted{claim.metadata.key, version});
}

void FailureCounter::see_stored(Entry& entry, kube::MonoTime now) {
  if (!entry.primitive || !entry.primitive->ledger) return;
  for (const auto& [key, uid] : entry.primitive->ledger->counted) {
    auto* known = claims_.known(key, uid);
    if (known != nullptr && !std::exchange(known->notes.result.is_counted, true)) entry.due.add(*known, now);
  }
}

FailureCounter::Count FailureCounter::count(const Entry& entry, core::Ledger& ledger, std::size_t max_counted,
                                            kube::WallTime now) {
  if (!kind_.counts_failures) return {};
  State& state = states_[entry];
  // A claim that another process has ended may have been counted, and may have left the ledger since.
  std::erase_if(state.failed, [this](const auto& item) {
    const auto* known = claims_.known(item.second.claim_key, item.first);
    if (known == nullptr || known->notes.result.is_counted) return true;
    return !core::holds(known->claim.status.phase) && !known->notes.result.was_ended_here;
  });
  std::vector<core::NewFailure> added;
  for (const auto& [uid, noted] : state.failed) {
    if (ledger.counted.size() >= max_counted) break;
    const core::Claim& claim = claims_.known(noted.claim_key, uid)->claim;
    ledger.counted.push_back({noted.claim_key, uid});
    core::require_version(ledger, claim.metadata.resource_version);
    added.push_back({&claim, noted.version});
  }
  const core::Primitive& primitive = *entry.primitive;
  Count count;
  count.is_urgent = !added.empty();
  count.failures = core::next_failures(kind_, primitive, std::move(added), state.last_success, now);
  if (count.failures.paused_since && !core::failures_of(*primitive.object).paused_since) count.is_urgent = true;
  count.pause = core::pause_of(kind_, primitive, count.failures);
  if (std::exchange(state.pause, count.pause) != count.pause) claims_.open_waiting(entry.name);
  return count;
}

}  // namespace konductor::engine
