#include "core/loader/plugin_library.hpp"

#include "core/loader/abi_struct.hpp"
#include "core/loader/bundle.hpp"
#include "core/loader/elf_note.hpp"
#include "core/loader/file_trust.hpp"
#include "core/loader/foreign_code.hpp"
#include "core/loader/path_walk.hpp"
#include "core/loader/trial_open.hpp"
#include "core/loader/wire_declaration.hpp"

#include <boost/dll/shared_library.hpp>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <dlfcn.h>
#include <fmt/format.h>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <system_error>
#include <unistd.h>
#include <utility>
#include <variant>
#include <vector>

// load_plugin() works in three steps:
// 1. find_trusted() checks who can change the file.
// 2. check_before_opening() reads the ELF note. No code of the plugin has run so far.
// 3. declare_here() or declare_in_child() opens the library, and copies its declarations.
namespace konductor::core {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_file = std::size_t{256} << 20U;
constexpr std::chrono::milliseconds constructor_limit{5000};

Error refused_file(const fs::path& file, const std::string& reason) {
  return Error{Errc::plugin_incompatible, file.string() + " " + reason};
}

/// Returns why the file that `steps` lead to is not trusted, if so. Looks up the user's private group only if the
/// result depends on it, because a directory service can be slow.
std::optional<std::string> find_trust_problem_for_user(std::span<const PathInfo> steps) {
  // The bundle's plugins are compared with the owner of kondctl's own file, and not with the current user.
  if (runs_from_bundle()) {
    const auto program = walk_path(bundled_program);
    if (!program) return program.error().detail;
    if (is_in_bundle(steps, *program)) return find_bundle_trust_problem(steps, *program);
  }
  const std::uint32_t user = ::geteuid();
  if (!find_trust_problem(steps, {user, std::nullopt})) return std::nullopt;
  return find_trust_problem(steps, {user, private_group_of(user)});
}

Result<std::vector<char>> read_file(const fs::path& path) {
  std::error_code failed;
  const auto size = fs::file_size(path, failed);
  if (failed) return std::unexpected(refused_file(path, "cannot be read: " + failed.message()));
  if (size > max_file)
    return std::unexpected(refused_file(path, fmt::format("has {} bytes, more than {}", size, max_file)));
  std::vector<char> bytes(size);
  std::ifstream in(path, std::ios::binary);
  if (!in.read(bytes.data(), static_cast<std::streamsize>(size)))
    return std::unexpected(refused_file(path, "cannot be read"));
  return bytes;
}

std::string abi(std::uint32_t major, std::uint32_t minor) {
  return fmt::format("{}.{}", major, minor);
}

Result<void> check_note(const PluginNote& note, const fs::path& file) {
  if (note.abi_major != KONDUCTOR_ABI_MAJOR)
    return std::unexpected(refused_file(
        file, fmt::format("has plugin ABI {}, expected {}: build it again with the headers of this version",
                          note.abi_major, KONDUCTOR_ABI_MAJOR)));
  if (note.min_host_minor > KONDUCTOR_ABI_MINOR)
    return std::unexpected(refused_file(file, fmt::format("needs a host of plugin ABI {} or later, this one has {}",
                                                          abi(KONDUCTOR_ABI_MAJOR, note.min_host_minor),
                                                          abi(KONDUCTOR_ABI_MAJOR, KONDUCTOR_ABI_MINOR))));
  if (note.name != file.stem().string())
    return std::unexpected(
        refused_file(file, fmt::format("says that it is the plugin \"{}\", expected \"{}\" as its file name says",
                                       note.name, file.stem().string())));
  return {};
}

Result<void> check_symbol(const konductor_plugin& plugin, const PluginNote& note, const fs::path& file) {
  const auto found = copy_growing(&plugin);
  const auto equals = [](konductor_str text, const std::string& expected) {
    return text.data != nullptr && text.size == expected.size() &&
           std::memcmp(text.data, expected.data(), text.size) == 0;
  };
  if (found.abi_major != note.abi_major || found.min_host_minor != note.min_host_minor)
    return std::unexpected(refused_file(
        file, fmt::format("disagrees with itself: its note says ABI {}, its symbol {}",
                          abi(note.abi_major, note.min_host_minor), abi(found.abi_major, found.min_host_minor))));
  if (!equals(found.name, note.name) || !equals(found.version, note.version))
    return std::unexpected(refused_file(
        file,
        fmt::format("disagrees with itself: its note says plugin {} {}, its symbol another", note.name, note.version)));
  return {};
}

/// Keeps a library open until the process ends. Unloading it would be a risk, because its code may still be in use.
void keep_open(boost::dll::shared_library library) {
  static auto* const libraries = new std::vector<boost::dll::shared_library>;
  libraries->push_back(std::move(library));
}

Result<const konductor_plugin*> open(const fs::path& file) {
  const ForeignCode foreign_code_guard;
  try {
    std::error_code failed;
    boost::dll::shared_library library;
    library.load(file, boost::dll::load_mode::rtld_now | boost::dll::load_mode::rtld_local, failed);
    if (failed) {
      const char* why = ::dlerror();  // NOLINT(concurrency-mt-unsafe): plugins are loaded on one thread
      return std::unexpected(
          refused_file(file, "cannot be opened: " + (why != nullptr ? std::string(why) : failed.message())));
    }
    const auto native = library.native();
    keep_open(std::move(library));
    void* const symbol = ::dlsym(native, plugin_symbol);
    if (symbol == nullptr)
      return std::unexpected(refused_file(
          file, fmt::format("does not export {}: in C++, KONDUCTOR_PLUGIN must be outside of every namespace",
                            plugin_symbol)));
    Dl_info origin{};
    std::error_code unknown;
    // dlsym() also searches the libraries that the plugin needs, so the symbol may belong to another file.
    if (::dladdr(symbol, &origin) == 0 || !fs::equivalent(origin.dli_fname, file, unknown)) {
      const char* const source = origin.dli_fname != nullptr ? origin.dli_fname : "elsewhere";
      return std::unexpected(
          refused_file(file, fmt::format("does not export {} itself: it comes from {}", plugin_symbol, source)));
    }
    return static_cast<const konductor_plugin*>(symbol);
  } catch (const std::exception& e) {
    return std::unexpected(refused_file(file, std::string("cannot be opened: ") + e.what()));
  } catch (...) {
    return std::unexpected(refused_file(file, "has a static constructor that throws"));
  }
}

Result<fs::path> find_trusted(const fs::path& file, const PluginDirectory& directory) {
  std::error_code failed;
  const auto resolved = fs::canonical(directory.path, failed);
  if (failed) return std::unexpected(refused_file(directory.path, "cannot be resolved: " + failed.message()));
  const auto steps = walk_path(resolved / file.filename());
  if (!steps) return std::unexpected(steps.error());
  const auto& found = steps->back();
  if (const auto checked = check_regular_file(found); !checked)
    return std::unexpected(refused_file(found.path, checked.error().detail));
  if (directory.trusted) return fs::path(found.path);
  if (const auto problem = find_trust_problem_for_user(*steps))
    return std::unexpected(refused_file(file, fmt::format("is not trusted: {}, or start with --trust-plugin-dir {}",
                                                          *problem, directory.path.string())));
  return fs::path(found.path);
}

Result<PluginNote> check_before_opening(const fs::path& file) {
  const auto bytes = read_file(file);
  if (!bytes) return std::unexpected(bytes.error());
  auto note = read_note(std::as_bytes(std::span(*bytes)));
  if (!note) return std::unexpected(refused_file(file, note.error().detail));
  if (const auto checked = check_note(*note, file); !checked) return std::unexpected(checked.error());
  return note;
}

Result<PluginDeclaration> declare_here(const fs::path& file, const PluginNote& note, const MonoClock& clock) {
  const auto plugin = open(file);
  if (!plugin) return std::unexpected(plugin.error());
  if (const auto checked = check_symbol(**plugin, note, file); !checked) return std::unexpected(checked.error());
  auto declaration = declare_plugin(**plugin, clock);
  if (!declaration) return std::unexpected(refused_file(file, "is refused: " + declaration.error().detail));
  return declaration;
}

/// A library that a child has read, and that this process may not have opened yet.
struct LazyLibrary {
  fs::path file;
  PluginNote note;
  MonoClock clock;
  std::optional<Result<PluginDeclaration>> opened;
};

/// Gives the kinds functions that open the library in this process at their first call.
void open_at_first_call(PluginDeclaration& plugin, const std::shared_ptr<LazyLibrary>& library) {
  for (std::size_t i = 0; i < plugin.kinds.size(); ++i) {
    // `function_of` selects `decide` or `describe` from a kind.
    const auto deferred = [&](auto function_of) {
      return [library, i, function_of](const auto& input) {
        using Outcome = decltype(function_of(KindDeclaration{})(input));
        if (!library->opened) library->opened.emplace(declare_here(library->file, library->note, library->clock));
        const Result<PluginDeclaration>& opened = *library->opened;
        if (!opened) return Outcome(std::unexpected(opened.error()));
        const bool has_function = i < opened->kinds.size() && function_of(opened->kinds[i]);
        if (has_function) return function_of(opened->kinds[i])(input);
        return Outcome(std::unexpected(refused_file(library->file, "was replaced after it was loaded")));
      };
    };
    KindDeclaration& kind = plugin.kinds[i];
    kind.decide = deferred(std::mem_fn(&KindDeclaration::decide));
    if (kind.facts.describe)
      kind.facts.describe = deferred([](const KindDeclaration& of) -> const auto& { return of.facts.describe; });
  }
}

Result<PluginDeclaration> declare_in_child(const fs::path& file, const PluginNote& note, const MonoClock& clock) {
  const auto declare = [&] { return write_declaration(declare_here(file, note, clock)); };
  auto found = open_in_child(file.string(), constructor_limit, declare);
  if (auto* failure = std::get_if<OpenFailure>(&found)) {
    if (failure->is_in_constructor && !note.needed_library.empty())
      failure->message += "; the constructor may be in a library that the plugin needs, such as " + note.needed_library;
    return std::unexpected(refused_file(file, failure->message));
  }
  // The outer optional is empty if the child's bytes are malformed. The inner Result says whether the plugin is
  // refused.
  auto declaration = read_declaration(std::get<std::string>(found));
  if (!declaration)
    return std::unexpected(refused_file(file, "has ended or damaged the process that read its declarations"));
  // Functions cannot be sent between processes, so the kinds have only placeholders for `decide` and `describe` so far.
  if (*declaration)
    open_at_first_call(**declaration, std::make_shared<LazyLibrary>(LazyLibrary{file, note, clock, {}}));
  return std::move(*declaration);
}

}  // namespace

Result<LoadedPlugin> load_plugin(const fs::path& file, const PluginDirectory& directory, const MonoClock& clock) {
  const auto resolved = find_trusted(file, directory);
  if (!resolved) return std::unexpected(resolved.error());
  const auto note = check_before_opening(*resolved);
  if (!note) return std::unexpected(note.error());
  const bool runs_code = note->has_constructors || !note->needed_library.empty();
  auto declaration = runs_code ? declare_in_child(*resolved, *note, clock) : declare_here(*resolved, *note, clock);
  if (!declaration) return std::unexpected(declaration.error());
  return LoadedPlugin{resolved->string(), std::move(*declaration)};
}

}  // namespace konductor::core
