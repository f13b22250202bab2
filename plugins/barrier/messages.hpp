#pragma once

#include "barrier/types.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::barrier {

/// Sorted, without duplicates. Not a hash table, because users choose the names and could make them collide.
using Participants = std::vector<std::string_view>;

/// Returns the missing participants, such as "3, 7". They are known only if all participants are numbers below
/// `expected`, optionally after the same "UID/", as in an Indexed Job. Returns nothing otherwise, or if none is
/// missing.
std::optional<std::string> missing_of(const Participants& arrived, std::int64_t expected);

/// Returns the message for a round. Does not read `summary.message`.
std::string message_of(const Spec& spec, std::int64_t round, const RoundSummary& summary);

/// Returns a hint to append to that message if the round `next` has no arrival, but the round `later` has.
std::string gap_message(std::int64_t next, std::int64_t later);

}  // namespace konductor::barrier
