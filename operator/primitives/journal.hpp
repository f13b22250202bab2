#pragma once

#include "kube/client/retry.hpp"
#include "kube/values/error.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {

/// A line for the log. KindMachine returns its lines as values, so that tests can read them.
struct KindLogLine {
  enum class Level { debug, info, warning, error } level = Level::info;
  std::string text;
};

/// The metrics of a whole kind.
struct KindCounters {
  std::uint64_t decisions = 0, records = 0, grants = 0, denials = 0, expiries = 0, conflicts = 0, failed_writes = 0;
  std::uint64_t failed_events = 0, throttled = 0;
  std::uint64_t claims = 0, primitives = 0, in_flight = 0;
  std::uint64_t holding = 0, waiting = 0, unwritable_namespaces = 0;  // 0 if another replica leads
  std::uint64_t unattended = 0;  // claims that their controller no longer renews; 0 on a standby
  bool quarantined = false, withholds_grants = false;
};

class Journal {
 public:
  using Level = KindLogLine::Level;

  /// Each line begins with `kind`.
  explicit Journal(std::string kind) : kind_(std::move(kind)) {}

  void log(Level level, std::string text) {
    constexpr std::size_t max_lines = 1000;  // limit between two calls of take(); more lines would say the same
    if (lines_.size() < max_lines) lines_.push_back({level, kind_ + ": " + std::move(text)});
  }
  std::vector<KindLogLine> take() { return std::exchange(lines_, {}); }

  KindCounters counters;

 private:
  std::string kind_;
  std::vector<KindLogLine> lines_;
};

/// Handles a failed request: counts it, logs it, and delays the next request about the same object.
class BackOff {
 public:
  /// `journal` must outlive this object.
  BackOff(kube::Retry::Pauses pauses, Journal& journal) : pauses_(pauses), journal_(journal) {}

  void after(kube::Retry& retry, const Error& error, kube::Now now) const {
    ++journal_.counters.failed_writes;
    retry.fail(error, pauses_, now.mono);
    journal_.log(Journal::Level::warning, error.detail);
  }
  [[nodiscard]] kube::Duration first() const noexcept { return pauses_.first; }
  [[nodiscard]] kube::Duration max_delay() const noexcept { return pauses_.max; }

 private:
  kube::Retry::Pauses pauses_;
  Journal& journal_;
};

}  // namespace konductor::engine
