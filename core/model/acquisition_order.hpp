#pragma once

#include "core/model/kind.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

namespace konductor::core {

/// Returns the sort key for work that holds several grants at once (Jobs, `kondctl run --with`). All clients acquire in
/// this order, so they cannot deadlock. Kinds that record finished work come early, because finished work needs no
/// other grant. Consumed grants expire soon, so they come last. The result refers to the arguments.
[[nodiscard]] inline auto acquisition_rank(const KindDeclaration& kind, const std::string& ns,
                                           const std::string& name) {
  const int stage = kind.mode != Mode::granted ? 0 : kind.holders_report ? 1 : kind.consumes() ? 3 : 2;
  return std::pair(stage, std::tie(kind.names.singular, kind.group, ns, name));
}

/// Among the consumed requirements at the end of a list sorted by acquisition_rank(), moves those with an identity (a
/// key) to the front. Work that waits for its own key then reserves nothing that other keys need. `describe` returns a
/// pair: a pointer to the requirement's kind, and whether the requirement has an identity.
void put_identities_first(auto& requirements, auto describe) {
  const auto is_consumed = [&](const auto& item) { return describe(item).first->consumes(); };
  const auto has_identity = [&](const auto& item) { return describe(item).second; };
  std::stable_partition(std::ranges::find_if(requirements, is_consumed), requirements.end(), has_identity);
}

}  // namespace konductor::core
