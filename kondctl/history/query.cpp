#include "kondctl/history/query.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/object_name.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/text.hpp"

#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <vector>

namespace konductor::kondctl {
namespace {

constexpr std::size_t date_size = 10;  // "2024-01-15"

/// Reads "24h" or "7d", also with "ago" behind it.
std::optional<kube::Duration> parse_age(std::string_view text) {
  if (text.ends_with(" ago")) text.remove_suffix(4);
  const auto age = kube::parse_duration_with_days(text);
  return age ? std::optional(*age) : std::nullopt;
}

/// Reads RFC 3339, in which the date, the seconds or the zone may be missing. It inserts the missing parts into the
/// text, and then parses the whole. For example, "3:10" becomes "2024-01-15T03:10:00Z" on that day.
std::optional<kube::WallTime> parse_clock_time(std::string text, kube::WallTime now) {
  if (text.ends_with(" UTC")) text.resize(text.size() - 4);
  if (text.size() > 1 && text[1] == ':') text.insert(0, "0");  // "3:10"
  const bool has_date = text.size() < 3 || text[2] != ':';
  if (!has_date) text.insert(0, kube::to_rfc3339(now).substr(0, date_size + 1));
  if (text.size() == date_size) text += "T00:00";
  constexpr std::size_t minutes_end = date_size + 6;  // after "T03:10"
  if (text.size() < minutes_end) return std::nullopt;
  if (text[date_size] == ' ') text[date_size] = 'T';
  if (text.size() == minutes_end || text[minutes_end] != ':') text.insert(minutes_end, ":00");
  if (text.find_first_of("Z+-", minutes_end) == std::string::npos) text += 'Z';
  auto time = kube::parse_rfc3339(text);
  if (!time) return std::nullopt;
  if (has_date) return *time;
  // A time without a date means its most recent occurrence.
  return *time + std::chrono::floor<std::chrono::days>(now - *time);
}

/// Reads the value of --since or --at: "now", an age, or a time that is not in the future.
Result<kube::WallTime> parse_past(std::string_view flag, std::string_view argument, kube::WallTime now) {
  const std::string text(kube::trimmed(argument));
  if (text == "now") return now;
  if (const auto age = parse_age(text)) return now - *age;
  const auto time = parse_clock_time(text, now);
  if (!time)
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("--{}: {} is no time: write 2024-01-15T03:10:00Z, or 03:10 for UTC, or "
                                            "24h for so long ago",
                                            flag, kube::quoted(text))});
  if (*time <= now + std::chrono::minutes{1}) return *time;  // clocks may differ
  return std::unexpected(
      Error{Errc::bad_config,
            fmt::format("--{}: {} is in the future; it is {} now. A time without a zone such as +02:00 is UTC", flag,
                        kube::to_rfc3339(*time), kube::to_rfc3339(now))});
}

Result<HistoryQuery> parse_history_object(std::string_view object, std::span<const core::KindDeclaration> kinds) {
  const std::size_t slash = object.find('/');
  const std::string kind_name = kube::in_lower_case(object.substr(0, slash));
  const core::KindDeclaration* kind = kind_named(kinds, kind_name);
  if (kind == nullptr || slash == std::string_view::npos) {
    std::vector<std::string> kind_names;
    kind_names.reserve(kinds.size());
    for (const core::KindDeclaration& candidate : kinds) kind_names.push_back(candidate.display_name());
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("{} is no primitive: write KIND/NAME, where KIND is one of {}{}", kube::quoted(object),
                          fmt::join(kind_names, ", "), kind == nullptr ? did_you_mean(kind_name, kind_names) : "")});
  }
  auto name = parse_object_name(object.substr(slash + 1));
  if (!name) return std::unexpected(name.error());
  return HistoryQuery{kind, std::move(*name)};
}

}  // namespace

bool HistoryQuery::matches(std::string_view name) const {
  constexpr std::string_view separators = "-./@: ";
  return name.starts_with(holder) && (name.size() == holder.size() || separators.contains(name[holder.size()]));
}

Error summary_refusal(const core::KindDeclaration& kind) {
  const bool has_grants = kind.mode == core::Mode::granted;
  const char* reason = has_grants ? "use their units up" : "have no holders";
  const char* shown_instead = has_grants ? "each grant" : "each opening or failure";
  return {Errc::bad_config, fmt::format("--summary counts the units that are held, but {} {}: omit --summary to see {}",
                                        kind.names.plural, reason, shown_instead)};
}

Result<HistoryQuery> parse_history_query(std::string_view object, const HistoryOptions& flags,
                                         std::span<const core::KindDeclaration> kinds, kube::WallTime now) {
  auto query = parse_history_object(kube::trimmed(object), kinds);
  if (!query) return query;
  if (flags.since && flags.at)
    return std::unexpected(Error{Errc::bad_config, "--since cannot be used with --at: give one of them"});
  if (flags.holder && flags.holder->empty())
    return std::unexpected(Error{Errc::bad_config, "--holder is empty: give a name"});
  if (flags.summary && flags.at)
    return std::unexpected(
        Error{Errc::bad_config, "--summary cannot be used with --at: it needs a time range, so use --since"});
  if (flags.summary && (query->kind->mode != core::Mode::granted || query->kind->consumes()))
    return std::unexpected(summary_refusal(*query->kind));
  query->is_summary = flags.summary;
  query->holder = flags.holder.value_or("");
  if (!flags.since && !flags.at) return query;
  const auto time = flags.at ? parse_past("at", *flags.at, now) : parse_past("since", *flags.since, now);
  if (!time) return std::unexpected(time.error());
  query->from = *time;
  // The table shows whole seconds, and a time that is copied from it must find its row.
  const bool is_whole = *time == std::chrono::floor<std::chrono::seconds>(*time);
  if (flags.at) query->to = *time + (is_whole ? kube::Duration{std::chrono::seconds{1}} : kube::Duration{1} /*µs*/);
  return query;
}

}  // namespace konductor::kondctl
