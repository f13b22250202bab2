#include "kube/os/clock.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>

namespace konductor::kube {

namespace {

MonoTime read_system_clock(clockid_t clock) noexcept {
  timespec now{};
  clock_gettime(clock, &now);
  return MonoTime{std::chrono::seconds{now.tv_sec} +
                  std::chrono::duration_cast<Duration>(std::chrono::nanoseconds{now.tv_nsec})};
}

}  // namespace

MonoTime mono_now() noexcept {
  return read_system_clock(CLOCK_BOOTTIME);
}

MonoTime thread_now() noexcept {
  return read_system_clock(CLOCK_THREAD_CPUTIME_ID);
}

WallTime wall_now() noexcept {
  return std::chrono::time_point_cast<Duration>(std::chrono::system_clock::now());
}

Duration BootWaitTraits::to_wait_duration(const Duration& duration) noexcept {
  return std::min<Duration>(duration, std::chrono::seconds{1});
}

Duration BootWaitTraits::to_wait_duration(const MonoTime& time) noexcept {
  return to_wait_duration(time - mono_now());
}

}  // namespace konductor::kube
