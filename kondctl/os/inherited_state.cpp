#include "kondctl/os/inherited_state.hpp"

#include "kube/os/system_calls.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <dirent.h>
#include <fcntl.h>
#include <string_view>
#include <unistd.h>

namespace konductor::kondctl {
namespace {

std::vector<int> inherited_files() {
  std::vector<int> files;
  DIR* const directory = opendir("/proc/self/fd");
  if (directory == nullptr) return files;
  while (const dirent* entry = readdir(directory)) {  // NOLINT(concurrency-mt-unsafe): a stream of our own
    const std::string_view name = entry->d_name;
    int file = -1;
    if (std::from_chars(name.data(), name.data() + name.size(), file).ec != std::errc{}) continue;
    const int flags = fcntl(file, F_GETFD);
    if (file > STDERR_FILENO && flags >= 0 && (flags & FD_CLOEXEC) == 0) files.push_back(file);
  }
  closedir(directory);
  std::ranges::sort(files);
  return files;
}

}  // namespace

InheritedState::InheritedState() : files_(inherited_files()) {
  for (int number = 1; number <= last_signal; ++number) {
    struct sigaction now{};
    ignored_[static_cast<std::size_t>(number)] = sigaction(number, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
  }
  pthread_sigmask(SIG_SETMASK, nullptr, &blocked_);
}

int InheritedState::exec(char** argv, char** environment) const {
  // Reset the handlers before the mask, so that none of our handlers takes a signal that is meant for the command.
  for (int number = 1; number <= last_signal; ++number)
    std::signal(number, ignored_[static_cast<std::size_t>(number)] ? SIG_IGN : SIG_DFL);
  pthread_sigmask(SIG_SETMASK, &blocked_, nullptr);
  int from = STDERR_FILENO + 1;
  for (const int inherited : files_) {
    kube::close_files(kube::Close::on_exec, from, inherited - 1);
    from = inherited + 1;
  }
  kube::close_files(kube::Close::on_exec, from);
  execvpe(argv[0], argv, environment);
  return errno;
}

pid_t fork_with_signals_blocked() {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t child = fork();
  if (child != 0) pthread_sigmask(SIG_SETMASK, &before, nullptr);  // it does not change errno
  return child;
}

}  // namespace konductor::kondctl
