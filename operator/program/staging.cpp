#include "operator/program/staging.hpp"

#include <cstddef>
#include <fmt/format.h>
#include <link.h>
#include <map>
#include <sys/auxv.h>
#include <system_error>

namespace konductor::engine {
namespace {

namespace fs = std::filesystem;
using FilesByName = std::map<fs::path, fs::path>;

int note_library(dl_phdr_info* library, std::size_t /*size*/, void* files) {
  const fs::path path = library->dlpi_name;
  const bool is_loader = library->dlpi_addr == getauxval(AT_BASE);
  // The program itself and the vDSO have no path here.
  if (path.has_parent_path()) static_cast<FilesByName*>(files)->emplace(is_loader ? "ld.so" : path.filename(), path);
  return 0;
}

}  // namespace

Result<void> stage_self(const fs::path& directory) {
  FilesByName files;
  files.emplace("konductor", "/proc/self/exe");
  dl_iterate_phdr(note_library, &files);
  for (const auto& [name, path] : files)
    if (auto copied = stage_file(path, directory / name); !copied) return copied;
  return {};
}

Result<void> stage_file(const fs::path& from, const fs::path& to) {
  std::error_code failed;
  if (!fs::is_regular_file(from, failed)) {
    return Error{Errc::bad_config,
                 fmt::format("this image has no file {}: {}. Give the path of the plugin's library in its image",
                             from.string(), failed ? failed.message() : "it is no regular file")};
  }
  fs::copy_file(from, to, fs::copy_options::overwrite_existing, failed);
  if (!failed) fs::permissions(to, fs::perms::all & ~(fs::perms::group_write | fs::perms::others_write), failed);
  if (failed)
    return Error{Errc::bad_config,
                 fmt::format("cannot copy {} to {}: {}", from.string(), to.string(), failed.message())};
  return {};
}

Result<void> check_staged(const core::PluginRegistry& registry, std::span<const std::string> directories) {
  for (const auto& refused : registry.refused) {
    const fs::path file = refused.file;
    for (const fs::path directory : directories)
      if (directory / file.filename() == file)
        return Error{Errc::bad_config, refused.reason + ". Correct or remove this plugin"};
  }
  return {};
}

}  // namespace konductor::engine
