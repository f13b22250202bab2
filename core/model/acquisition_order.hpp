#pragma once

#include "core/model/kind.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

namespace konductor::core {

/// Returns the sort key for work that holds several grants at once (Jobs, `kondctl run --with`). All clients acquire in
/// this order, so they cannot deadlock. The result refers to the arguments.
[[nodiscard]] inline auto acquisition_rank(const KindDeclaration& kind, const std::string& ns,
                                           const std::string& name) {
  int stage = 2;                              // ordinary grants, which are held
  if (kind.consumes()) stage = 3;             // grants that use units up, as with a rate, expire soon
  if (kind.holders_report) stage = 1;         // the kind may say that the work is done, which then needs no other grant
  if (kind.mode != Mode::granted) stage = 0;  // waits, which hold nothing
  return std::pair(stage, std::tie(kind.names.singular, kind.group, ns, name));
}

/// `requirements` is sorted by acquisition_rank(), so those that consume units are last. Among these, moves the kinds
/// that close to the front, for next_step_with_closing(), and behind them those with an identity (a key). Work that
/// waits for its own key then reserves nothing that other keys need.
/// `describe` returns a pair: a pointer to the requirement's kind, and whether the requirement has an identity.
void order_consumed_grants(auto& requirements, auto describe) {
  const auto is_consumed = [&](const auto& item) { return describe(item).first->consumes(); };
  const auto rank = [&](const auto& item) { return std::pair(!describe(item).first->closes, !describe(item).second); };
  std::ranges::stable_sort(std::ranges::find_if(requirements, is_consumed), requirements.end(), {}, rank);
}

}  // namespace konductor::core
