#include "kondctl/os/command_group.hpp"

#include "kondctl/os/file.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/name_lock.hpp"
#include "kube/os/clock.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <future>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <string>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using namespace kube;

using std::chrono::milliseconds;

/// Blocks until it has ended; it is still to be collected.
void await_end(pid_t pid) {
  siginfo_t seen{};
  ASSERT_EQ(waitid(P_PID, static_cast<id_t>(pid), &seen, WEXITED | WNOWAIT), 0);
}

/// The number of a command whose group is watched; 0: it could not be started.
pid_t start_watched(CommandGroup& command, GroupGuard& guard, const std::vector<std::string>& words) {
  pid_t pid = 0;
  const auto started = command.start(words, {}, [&](pid_t group) {
    pid = group;
    guard.watch(group);
  });
  return started ? pid : 0;
}

CommandEnd end_of(const std::vector<std::string>& words, const std::vector<std::string>& environment = {}) {
  CommandGroup command;
  pid_t pid = 0;
  const auto started = command.start(words, environment, [&pid](pid_t group) { pid = group; });
  EXPECT_TRUE(started) << words.front();
  if (!started) return {};
  await_end(pid);
  const auto end = command.on_sigchld();
  EXPECT_TRUE(end);
  return end.value_or(CommandEnd{});
}

TEST(CommandGroup, says_how_a_command_ended) {
  EXPECT_EQ(end_of({"true"}).code, 0);
  EXPECT_EQ(end_of({"sh", "-c", "exit 7"}).code, 7);
  const CommandEnd killed = end_of({"sh", "-c", "kill -9 $$"});
  EXPECT_EQ(killed.code, 137);
  EXPECT_EQ(killed.signal, SIGKILL);
  EXPECT_EQ(end_of({"sh", "-c", "test \"$WORD\" = \"a b\" && kill -s 0 -- -$$"}, {"WORD=a b"}).code, 0);
}

TEST(CommandGroup, tells_what_is_not_there_from_what_is_no_program) {
  CommandGroup command;
  const auto start = [&command](const char* word) { return command.start({word}, {}, [](pid_t) {}); };
  EXPECT_EQ(start("no-such-program").error().code, Errc::not_found);
  EXPECT_EQ(start("/no/such/program").error().code, Errc::not_found);
  EXPECT_EQ(start("/").error().code, Errc::bad_config);
  EXPECT_EQ(start("/etc/passwd").error().code, Errc::bad_config);
}

TEST(CommandGroup, inherits_what_is_ignored_and_nothing_that_was_opened_later) {
  CommandGroup command;
  std::signal(SIGPIPE, SIG_IGN);  // later: it is ours, and not the command's
  std::FILE* const later = std::fopen("/dev/null", "r");
  pid_t pid = 0;
  const std::string script = "test ! -e /proc/$$/fd/" + std::to_string(fileno(later)) + " && kill -PIPE $$; exit 1";
  ASSERT_TRUE(command.start({"sh", "-c", script}, {}, [&pid](pid_t group) { pid = group; }));
  await_end(pid);
  EXPECT_EQ(command.on_sigchld()->signal, SIGPIPE);
  std::fclose(later);
  std::signal(SIGPIPE, SIG_DFL);
}

TEST(CommandGroup, signals_what_is_left_in_the_group_until_that_is_empty) {
  prctl(PR_SET_CHILD_SUBREAPER, 1);  // what is left becomes ours, so that its end can be awaited
  CommandGroup command;
  pid_t pid = 0;
  ASSERT_TRUE(command.start({"sh", "-c", "sleep 1000 & exit 3"}, {}, [&pid](pid_t group) { pid = group; }));
  await_end(pid);
  EXPECT_EQ(command.on_sigchld()->code, 3);
  EXPECT_FALSE(command.forget_if_empty());
  command.signal(SIGKILL, true);
  command.signal(SIGTERM);
  int status = 0;
  EXPECT_GT(waitpid(-pid, &status, 0), 0);
  EXPECT_EQ(WTERMSIG(status), SIGTERM) << "a signal for the first process reaches no other";
  EXPECT_TRUE(command.forget_if_empty());
  prctl(PR_SET_CHILD_SUBREAPER, 0);
}

