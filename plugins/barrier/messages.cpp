#include "barrier/messages.hpp"

#include "barrier/decide.hpp"

#include <charconv>
#include <cstddef>
#include <optional>

namespace konductor::barrier {
namespace {

constexpr std::size_t max_named_missing = 10;

/// Parses a number below `bound`. Rejects leading zeros, because "07" and "7" are different participants.
std::optional<std::size_t> number_below(std::size_t bound, std::string_view text) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_canonical = text.size() == 1 || !text.starts_with('0');
  if (error != std::errc() || end != text.data() + text.size() || !is_canonical || number >= bound) return std::nullopt;
  return number;
}

}  // namespace

std::optional<std::string> missing_of(const Participants& arrived, std::int64_t expected) {
  std::vector<bool> has_arrived(static_cast<std::size_t>(expected));
  std::optional<std::string_view> common_prefix;
  for (const std::string_view participant : arrived) {
    const std::string_view prefix = participant.substr(0, participant.rfind('/') + 1);
    const auto number = number_below(has_arrived.size(), participant.substr(prefix.size()));
    if (!number || common_prefix.value_or(prefix) != prefix) return std::nullopt;
    common_prefix = prefix;
    has_arrived[*number] = true;
  }
  if (!common_prefix) return std::nullopt;
  std::string text;
  std::size_t missing = 0;
  for (std::size_t number = 0; number < has_arrived.size(); ++number) {
    if (has_arrived[number]) continue;
    ++missing;
    if (missing > max_named_missing) continue;
    if (missing > 1) text += ", ";
    text += std::to_string(number);
  }
  if (missing == 0) return std::nullopt;
  if (missing > max_named_missing) text += " and " + std::to_string(missing - max_named_missing) + " more";
  return text;
}

// Examples: "round 2: 7 of 10 have arrived, quorum 8; waiting for 3, 5, 9", and "7 of 10 had arrived when the timeout
// of 5m was over".
std::string message_of(const Spec& spec, std::int64_t round, const RoundSummary& summary) {
  const bool is_timeout_over = summary.reason == quorum_at_timeout || summary.reason == timed_out;
  const std::string quorum = spec.quorum ? "quorum " + std::to_string(*spec.quorum) : "";
  std::string text = spec.reusable ? "round " + std::to_string(round) + ": " : "";
  text += std::to_string(summary.arrived) + " of " + std::to_string(spec.expected);
  if (is_timeout_over) {
    if (!quorum.empty()) text += " (" + quorum + ")";
    text += " had arrived when the timeout of " + spec.timeout_text + " was over";
    if (summary.missing) text += "; missing: " + *summary.missing;
    return text;
  }
  text += " have arrived";
  if (!quorum.empty() && summary.reason != all_arrived) text += ", " + quorum;
  if (summary.reason == waiting && spec.at_timeout) text += " at the timeout";
  if (summary.reason == waiting && summary.missing) text += "; waiting for " + *summary.missing;
  return text;
}

std::string gap_message(std::int64_t next, std::int64_t later) {
  const std::string missing = "round " + std::to_string(next);
  const std::string later_number = std::to_string(later);
  return "; round " + later_number + " waits for " + missing + " (if there is no " + missing +
         ", set spec.firstRound to " + later_number + ")";
}

}  // namespace konductor::barrier
