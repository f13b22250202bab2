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

struct Pause;

struct DecisionInput {
  const KindDeclaration& kind;
  const Primitive& primitive;
  const ClaimView::Ordered& claims;
  const Ledger& ledger;  // a pending grant counts as held, whatever its claim shows
  std::uint32_t max_grants = 0;
  std::uint32_t max_claims = 0;    // the plugin sees at most this many waiting claims, and as many ended ones
  std::uint32_t first_claims = 0;  // number of waiting claims in the first attempt of decide_on_first()
  kube::WallTime now;
  std::span<const ObservedObject> observed;
  std::map<std::string, std::int64_t> held_without_claim = {};  // units of deleted claims, by "NAMESPACE/deleted"
  std::function<bool(const KnownClaim&)> may_be_served;         // not ending, and not meant for a deleted primitive
  std::function<std::int64_t(const KnownClaim&)> deadline;      // microseconds by the server's clock; 0: none
  std::int64_t failures_in_a_row = 0;
  const Pause* pause = nullptr;  // if there is one, `max_grants` is 0
};

/// A plugin's plan, and the claims that it refers to. Verdict::claim is an index into `claims`.
struct Decision {
  Plan plan;
  kube::WallTime now;               // the time for which the decision was made
  std::vector<KnownClaim*> claims;  // null: units that are held without a cached claim
  /// The waiting claims that the plugin did not grant, each with its verdict, which points into `plan`. The verdict is
  /// null if the plugin said nothing about the claim.
  std::vector<std::pair<KnownClaim*, const Verdict*>> unserved;
  std::size_t over_claim_limit = 0;  // waiting claims over the limit max_claims
  std::size_t grants = 0;
  bool complete = false;      // fewer grants than allowed, so no other claim can be granted now
  bool dates_grants = false;  // the grants expire, so the ledger records `now` with them
  std::size_t holding = 0;
  std::size_t waiting = 0;
  std::size_t looked_at = 0;  // claims that were read one by one, not only as a sum
};

/// Returns a claim as a plugin sees it, from the API object alone (no ClaimNotes). The result refers to the claim.
[[nodiscard]] ClaimFacts stored_facts(const Claim& claim);

[[nodiscard]] bool is_grant(const Verdict& verdict) noexcept;

/// Wherever `verdict` is a pointer, null means that the plugin said nothing about the claim.
[[nodiscard]] bool is_refusal(const Verdict* verdict) noexcept;
[[nodiscard]] std::string_view reason_of(const Verdict* verdict) noexcept;
[[nodiscard]] PhaseChange waiting_of(const Verdict* verdict);  // the status to write on a waiting claim
[[nodiscard]] PhaseChange denial_of(const Verdict* verdict);   // the status to write on a denied claim

/// Calls the plugin with all claims of the primitive.
Result<Decision> decide(const DecisionInput& input);
/// Like decide(), but the cost does not grow with the number of claims. The plugin sees the head of the queue, the open
/// claims, and sums of all others. Only for kinds with `sees_first`. `view` has `input.claims`.
Result<Decision> decide_on_first(const DecisionInput& input, const ClaimView& view);
/// Parks the partitions that the plugin has found blocked (Verdict::parks). Call this after the verdicts were written.
void park_partitions(const Decision& decision);

/// Returns the ledger with the grants of this decision added as pending. `claims` are all claims of the primitive.
[[nodiscard]] Ledger with_grants(Ledger ledger, const Decision& decision, std::uint64_t primitive_rv,
                                 const ClaimView::Ordered& claims);

}  // namespace konductor::core
