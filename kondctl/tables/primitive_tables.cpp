#include "kondctl/tables/primitive_tables.hpp"

#include "core/decision/holder_lines.hpp"
#include "core/decision/problems.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

namespace {

using kube::text_at;
using nlohmann::json;

constexpr std::size_t max_phase_bytes = 128;

std::vector<const core::ColumnDeclaration*> columns_of(const core::KindDeclaration& kind, const TableOptions& shape) {
  std::vector<const core::ColumnDeclaration*> columns;
  for (const core::ColumnDeclaration& column : kind.columns)
    if (column.role == core::ResourceRole::primitive && (shape.wide || column.priority == 0))
      columns.push_back(&column);
  return columns;
}

/// A column can name only one holder. Returns " and 2 more" for such a column, so that the name is not taken for all.
std::string other_holders(const json& primitive, const core::ColumnDeclaration& column) {
  if (column.json_path != ".status.holders[0].holder") return {};
  const json* holders = kube::find_path(primitive, "status.holders");
  if (holders == nullptr || !holders->is_array() || holders->size() < 2) return {};
  const bool is_complete = holders->size() < core::max_holder_lines;
  return fmt::format(" and {}{} more", is_complete ? "" : "at least ", holders->size() - 1);
}

}  // namespace

const json* condition_with(const json& object, std::string_view type, std::string_view status) {
  const json* condition = kube::condition_of(object, type);
  return condition != nullptr && text_at(*condition, "status") == status ? condition : nullptr;
}

Row header_of(const core::KindDeclaration& kind, const TableOptions& shape) {
  Row header;
  if (shape.with_namespace) header.emplace_back("NAMESPACE");
  header.emplace_back("NAME");
  for (const auto* column : columns_of(kind, shape)) header.push_back(column->name);
  header.emplace_back("AGE");
  return header;
}

Row row_of(const json& object, const core::KindDeclaration& kind, const TableOptions& shape, kube::WallTime now) {
  Row row;
  if (shape.with_namespace) row.push_back(text_at(object, "metadata.namespace"));
  row.push_back((shape.with_kind ? kind.names.singular + "/" : std::string{}) + text_at(object, "metadata.name"));
  for (const auto* column : columns_of(kind, shape)) row.push_back(cell_of(object, *column, kind, now));
  row.push_back(age(text_at(object, "metadata.creationTimestamp"), now));
  return row;
}

std::string primitives_table(const std::vector<json>& objects, const core::KindDeclaration& kind,
                             const TableOptions& shape, kube::WallTime now) {
  return StreamingTable(kind, shape).rows(objects, /*remark=*/{}, now, /*with_header=*/true);
}

std::string StreamingTable::rows(const std::vector<json>& objects, const std::string& remark, kube::WallTime now,
                                 bool with_header) {
  std::vector<Row> rows;
  if (with_header) rows.push_back(header_of(kind_, shape_));
  CellColours colours;
  const auto columns = columns_of(kind_, shape_);
  const std::size_t first = shape_.with_namespace ? 2 : 1;  // the kind's columns follow NAMESPACE and NAME
  for (const json& object : objects) {
    for (std::size_t i = 0; shape_.colours && i < columns.size(); ++i)
      if (columns[i]->json_path == phase_path) colours[{rows.size(), first + i}] = phase_colour(object, kind_);
    Row row = row_of(object, kind_, shape_, now);
    if (!remark.empty()) row.push_back(remark);
    rows.push_back(std::move(row));
  }
  return render_rows(rows, colours, widths_);
}

std::string cell_of(const json& primitive, const core::ColumnDeclaration& column, const core::KindDeclaration& kind,
                    kube::WallTime now) {
  if (column.json_path != phase_path) return cell(primitive, column, now) + other_holders(primitive, column);
  return kube::one_line(core::phase_column(primitive, kind), max_phase_bytes);
}

Colour phase_colour(const json& primitive, const core::KindDeclaration& kind) {
  const std::string phase = core::phase_column(primitive, kind);
  if (phase.empty()) return Colour::none;
  if (phase == kind.wait.failed_phase) return Colour::bad;
  if (phase == kind.wait.open_phase) return Colour::good;
  if (condition_with(primitive, "Ready", "False") != nullptr) return Colour::bad;
  if (!core::problems_of(primitive).empty()) return Colour::attention;
  // If a kind has a phase "Ready", it means the same as the standard condition.
  if (phase == "Ready") return Colour::good;
  // A kind that opens is good only when open. Others are good if Ready, unless the phase is special, as "Paused" is.
  // A phase is special if it is also the reason of Ready, or the type of a true condition.
  const json* ready = condition_with(primitive, "Ready", "True");
  const bool serves = ready != nullptr && kind.wait.open_phase.empty() && text_at(*ready, "reason") != phase &&
                      condition_with(primitive, phase, "True") == nullptr;
  return serves ? Colour::good : Colour::attention;
}

json as_list(const std::vector<json>& objects) {
  return {{"apiVersion", "v1"}, {"kind", "List"}, {"items", objects}};
}

}  // namespace konductor::kondctl
