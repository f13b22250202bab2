#include "jobs/workloads/workload_table.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/workload_rows.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

namespace konductor::jobs {
namespace {

constexpr std::size_t rows_always_on = 2;  // the first rows of workload_types.yaml
// The build turns workload_types.yaml into this string literal.
constexpr const char* built_in_rows =
#include "workload_types.inc"
    ;

Error no_such_type(const std::string& name) {
  std::vector<std::string> names;
  for (const auto& type : built_in_types()) names.push_back(type.singular);
  return {Errc::bad_config,
          fmt::format("--workloads: there is no built-in type {}. The types are: {}. --workload-types FILE adds others",
                      kube::quoted(name), fmt::join(names, ", "))};
}

}  // namespace

std::span<const WorkloadType> built_in_types() {
  static const auto types = append_rows({}, built_in_rows).value();
  return types;
}

std::span<const WorkloadType> default_types() {
  return built_in_types().first(rows_always_on);
}

bool is_always_on(const WorkloadType& type) {
  return std::ranges::contains(default_types(), type.resource, &WorkloadType::resource);
}

Result<std::vector<WorkloadType>> enabled_types(std::span<const std::string> names, std::span<const TypeFile> files) {
  std::vector<const WorkloadType*> named;
  for (const auto& list : names) {
    for (const auto& name : split_list(list)) {
      named.push_back(find_workload_type(name, built_in_types()));
      if (named.back() == nullptr) return std::unexpected(no_such_type(name));
    }
  }
  std::vector<WorkloadType> types;
  for (const auto& type : built_in_types())
    if (is_always_on(type) || std::ranges::contains(named, &type)) types.push_back(type);
  for (const auto& file : files) {
    const auto file_error = [&file](const std::string& why) {
      return Error{Errc::bad_config, fmt::format("--workload-types {}: {}", kube::one_line(file.name), why)};
    };
    if (file.text.size() > max_type_file_bytes)
      return std::unexpected(file_error(fmt::format("it has more than {} bytes", max_type_file_bytes)));
    const std::size_t count_before = types.size();
    auto extended = append_rows(std::move(types), file.text, built_in_types());
    if (!extended) return std::unexpected(file_error(extended.error().detail));
    if (extended->size() == count_before)
      return std::unexpected(file_error("it has no row. Add one, or leave the flag out"));
    types = std::move(*extended);
  }
  return types;
}

}  // namespace konductor::jobs
