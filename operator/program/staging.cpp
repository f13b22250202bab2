#include "operator/program/staging.hpp"

#include "core/loader/bundle.hpp"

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

constexpr auto staged_mode = fs::perms::all & ~(fs::perms::group_write | fs::perms::others_write);  // 0755

/// This is a callback for dl_iterate_phdr(). Returning 0 continues the iteration.
int note_library(dl_phdr_info* library, std::size_t /*size*/, void* files) {
  const fs::path path = library->dlpi_name;
  const bool is_loader = library->dlpi_addr == getauxval(AT_BASE);  // AT_BASE is the dynamic loader's address
  // The program itself and the vDSO have no path here.
  if (!path.has_parent_path()) return 0;
  const fs::path name = is_loader ? "ld.so" : path.filename();
  static_cast<FilesByName*>(files)->emplace(name, path);
  return 0;
}

}  // namespace

Result<void> stage_bundle(const fs::path& directory) {
  const fs::path bundle = core::bundle_directory;
  std::error_code error;
  if (!fs::exists(core::bundled_program, error))
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("this container has no {}. Use the image \"konductor\", and mount the volume elsewhere "
                          "than at {}, such as at /mnt/konductor",
                          core::bundled_program, bundle.string())});
  for (fs::recursive_directory_iterator entry(bundle, error), end; !error && entry != end; entry.increment(error)) {
    const auto to = directory / entry->path().lexically_relative(bundle);
    if (entry->is_directory(error)) {
      fs::create_directory(to, error);
      if (!error) fs::permissions(to, staged_mode, error);
      if (error) break;
    } else if (auto copied = stage_file(entry->path(), to); !copied) {
      return copied;
    }
  }
  if (!error) return {};
  return std::unexpected(
      Error{Errc::bad_config, fmt::format("cannot copy {} to {}: {}. Mount a writable emptyDir there", bundle.string(),
                                          directory.string(), error.message())});
}

Result<void> stage_self(const fs::path& directory) {
  FilesByName files;
  files.emplace("konductor", "/proc/self/exe");
  dl_iterate_phdr(note_library, &files);
  for (const auto& [name, path] : files)
    if (auto copied = stage_file(path, directory / name); !copied) return copied;
  return {};
}

Result<void> stage_file(const fs::path& from, const fs::path& to) {
  std::error_code error;
  if (!fs::is_regular_file(from, error))
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("this image has no file {}: {}. Give the path of the plugin's library in its image",
                          from.string(), error ? error.message() : "it is no regular file")});
  fs::copy_file(from, to, fs::copy_options::overwrite_existing, error);
  if (!error) fs::permissions(to, staged_mode, error);
  if (error)
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("cannot copy {} to {}: {}", from.string(), to.string(), error.message())});
  return {};
}

Result<void> check_staged(const core::PluginRegistry& registry, std::span<const std::string> directories) {
  for (const auto& refused : registry.refused) {
    const fs::path file = refused.file;
    for (const fs::path directory : directories)
      if (directory / file.filename() == file)
        return std::unexpected(Error{Errc::bad_config, refused.reason + ". Correct or remove this plugin"});
  }
  return {};
}

}  // namespace konductor::engine
