#include "jobs/program/type_setup.hpp"

#include "jobs/workloads/workload_table.hpp"

#include <cerrno>
#include <cstdio>
#include <fmt/format.h>
#include <memory>
#include <system_error>
#include <utility>

namespace konductor::jobs {
namespace {

/// Reads one byte more than a file may have, so that enabled_types() refuses a longer one.
Result<TypeFile> read_type_file(const std::string& path) {
  const auto unreadable = [&path] {
    const auto why = std::generic_category().message(errno);
    return Error{Errc::bad_config, fmt::format("--workload-types: cannot read the file \"{}\": {}", path, why)};
  };
  const auto close_file = [](std::FILE* open) { std::fclose(open); };
  const std::unique_ptr<std::FILE, decltype(close_file)> file(std::fopen(path.c_str(), "rbe"), close_file);
  if (!file) return std::unexpected(unreadable());
  std::string text(max_type_file_bytes + 1, '\0');
  const auto size = std::fread(text.data(), 1, text.size(), file.get());
  if (std::ferror(file.get()) != 0) return std::unexpected(unreadable());
  text.resize(size);
  return TypeFile{path, std::move(text)};
}

}  // namespace

Result<std::vector<WorkloadType>> read_workload_types(const std::vector<std::string>& built_in,
                                                      const std::vector<std::string>& paths) {
  std::vector<TypeFile> files;
  for (const auto& path : paths) {
    auto file = read_type_file(path);
    if (!file) return std::unexpected(file.error());
    files.push_back(std::move(*file));
  }
  return enabled_types(built_in, files);
}

std::optional<kube::ViewEvent> with_advice(kube::ViewEvent event, const WorkloadType& type) {
  if (event.kind != kube::ViewEvent::Kind::failed || type.is_native()) return event;
  if (event.code == Errc::not_installed) {
    if (is_always_on(type)) return std::nullopt;
    event.message = fmt::format(
        "{} is turned on, but not installed: the API server does not serve {} of {}. Install its CRD, or turn the type "
        "off. Other types continue",
        type.full_kind(), type.resource.plural, type.api_version());
  } else if (event.code == Errc::forbidden) {
    event.message = fmt::format(
        "{} is turned on, but konductor jobs may not read it: its role must allow get, list, watch and patch of {}. "
        "Apply the type's role and policy (docs/install.md, \"Let other types wait\"). Other types continue",
        type.full_kind(), kube::to_string(type.resource));
  }
  return event;
}

}  // namespace konductor::jobs
