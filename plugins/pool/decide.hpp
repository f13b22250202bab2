#pragma once

#include <konductor/decide.hpp>
#include <konductor/facts.hpp>

#include <cstddef>
#include <cstdint>

namespace konductor::pool {

inline constexpr std::size_t most_items = 1000;
inline constexpr std::size_t longest_item = 127;  // bytes
inline constexpr std::int64_t most_count = 16;    // items of one claim
static_assert(static_cast<std::size_t>(most_count) * (longest_item + 1) - 1 <= KONDUCTOR_LONGEST_GIVEN);

/// Gives the first free items to claims, strictly in their order. A grant carries its items, joined by commas. So the
/// holders tell which items are in use, and a Pool may be edited, or deleted and made again. Its state only says where
/// `order: Rotate` goes on.
plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink);

/// A Pool is available when enough items are free. A removed item counts for as long as it is held.
plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts);

}  // namespace konductor::pool
