#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/kind.hpp"
#include "core/model/ledger.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::core {

/// The input of one call of a plugin's decide.
struct DecisionInput {
  const KindDeclaration& kind;
  const Primitive& primitive;
  const ClaimView::Ordered& claims;
  const Ledger& ledger;  // after resolved(); claims of its pending grants hold, whatever they show
  std::uint32_t max_grants = 0;
  std::uint32_t max_claims = 0;    // most waiting claims, and most ended or discarded ones, that the plugin sees
  std::uint32_t first_claims = 0;  // decide_on_first() shows so many waiting claims at first
  kube::WallTime now;
  std::span<const ObservedObject> observed;
  std::map<std::string, std::int64_t> held_without_claim =
      {};                                                   // units that are held without a claim, by "namespace/what"
  std::function<bool(const KnownClaim&)> may_be_served;     // not ending, and meant for this very primitive
  std::function<std::int64_t(const KnownClaim&)> deadline;  // microseconds by the server's clock; 0: none
};

/// A decision. The indexes in its verdicts are indexes into `claims`.
struct Decision {
  Plan plan;
  kube::WallTime now;               // the time for which the decision was made
  std::vector<KnownClaim*> claims;  // null: the view shows no claim that holds these units
  /// The waiting claims that the plugin did not grant, each with its verdict, which points into `plan`. The verdict is
  /// null if the plugin said nothing about the claim.
  std::vector<std::pair<KnownClaim*, const Verdict*>> unserved;
  std::size_t left_out = 0;  // waiting claims over the limit max_claims
  std::size_t grants = 0;
  bool complete = false;      // fewer grants than allowed, so no other claim can be granted now
  bool dates_grants = false;  // the grants become void, so they are recorded with `now`
  std::size_t holding = 0;
  std::size_t waiting = 0;
  std::size_t looked_at = 0;  // claims that were read one by one, not only as a sum
};

/// Returns a claim as a plugin sees it, without what only the operator knows. The result refers to the claim.
[[nodiscard]] ClaimFacts stored_facts(const Claim& claim);

[[nodiscard]] bool is_grant(const Verdict& verdict) noexcept;

/// `verdict` is null if the plugin said nothing about the claim.
[[nodiscard]] bool is_refusal(const Verdict* verdict) noexcept;
/// Returns the reason for which a claim waits, in one word.
[[nodiscard]] std::string_view reason_of(const Verdict* verdict) noexcept;
/// waiting_of() returns the condition of a waiting claim, and denial_of() the end of a denied one.
[[nodiscard]] PhaseChange waiting_of(const Verdict* verdict);
[[nodiscard]] PhaseChange denial_of(const Verdict* verdict);

/// Shows all claims of the primitive to the plugin.
Result<Decision> decide(const DecisionInput& input);
/// Shows the plugin the claims at the head of the queue, the open ones, and sums of all others. So the cost does not
/// grow with the number of claims. Only for kinds with `sees_first`. `view` must have the claims of `input`.
Result<Decision> decide_on_first(const DecisionInput& input, const ClaimView& view);
/// Lets later decisions leave out the partitions that this one has parked. Call it after its claims were answered.
void park_partitions(const Decision& decision);

/// Returns the ledger with the grants of this decision. `claims` are all claims of the primitive. The first grant of a
/// primitive also raises `seen` to the newest claim that holds. Such a holder was granted by an earlier primitive of
/// this name, so it was never in the `pending` of this ledger. Later decisions then need a view that shows it.
[[nodiscard]] Ledger with_grants(Ledger ledger, const Decision& decision, std::uint64_t primitive_rv,
                                 const ClaimView::Ordered& claims);

}  // namespace konductor::core
