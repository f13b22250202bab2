#include "kondctl/tables/table.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>

namespace konductor::kondctl {

namespace {

// Returns how many columns a terminal needs. Bytes that continue a UTF-8 character need none.
std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; }));
}

std::string two_units(std::int64_t count, const char* unit, std::int64_t rest, const char* smaller) {
  return std::to_string(count) + unit + (rest != 0 ? std::to_string(rest) + smaller : "");
}

}  // namespace

std::string render_table(const std::vector<Row>& rows, const CellColours& colours) {
  std::vector<std::size_t> widths;
  return render_rows(rows, colours, widths);
}

std::string render_rows(const std::vector<Row>& raw, const CellColours& colours, std::vector<std::size_t>& widths) {
  // Cells come from objects that other users wrote. Control characters must not reach the terminal.
  std::vector<Row> rows = raw;
  for (Row& row : rows) {
    for (std::string& text : row) text = kube::visible(text);
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], width(row[i]));
  }
  std::string text;
  for (std::size_t r = 0; r < rows.size(); ++r) {
    const Row& row = rows[r];
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const auto colour = colours.find({r, i});
      line += colour == colours.end() ? row[i] : colourize(row[i], colour->second);
      line.append(widths[i] - width(row[i]) + 3, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + '\n';
  }
  return text;
}

std::string column_title(std::string_view field) {
  std::string title(field);
  for (char& c : title)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return title;
}

std::string cell(const nlohmann::json& object, const core::ColumnDeclaration& column, kube::WallTime now) {
  const nlohmann::json* value = kube::find_column(object, column.json_path);
  if (value == nullptr || value->is_null()) return {};
  if (!value->is_string()) return value->dump();
  const auto text = value->get<std::string>();
  return column.type == "date" ? age(text, now) : kube::one_line(text, /*limit=*/200);
}

std::string human_duration(kube::Duration duration) {
  const auto total = std::max<std::int64_t>(0, std::chrono::duration_cast<std::chrono::seconds>(duration).count());
  const auto minutes = total / 60;
  const auto hours = minutes / 60;
  const auto days = hours / 24;
  constexpr std::int64_t year = 365;  // days
  if (total < 120) return std::to_string(total) + "s";
  if (minutes < 10) return two_units(minutes, "m", total % 60, "s");
  if (minutes < 180) return std::to_string(minutes) + "m";
  if (hours < 8) return two_units(hours, "h", minutes % 60, "m");
  if (hours < 48) return std::to_string(hours) + "h";
  if (days < 8) return two_units(days, "d", hours % 24, "h");
  if (days < 2 * year) return std::to_string(days) + "d";
  if (days < 8 * year) return two_units(days / year, "y", days % year, "d");
  return std::to_string(days / year) + "y";
}

std::string age(std::string_view time, kube::WallTime now) {
  const auto then = kube::parse_rfc3339(time);
  if (!then) return "<unknown>";
  // `now` is an estimate of the API server's time, so a time that has just passed can seem to be a second ahead.
  constexpr auto clock_error = std::chrono::seconds{2};
  if (*then - now >= clock_error) return "in " + human_duration(*then - now);
  return human_duration(now - *then);
}

}  // namespace konductor::kondctl