TEST(GroupGuard, kills_the_group_at_the_time_that_it_was_told_last) {
  auto guard = GroupGuard::start();
  ASSERT_TRUE(guard);
  CommandGroup command;
  (*guard)->kill_at(mono_now() + std::chrono::hours{1});
  const pid_t pid = start_watched(command, **guard, {"sleep", "1000"});
  ASSERT_GT(pid, 0);
  const auto at = mono_now() + milliseconds{100};
  (*guard)->kill_at(mono_now() + std::chrono::hours{2});
  (*guard)->kill_at(at);
  await_end(pid);
  EXPECT_GE(mono_now(), at);
  EXPECT_EQ(command.on_sigchld()->signal, SIGKILL);
}

TEST(GroupGuard, kills_the_group_when_nobody_tells_it_anything_any_more) {
  auto guard = GroupGuard::start();
  ASSERT_TRUE(guard);
  CommandGroup command;
  pid_t pid = 0;
  ASSERT_TRUE(command.start({"sh", "-c", "trap '' TERM HUP INT; sleep 1000"}, {}, [&](pid_t group) {
    pid = group;
    (*guard)->watch(group);
  }));
  guard->reset();
  await_end(pid);
  EXPECT_EQ(command.on_sigchld()->signal, SIGKILL);
}

