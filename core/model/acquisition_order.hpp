#pragma once

#include "core/model/kind.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

namespace konductor::core {

/// Jobs and `kondctl run --with` hold several grants at once, and ask for them in the order of this rank. So no
/// two of them wait for each other. Work that is done already needs no other grant. A consumed grant soon becomes void,
/// so it comes last. The result refers to the arguments.
[[nodiscard]] inline auto acquisition_rank(const KindDeclaration& kind, const std::string& ns,
                                           const std::string& name) {
  const int stage = kind.mode != Mode::granted ? 0 : kind.holders_report ? 1 : kind.consumes() ? 3 : 2;
  return std::pair(stage, std::tie(kind.names.singular, kind.group, ns, name));
}

/// Orders the consumed needs at the end of `needs`, which are sorted by acquisition_rank(): those with an identity come
/// first. So work whose own key has to wait reserves nothing that other keys need. `facts_of` returns the kind of a
/// need, and whether it has an identity.
void put_identities_first(auto& needs, auto facts_of) {
  const auto consumed = std::ranges::find_if(needs, [&](const auto& need) { return facts_of(need).first->consumes(); });
  std::stable_partition(consumed, needs.end(), [&](const auto& need) { return facts_of(need).second; });
}

}  // namespace konductor::core
