#pragma once

#include "barrier/types.hpp"

#include <string>
#include <string_view>
#include <vector>

/// Messages about rounds, for people.
namespace konductor::barrier {

/// Each participant once, sorted. It is no hash table, because users choose the names and could make them collide.
using Participants = std::vector<std::string_view>;

/// Returns the missing participants, such as "3, 7". This is possible if all participants are numbers below `expected`,
/// or such numbers after the same UID and a slash, as for one Indexed Job. Otherwise nobody knows who is missing, and
/// the text is empty.
std::string missing_of(const Participants& arrived, std::int64_t expected);

/// Returns the message for a round with this standing. It does not read `stands.message`.
std::string message_of(const Spec& spec, std::int64_t round, const RoundSummary& summary);

/// Returns a text to append to that message if nobody has arrived for the round `next`, but somebody has for `later`.
std::string gap_message(std::int64_t next, std::int64_t later);

}  // namespace konductor::barrier
