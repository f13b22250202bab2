#include "kondctl/commands/rate_hint.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

/// Converts a period such as "min" or "10 seconds" to "1m" or "10s". Returns "DURATION" for an unknown period.
std::string as_duration(std::string_view period) {
  struct Unit {
    std::string_view names;  // each name has a space on both sides, so that only a whole name matches
    std::int64_t count;      // the unit is `count` times `symbol`
    char symbol;
  };
  constexpr std::array<Unit, 5> units{{{" s sec secs second seconds ", 1, 's'},
                                       {" m min mins minute minutes ", 1, 'm'},
                                       {" h hr hrs hour hours ", 1, 'h'},
                                       {" d day days ", 24, 'h'},
                                       {" w week weeks ", 168, 'h'}}};
  std::uint32_t times = 1;
  const char* end = period.data() + period.size();
  const auto [rest, error] = std::from_chars(period.data(), period.data() + period.size(), times);
  const std::string name = fmt::format(" {} ", kube::trimmed(std::string_view(rest, end)));
  for (const Unit& unit : units)
    if (error != std::errc::result_out_of_range && unit.names.contains(name))
      return fmt::format("{}{}", times * unit.count, unit.symbol);
  return "DURATION";
}

}  // namespace

std::optional<std::string> find_rate_error(const core::CommandDeclaration& command, std::string_view flag,
                                           std::string_view text) {
  const auto has = [&command](std::string_view name, core::ValueType type) {
    return std::ranges::any_of(command.flags,
                               [&](const auto& declared) { return declared.name == name && declared.type == type; });
  };
  if (!has(flag, core::ValueType::integer) || !has("per", core::ValueType::duration)) return std::nullopt;
  const std::string lower = kube::in_lower_case(kube::trimmed(text));
  // For "100r/min", `count` is "100", `rest` is "r/min", and `period` becomes "min".
  const std::string_view count = std::string_view(lower).substr(0, lower.find_first_not_of("0123456789"));
  const std::string_view rest = kube::trimmed(std::string_view(lower).substr(count.size()));
  if (count.empty() || rest.starts_with('.') || rest.starts_with(',')) return std::nullopt;
  std::string_view period;
  if (const auto slash = rest.find('/'); slash != std::string_view::npos) {
    period = rest.substr(slash + 1);
  } else if (const auto per = rest.find("per"); per != std::string_view::npos) {
    period = rest.substr(per + 3);
  } else if (rest.size() == 3 && rest[1] == 'p') {  // rps, qps, rpm, tpm
    period = rest.substr(2);
  } else {
    return std::nullopt;
  }
  // A suffix k or m multiplies the count: "10k/min" means 10000 a minute, and not 10.
  const bool has_factor = rest.size() > 1 && (rest[0] == 'k' || rest[0] == 'm') && (rest[1] == '/' || rest[1] == ' ');
  const char* zeros = "";
  if (has_factor) zeros = rest[0] == 'k' ? "000" : "000000";
  return fmt::format("--{0} must be a whole number, not {1}; the period has its own flag: --{0} {2}{3} --per {4}", flag,
                     kube::quoted(text), kube::one_line(count, /*limit=*/40), zeros,
                     as_duration(kube::trimmed(period)));
}

}  // namespace konductor::kondctl
