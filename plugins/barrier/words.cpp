#include "barrier/words.hpp"

#include "barrier/decide.hpp"

#include <charconv>
#include <cstddef>
#include <optional>

namespace konductor::barrier {
namespace {

constexpr std::size_t most_missing = 10;  // so many are named

/// Accepts only the usual form of a number, because "07" and "7" are different participants.
std::optional<std::size_t> number_below(std::size_t bound, std::string_view text) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool usual = text.size() == 1 || !text.starts_with('0');
  if (error != std::errc() || end != text.data() + text.size() || !usual || number >= bound) return std::nullopt;
  return number;
}

}  // namespace

std::string missing_of(const Participants& arrived, std::int64_t expected) {
  std::vector<bool> there(static_cast<std::size_t>(expected));
  std::optional<std::string_view> whose;
  for (const std::string_view participant : arrived) {
    const std::string_view before = participant.substr(0, participant.rfind('/') + 1);  // npos + 1 is 0
    const auto number = number_below(there.size(), participant.substr(before.size()));
    if (!number || whose.value_or(before) != before) return {};
    whose = before;
    there[*number] = true;
  }
  if (!whose) return {};
  std::string text;
  std::size_t count = 0;
  for (std::size_t number = 0; number < there.size(); ++number) {
    if (!there[number] && ++count <= most_missing) text += (count > 1 ? ", " : "") + std::to_string(number);
  }
  return count > most_missing ? text + " and " + std::to_string(count - most_missing) + " more" : text;
}

std::string message_of(const Spec& spec, std::int64_t round, const RoundSummary& summary) {
  const bool over = summary.reason == quorum_at_timeout || summary.reason == timed_out;
  const std::string quorum = spec.quorum ? "quorum " + std::to_string(*spec.quorum) : "";
  std::string text = spec.reusable ? "round " + std::to_string(round) + ": " : "";
  text += std::to_string(summary.arrived) + " of " + std::to_string(spec.expected);
  if (over) {
    text += (quorum.empty() ? "" : " (" + quorum + ")") + " had arrived when the timeout of " + spec.timeout_text;
    return text + " was over" + (summary.missing.empty() ? "" : "; missing: " + summary.missing);
  }
  text += " have arrived";
  if (!quorum.empty() && summary.reason != all_arrived) text += ", " + quorum;
  if (summary.reason == waiting && spec.at_timeout) text += " at the timeout";
  return summary.reason != waiting || summary.missing.empty() ? text : text + "; waiting for " + summary.missing;
}

std::string gap_message(std::int64_t next, std::int64_t later) {
  const std::string missing = "round " + std::to_string(next);
  const std::string waits = std::to_string(later);
  return "; round " + waits + " waits for " + missing + " (if there is no " + missing + ", set spec.firstRound to " +
         waits + ")";
}

}  // namespace konductor::barrier
