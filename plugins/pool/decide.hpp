#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

#include <cstddef>
#include <cstdint>

namespace konductor::pool {

inline constexpr std::size_t max_items = 1000;
inline constexpr std::size_t max_item_bytes = 127;
inline constexpr std::int64_t max_count = 16;  // items of one claim
static_assert(static_cast<std::size_t>(max_count) * (max_item_bytes + 1) - 1 <= KONDUCTOR_LONGEST_GIVEN);

/// Gives the first free items to claims, strictly in queue order. A grant carries its items, joined by commas. So the
/// holders show which items are in use, and a Pool may be edited or recreated. The state has only the rotation,
/// and the claim that stays first.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// States the facts of a Pool: it is available when enough items are free. A removed item counts while it is held.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::pool
