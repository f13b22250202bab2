#include "core/crash/crash_handler.hpp"
#include "core/loader/abi_struct.hpp"
#include "core/loader/facts_sink.hpp"
#include "core/loader/memory_budget.hpp"
#include "core/loader/memory_watch.hpp"
#include "core/loader/plugin_child.hpp"
#include "core/loader/plugin_process.hpp"
#include "core/loader/wire_facts.hpp"
#include "core/loader/wire_input.hpp"
#include "core/loader/wire_output.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <filesystem>
#include <fmt/format.h>
#include <new>
#include <string>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include <vector>

// The child process that runs one plugin: it loads the library, and then answers the host's calls on a socket.
namespace konductor::core {
namespace {

/// Returns false if the parent is gone.
bool read_from_parent(void* to, std::size_t count) {
  for (auto* at = static_cast<char*>(to); count > 0;) {
    const auto got = ::recv(child_socket, at, count, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    at += got;
    count -= static_cast<std::size_t>(got);
  }
  return true;
}

/// Returns false if the parent is gone. The caller reuses `buffer`, so that a message needs no allocation.
bool write_to_parent(std::string_view message, std::string& buffer) {
  const MessageSize size = message.size();
  buffer.resize(sizeof(size));
  std::memcpy(buffer.data(), &size, sizeof(size));
  buffer.append(message);
  std::string_view rest = buffer;
  while (!rest.empty()) {
    const auto sent = ::send(child_socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0) return false;
    rest.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

/// Makes the child exit with child_out_of_memory if the kernel refuses an allocation. Otherwise the parent would see an
/// ordinary crash, or a spec that the plugin does not understand.
void report_lack_of_memory() {
  std::set_new_handler([] { ::_exit(child_out_of_memory); });
  exit_if_crash_follows_failed_allocation(child_out_of_memory);  // C plugins seldom check what malloc() returns
}

/// Call this right after a plugin has answered that it does not understand the spec. A plugin that does not share the
/// host's libstdc++ misses the handler of report_lack_of_memory(), catches std::bad_alloc, and gives that answer.
void exit_if_plugin_lacked_memory() {
  if (errno == ENOMEM) ::_exit(child_out_of_memory);
}

void become_child(const std::string& file) {
  // If the parent has ended before this call, the next read from the socket fails instead.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const std::string name = std::filesystem::path(file).filename();
  ::prctl(PR_SET_NAME, name.c_str());
  name_plugin_in_crash_reports(name);
  // A terminal and systemd send these signals to the child too, but the parent needs the child while it shuts down.
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGTERM, SIG_IGN);
  ::fcntl(child_socket, F_SETFD, FD_CLOEXEC);
  // Disable core dumps, which would block the parent and so all kinds. Only the limit 1 also stops dumps to a pipe.
  rlimit core{};
  if (::getrlimit(RLIMIT_CORE, &core) == 0 && core.rlim_max > 0) {
    core.rlim_cur = 1;
    ::setrlimit(RLIMIT_CORE, &core);
  }
  // Unbuffered, so that the plugin's output is not lost when the child is killed.
  std::setvbuf(stdout, nullptr, _IONBF, 0);
  report_lack_of_memory();
}

/// Returns whether the path `file` still leads to the file that the parent has opened and passed as child_library.
bool is_parents_library(const std::string& file) {
  struct stat named{};
  struct stat inherited{};
  return ::stat(file.c_str(), &named) == 0 && ::fstat(child_library, &inherited) == 0 &&
         named.st_dev == inherited.st_dev && named.st_ino == inherited.st_ino;
}

/// Opens the file that the parent has checked, even if its path was replaced, and returns its kinds.
Result<std::vector<konductor_kind>> open_parents_library(const std::string& file) {
  // Limit the memory before dlopen() runs the plugin's code. There is no budget if the memory cannot be measured.
  const auto memory = MemoryBudget::for_child(used_memory(own_process));
  if (memory) {
    const bool is_limited = limit_own_memory(memory->limit());
    if (!is_limited) return std::unexpected(Error{Errc::unavailable, "the system allows no further thread"});
  }
  // Prefer the path, because only then does the dynamic loader find libraries next to the plugin.
  const bool by_name = is_parents_library(file);
  const auto path = by_name ? file : "/proc/self/fd/" + std::to_string(child_library);
  void* const library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  const void* const symbol = library == nullptr ? nullptr : ::dlsym(library, plugin_symbol);
  if (symbol == nullptr) {
    const char* const why = ::dlerror();  // NOLINT(concurrency-mt-unsafe): glibc has a buffer for each thread
    return std::unexpected(Error{Errc::unavailable, why != nullptr ? why : file + " cannot be opened"});
  }
  // Check again, because the path may have been replaced between the first check and dlopen().
  if (by_name && !is_parents_library(file))
    return std::unexpected(Error{Errc::unavailable, file + " is being replaced"});
  const auto plugin = copy_growing(static_cast<const konductor_plugin*>(symbol));
  name_plugin_in_crash_reports(fmt::format("{} {}", std::string_view(plugin.name.data, plugin.name.size),
                                           std::string_view(plugin.version.data, plugin.version.size)));
  std::vector<konductor_kind> kinds;
  kinds.reserve(plugin.kind_count);
  for (std::size_t i = 0; i < plugin.kind_count; ++i) kinds.push_back(copy_growing(plugin.kinds[i]));
  return kinds;
}

/// Returns the response for the parent. Returns nothing if the request is malformed, or if the kind has no `describe`.
/// `from` is the rest of the request.
std::optional<std::string> describe_for_parent(const konductor_kind& kind, WireReader& from, InputReader& inputs) {
  konductor_question question{};
  question.struct_size = sizeof(question);
  from.number(question.has_claims);
  from.text(question.status);
  from.text(question.value);
  from.text(question.typed_time);
  question.input = inputs.read(from);
  const auto* const facts = facts_extension(kind);
  if (question.input == nullptr || facts == nullptr) return std::nullopt;
  const auto collected = collect_facts(facts->describe, question);
  if (!collected && collected.error().code == Errc::invalid) exit_if_plugin_lacked_memory();
  return write_facts(collected);
}

/// Returns the response for the parent, which is valid until `recorder` is used again.
std::string_view decide_for_parent(const konductor_kind& kind, const konductor_input& input, SinkRecorder& recorder,
                                   const MonoClock& clock) {
  constexpr std::int32_t not_understood = 1;
  recorder.begin(input.claim_count);
  const auto started = clock();
  const auto code = kind.decide(&input, &recorder.c_sink());
  if (code == not_understood) exit_if_plugin_lacked_memory();
  return recorder.finish({code, clock() - started});
}

/// Answers requests until the parent closes the socket, and returns the exit code of this process. The code is 1 if a
/// request is malformed, or if the memory cannot be limited.
int serve_parent(const std::vector<konductor_kind>& kinds, const MonoClock& clock) {
  std::vector<char> request;
  std::string buffer;
  InputReader inputs;
  SinkRecorder recorder;
  // This budget starts from the size with the plugin loaded, and grows with the largest request.
  auto memory = MemoryBudget::for_child(used_memory(own_process));
  for (MessageSize size = 0; read_from_parent(&size, sizeof(size));) {
    if (memory) {
      const bool limit_has_grown = memory->note_input(size);
      if (limit_has_grown && !limit_own_memory(memory->limit())) return 1;
    }
    if (request.size() < size) request.resize(size);
    if (!read_from_parent(request.data(), size)) break;
    WireReader from({request.data(), size});
    ChildTask task{};
    std::size_t kind = 0;
    from.number(task);
    from.number(kind);
    if (kind >= kinds.size()) return 1;
    errno = 0;  // so that only this call's ENOMEM makes a crash count as a lack of memory
    if (task == ChildTask::describe) {
      const auto facts = describe_for_parent(kinds[kind], from, inputs);
      if (!facts) return 1;
      if (!write_to_parent(*facts, buffer)) break;
      continue;
    }
    const auto* const input = inputs.read(from);
    if (input == nullptr) return 1;
    const std::string_view response = decide_for_parent(kinds[kind], *input, recorder, clock);
    if (!write_to_parent(response, buffer)) break;
  }
  return 0;
}

}  // namespace

std::optional<int> serve_if_child(int argc, char** argv, const MonoClock& clock) {
  if (argc != 3 || std::string_view(argv[1]) != child_argument) return std::nullopt;
  struct stat socket{};
  if (::fstat(child_socket, &socket) != 0 || !S_ISSOCK(socket.st_mode)) return std::nullopt;  // not started by a host
  const std::string file = argv[2];
  become_child(file);
  const auto kinds = open_parents_library(file);
  std::string buffer;
  const std::string greeting = kinds ? std::string{} : kinds.error().detail;
  const bool is_sent = write_to_parent(greeting, buffer);
  if (!is_sent || !kinds) return 1;
  return serve_parent(*kinds, clock);
}

}  // namespace konductor::core
