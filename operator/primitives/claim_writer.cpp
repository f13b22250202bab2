#include "operator/primitives/claim_writer.hpp"

#include "core/model/claim_writes.hpp"
#include "operator/primitives/event_recorder.hpp"

#include <fmt/format.h>

namespace konductor::engine {

Attempt ClaimWriter::end(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending,
                         Priority priority, kube::Now now) {
  const core::Claim& claim = known.claim;
  const auto write = [&] -> Outbox::ClaimWrite {
    const auto* primitive = entry.primitive ? &*entry.primitive : nullptr;
    return {core::end_claim(use_.kind, claim, ending, now.server), /*ending=*/true,
            events_for_end(use_.kind, primitive, claim, ending, use_.pods.state(claim.spec.pod_uid))};
  };
  return use_.outbox.try_write(known, priority, write, now.mono);
}

Attempt ClaimWriter::deny(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending,
                          Priority priority, kube::Now now) {
  const auto attempt = end(entry, known, ending, priority, now);
  if (attempt.sent()) ++use_.journal.counters.denials;
  return attempt;
}

void ClaimWriter::remove(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto request = [&] { return core::remove_claim(use_.kind, known.claim); };
  const Priority priority =
      known.claim.awaits_record() ? Priority::end : Priority::cleanup;  // its units are not free yet
  entry.defer_if_unsent(known, use_.outbox.try_remove(known, request, now.mono, priority));
}

std::optional<std::string> ClaimWriter::find_write_failure(const core::KnownClaim& known) const {
  const auto forbidden = use_.outbox.forbidden_writes().message(known.claim.metadata.name.ns);
  if (forbidden) return fmt::format("{}. Fix the cause of the refusal", *forbidden);
  const auto& write = known.notes.last_write;
  if (!write.fails_persistently()) return std::nullopt;
  return fmt::format("{}. Fix the cause of the refusal, or delete the claim", *write.error);
}

}  // namespace konductor::engine
