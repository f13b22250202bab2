#include "primitives/claim_writer.hpp"

#include "model/claim_writes.hpp"
#include "primitives/announcer.hpp"

#include <fmt/format.h>

namespace konductor::runtime {

Attempt ClaimWriter::end(const Entry& entry, KnownClaim& known, const Ending& ending, Urgency urgency, Now now) {
  const Claim& claim = known.claim;
  const auto write = [&]() -> Outbox::ClaimWrite {
    const auto* primitive = entry.primitive ? &*entry.primitive : nullptr;
    return {end_claim(use_.kind, claim, ending, now.server), true,
            about_end(use_.kind, primitive, claim, ending, use_.pods.state(claim.spec.pod_uid))};
  };
  return use_.outbox.try_write(known, urgency, write, now.mono);
}

Attempt ClaimWriter::deny(const Entry& entry, KnownClaim& known, const Ending& ending, Urgency urgency, Now now) {
  const auto attempt = end(entry, known, ending, urgency, now);
  if (attempt.sent()) ++use_.journal.counters.denials;
  return attempt;
}

void ClaimWriter::remove(Entry& entry, KnownClaim& known, Now now) {
  const auto request = [&] { return remove_claim(use_.kind, known.claim); };
  entry.defer(known, use_.outbox.try_remove(known, request, now.mono));
}

std::string ClaimWriter::why_unwritten(const KnownClaim& known) const {
  const auto forbidden = use_.outbox.writes_refused().words(known.claim.metadata.name.ns);
  if (!forbidden.empty()) return fmt::format("{}. Fix the cause of the refusal", forbidden);
  const auto& write = known.notes.last_write;
  return write.in_vain() ? fmt::format("{}. Fix the cause of the refusal, or delete the claim", write.trouble)
                         : std::string{};
}

}  // namespace konductor::runtime
