#include "kondctl/check/report.hpp"

#include "kondctl/tables/colour.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::kondctl {
namespace {

struct StatusStyle {
  CheckStatus status;
  const char* text;
  const char* in_json;
  Colour colour;
};

constexpr std::array<StatusStyle, 5> status_styles{
    {{CheckStatus::ok, "ok", "Passed", Colour::good},
     {CheckStatus::off, "off", "Off", Colour::none},
     {CheckStatus::not_checked, "not checked", "NotChecked", Colour::attention},
     {CheckStatus::warning, "warning", "Warning", Colour::attention},
     {CheckStatus::failed, "FAILED", "Failed", Colour::bad}}};

const StatusStyle& style_of(const CheckLine& line) {
  return *std::ranges::find(status_styles, line.status, &StatusStyle::status);
}

}  // namespace

CheckLine line_for_error(const std::string& name, const Error& error) {
  if (error.code != Errc::forbidden) return {name, CheckStatus::failed, error.detail, fix_for_connection};
  const auto missing = kube::missing_permission(error.cause);
  return {name, CheckStatus::not_checked,
          missing ? fmt::format("you may not {} {}", missing->verb, missing->resource) : error.detail};
}

bool has_failure(const CheckLines& lines) {
  return std::ranges::contains(lines, CheckStatus::failed, &CheckLine::status);
}

std::string report_text(const CheckLines& lines, bool has_colours) {
  constexpr int column = 13;
  std::string text;
  for (const CheckLine& line : lines) {
    const StatusStyle& style = style_of(line);
    text += colourize(fmt::format("{:{}}", style.text, column), has_colours ? style.colour : Colour::none);
    text += fmt::format("{:{}}{}\n", line.name, column, kube::visible(line.message));
    if (!line.fix.empty()) text += fmt::format("{:{}}fix: {}\n", "", 2 * column, kube::visible(line.fix));
  }
  std::vector<std::string> counts;
  for (const StatusStyle& style : status_styles) {
    const auto count = std::ranges::count(lines, style.status, &CheckLine::status);
    if (count == 0) continue;
    const bool is_plural = style.status == CheckStatus::warning && count > 1;
    counts.push_back(fmt::format("{} {}{}", count, style.text, is_plural ? "s" : ""));
  }
  return fmt::format("{}\n{}\n", text, fmt::join(counts, ", "));
}

nlohmann::json report_json(const CheckLines& lines) {
  auto checks = nlohmann::json::array();
  for (const CheckLine& line : lines) {
    checks.push_back({{"name", line.name}, {"status", style_of(line).in_json}, {"message", line.message}});
    if (!line.fix.empty()) checks.back()["fix"] = line.fix;
  }
  return {{"passed", !has_failure(lines)},
          {"complete", !std::ranges::contains(lines, CheckStatus::not_checked, &CheckLine::status)},
          {"checks", checks}};
}

}  // namespace konductor::kondctl
