#include "core/loader/trial_open.hpp"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <csignal>
#include <fstream>
#include <sched.h>
#include <string>
#include <unistd.h>
#include <variant>

namespace konductor::core {
namespace {

std::array<int, 2> acknowledgements{};  // a pipe from the parent's signal handler to the child

void acknowledge_signal(int /*signal*/) {
  [[maybe_unused]] const auto written = ::write(acknowledgements[1], "!", 1);
}

bool is_sleeping(pid_t process) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), stat);
  return stat.contains(") S ");
}

/// Runs in the child. It returns after a signal has interrupted the parent's wait for the report.
std::string interrupt_parent() {
  while (!is_sleeping(::getppid())) ::sched_yield();
  ::kill(::getppid(), SIGUSR1);
  char byte = 0;
  return ::read(acknowledgements[0], &byte, 1) == 1 ? "inspected" : "the parent has not acknowledged the signal";
}

TEST(TrialOpen, continues_to_wait_after_a_signal) {
  ASSERT_EQ(::pipe(acknowledgements.data()), 0);
  const auto previous = std::signal(SIGUSR1, acknowledge_signal);
  const auto result = open_in_child(MINIMAL_PLUGIN, std::chrono::minutes{1}, interrupt_parent);
  std::signal(SIGUSR1, previous);
  for (const int end : acknowledgements) ::close(end);
  ASSERT_TRUE(std::holds_alternative<std::string>(result)) << std::get<OpenFailure>(result).message;
  EXPECT_EQ(std::get<std::string>(result), "inspected");
}

}  // namespace
}  // namespace konductor::core
