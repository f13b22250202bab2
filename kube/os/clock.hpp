#pragma once

#include "kube/client/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/basic_waitable_timer.hpp>

namespace konductor::kube {

/// Reads CLOCK_BOOTTIME. It keeps running while the machine is suspended, and never goes back.
MonoTime mono_now() noexcept;

/// Reads the processor time of the calling thread. It stands still while the process is stopped or waits for the
/// processor. Only differences have a meaning.
MonoTime thread_now() noexcept;

/// Reads our own wall clock. Use it only until the API server's time is known.
WallTime wall_now() noexcept;

/// The clock of mono_now(), as Asio needs it.
struct BootClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = MonoTime;
  static constexpr bool is_steady = true;
  static time_point now() noexcept { return mono_now(); }
};

/// Asio's timers stand still while the machine is suspended. These traits make them check the clock each second, so
/// after a suspension they are at most a second late.
struct BootWaitTraits {
  static Duration to_wait_duration(const Duration& duration) noexcept;
  static Duration to_wait_duration(const MonoTime& time) noexcept;
};

using BootTimer = boost::asio::basic_waitable_timer<BootClock, BootWaitTraits, boost::asio::any_io_executor>;

}  // namespace konductor::kube