/// Returns the signal that ends a process group with this environment, if it gets SIGTERM after the guard has acted.
int signal_for_other_group(const std::function<std::string(const std::string&)>& variable_from) {
  const auto guard = GroupGuard::start();
  CommandGroup command;
  CommandGroup other;
  const std::string padding = "A=" + std::string(10'000, 'x');  // more than the guard reads at once
  if (!guard || start_watched(command, **guard, {"sleep", "1000"}) == 0) return 0;
  const std::vector<std::string> environment = {padding, variable_from((*guard)->variable())};
  if (!other.start({"sh", "-c", "kill -STOP $$"}, environment, [](pid_t) {})) return 0;
  waitpid(other.pid(), nullptr, WUNTRACED);  // from now on /proc shows its environment
  (*guard)->kill_at(mono_now());
  await_end((*guard)->pid());
  other.signal(SIGTERM);
  other.signal(SIGCONT);
  await_end(other.pid());
  return other.on_sigchld()->signal;
}

TEST(GroupGuard, kills_other_groups_only_if_they_have_its_variable) {
  EXPECT_EQ(signal_for_other_group([](const std::string& own) { return own; }), SIGKILL);
  EXPECT_EQ(signal_for_other_group([](const std::string& own) { return own + "0"; }), SIGTERM);
  EXPECT_EQ(signal_for_other_group([](const std::string& own) { return "OLD_" + own; }), SIGTERM);
  EXPECT_EQ(signal_for_other_group([](const std::string&) { return (*GroupGuard::start())->variable(); }), SIGTERM);
}

/// Makes timerfd_create() fail in this thread and its children for good. Returns null if there is no seccomp.
std::unique_ptr<GroupGuard> start_guard_without_timer() {
  std::array<sock_filter, 4> filter{{{BPF_LD | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                                     {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, SYS_timerfd_create},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | ENFILE},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
    return nullptr;
  auto guard = GroupGuard::start();
  return std::move(*guard);
}

TEST(GroupGuard, keeps_its_deadline_without_a_timer) {
  const auto guard = std::async(std::launch::async, start_guard_without_timer).get();
  if (!guard) GTEST_SKIP() << "seccomp is not available";
  CommandGroup command;
  const pid_t pid = start_watched(command, *guard, {"sleep", "20"});
  ASSERT_GT(pid, 0);
  const auto at = mono_now() + milliseconds{250};
  guard->kill_at(at);
  await_end(pid);
  EXPECT_GE(mono_now(), at);
  EXPECT_EQ(command.on_sigchld()->signal, SIGKILL);
}

TEST(GroupGuard, kills_nothing_once_it_is_done) {
  auto guard = GroupGuard::start();
  ASSERT_TRUE(guard);
  CommandGroup command;
  const pid_t pid = start_watched(command, **guard, {"sleep", "1000"});
  ASSERT_GT(pid, 0);
  const pid_t guarding = (*guard)->pid();
  (*guard)->done();
  await_end(guarding);
  guard->reset();
  EXPECT_EQ(kill(pid, 0), 0);
  command.signal(SIGTERM);
  await_end(pid);
  EXPECT_EQ(command.on_sigchld()->signal, SIGTERM) << "not by the guard";
}

TEST(GroupGuard, is_started_again_where_somebody_killed_it) {
  auto guard = GroupGuard::start();
  ASSERT_TRUE(guard);
  CommandGroup command;
  const pid_t pid = start_watched(command, **guard, {"sleep", "1000"});
  ASSERT_GT(pid, 0);
  const pid_t first = (*guard)->pid();
  kill(first, SIGKILL);
  await_end(first);
  EXPECT_TRUE((*guard)->on_sigchld());
  EXPECT_NE((*guard)->pid(), first);
  (*guard)->kill_at(mono_now() + milliseconds{10});
  await_end(pid);
  EXPECT_EQ(command.on_sigchld()->signal, SIGKILL);
}

TEST(NameLock, gives_a_name_to_one_at_a_time) {
  const std::string name = "konductor/test-" + std::to_string(getpid());
  NameLock second;
  {
    NameLock first;
    EXPECT_EQ(*first.take(name), true);
    EXPECT_EQ(*first.take(name), true);
    EXPECT_EQ(*second.take(name), false);
    EXPECT_EQ(*first.take(name + "-other"), true);
    EXPECT_EQ(*second.take(name), true) << "it has one at a time";
    EXPECT_EQ(*second.take(name + "-other"), false);
  }
  EXPECT_EQ(*second.take(name + "-other"), true);
  EXPECT_FALSE(second.take(std::string(200, 'x')));
}

class Folder {
 public:
  Folder() { std::filesystem::create_directory(path_); }
  ~Folder() { std::filesystem::remove_all(path_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  [[nodiscard]] std::filesystem::path operator/(const char* name) const { return path_ / name; }
  [[nodiscard]] auto files() const { return std::distance(std::filesystem::directory_iterator(path_), {}); }

 private:
  std::filesystem::path path_ = std::filesystem::temp_directory_path() / ("konductor-file-" + std::to_string(getpid()));
};

TEST(MarkerFile, is_there_whole_or_not_at_all) {
  const Folder folder;
  MarkerFile file(folder / "ready");
  ASSERT_TRUE(file.write("one\n"));
  ASSERT_TRUE(file.write("two\n"));
  EXPECT_EQ(folder.files(), 1);
  EXPECT_EQ(std::filesystem::file_size(folder / "ready"), 4U);
  file.remove();
  file.remove();
  EXPECT_FALSE(std::filesystem::exists(folder / "ready"));
  EXPECT_EQ(MarkerFile(folder / "none/ready").write("x").error().code, Errc::bad_config);
}

TEST(MarkerFile, is_left_alone_while_somebody_tells_by_it) {
  const Folder folder;
  const MarkerFile other(folder / "ready");
  {
    MarkerFile teller(folder / "ready");
    ASSERT_TRUE(teller.write("one\n"));
    const auto cleared = other.clear();
    ASSERT_FALSE(cleared);
    EXPECT_EQ(cleared.error().code, Errc::bad_config);
    EXPECT_TRUE(std::filesystem::exists(folder / "ready"));
  }
  EXPECT_TRUE(std::filesystem::exists(folder / "ready")) << "a killed process leaves it";
  EXPECT_TRUE(other.clear());
  EXPECT_FALSE(std::filesystem::exists(folder / "ready"));
  EXPECT_TRUE(other.clear()) << "where there is none";
  MarkerFile first(folder / "ready");
  MarkerFile second(folder / "ready");
  ASSERT_TRUE(first.write("one\n"));
  EXPECT_FALSE(second.write("two\n")) << "not over another's";
  second.remove();
  EXPECT_TRUE(std::filesystem::exists(folder / "ready"));
  EXPECT_FALSE(MarkerFile("/proc/version").clear()) << "it would say for ever what is not so";
}

}  // namespace
}  // namespace konductor::kondctl::test
