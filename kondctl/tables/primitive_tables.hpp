#pragma once

#include "core/model/kind.hpp"
#include "kondctl/tables/colour.hpp"
#include "kondctl/tables/table.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// The tables of primitives that `kondctl KIND list` and `status` print.
namespace konductor::kondctl {

struct TableOptions {
  bool wide = false;
  bool with_namespace = false;
  bool with_kind = false;  // "widget/q", for tables with objects of several kinds
  bool colours = false;
};

[[nodiscard]] Row header_of(const core::KindDeclaration& kind, const TableOptions& shape);
[[nodiscard]] Row row_of(const nlohmann::json& object, const core::KindDeclaration& kind, const TableOptions& shape,
                         kube::WallTime now);
[[nodiscard]] std::string primitives_table(const std::vector<nlohmann::json>& objects,
                                           const core::KindDeclaration& kind, const TableOptions& shape,
                                           kube::WallTime now);

inline constexpr std::string_view phase_path = ".status.phase";
/// A table that is printed in parts, as for --watch. Columns never shrink from one part to the next.
class StreamingTable {
 public:
  StreamingTable(const core::KindDeclaration& kind, const TableOptions& shape) : kind_(kind), shape_(shape) {}

  /// `remark` is appended to each row.
  [[nodiscard]] std::string rows(const std::vector<nlohmann::json>& objects, const std::string& remark,
                                 kube::WallTime now, bool with_header);

 private:
  const core::KindDeclaration& kind_;  // must outlive the table
  TableOptions shape_;
  std::vector<std::size_t> widths_;
};

/// Returns what a column shows for a primitive. If the primitive is not ready, its phase column shows the reason.
[[nodiscard]] std::string cell_of(const nlohmann::json& primitive, const core::ColumnDeclaration& column,
                                  const core::KindDeclaration& kind, kube::WallTime now);

/// Returns `good` if the primitive is open or ready, `bad` if it has failed or is not ready, and else `attention`.
[[nodiscard]] Colour phase_colour(const nlohmann::json& primitive, const core::KindDeclaration& kind);

/// Returns a v1 List, which -o json and -o yaml print for several objects.
[[nodiscard]] nlohmann::json as_list(const std::vector<nlohmann::json>& objects);

/// Returns the condition of this type if it has this status, or else null.
[[nodiscard]] const nlohmann::json* condition_with(const nlohmann::json& object, std::string_view type,
                                                   std::string_view status);

}  // namespace konductor::kondctl
