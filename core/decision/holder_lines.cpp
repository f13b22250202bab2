#include "core/decision/holder_lines.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <tuple>

namespace konductor::core {
namespace {

struct Held {
  std::int64_t token;
  std::int64_t units;
  const Claim* claim;
  bool published;
  const std::string* given;
};

bool is_earlier(const Held& lhs, const Held& rhs) {
  return std::tie(lhs.token, lhs.claim->metadata.key) < std::tie(rhs.token, rhs.claim->metadata.key);
}

}  // namespace

std::vector<HolderLine> first_holders(const KindDeclaration& kind, const ClaimIndex::Holders& holders,
                                      const Ledger& ledger, const LedgerView& view) {
  std::vector<Held> all;
  // `holders` is sorted by token, so only its first elements can be among the oldest grants.
  for (const auto* known : holders | std::views::take(max_holder_lines)) {
    const Claim& claim = known->claim;
    all.push_back({claim.status.token, claim.status.held_units, &claim, /*published=*/true, &claim.status.given});
  }
  for (const auto& grant : ledger.pending) {
    const Claim* claim = view.find(grant.claim);
    const bool claim_exists = claim != nullptr && claim->metadata.uid == grant.uid;
    if (claim_exists && grant.units > 0 && !holds(claim->status.phase))
      all.push_back({grant.token, grant.units, claim, /*published=*/false, &grant.given});
  }
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(std::min(all.size(), max_holder_lines));
  std::ranges::partial_sort(all, end, is_earlier);
  std::vector<HolderLine> lines;
  for (auto held = all.begin(); held != end; ++held) {
    const Claim& claim = *held->claim;
    lines.push_back({claim.metadata.key, claim.spec.holder, held->units,
                     held->published ? claim.status.granted_at : std::string{}, *held->given,
                     kube::cut_text(identity_of(claim, kind), max_identity_bytes)});
  }
  return lines;
}

}  // namespace konductor::core
