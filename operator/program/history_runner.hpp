#pragma once

#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"
#include "operator/history/series_writer.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <span>

namespace konductor::engine {

/// Sends the requests of the SeriesWriters of all kinds. It has connections of its own and bypasses the rate limiter,
/// so that no grant waits behind these requests. This object must live until the event loop has ended.
class HistoryRunner {
 public:
  HistoryRunner(const boost::asio::any_io_executor& executor, const kube::KubeClient& client);

  /// Sends the requests that are due. Call this after lines were added. The writers must outlive the event loop.
  void serve(std::span<SeriesWriter> writers);
  /// Returns when the writers, which must be stopped, have nothing left to do, or at the latest at `until`.
  boost::asio::awaitable<void> finish(kube::MonoTime until);

  [[nodiscard]] std::uint64_t failures() const { return failures_; }

 private:
  boost::asio::awaitable<void> drive(SeriesWriter& writer, kube::BootTimer& timer);
  void report(const Error& error);

  boost::asio::any_io_executor executor_;
  std::unique_ptr<kube::KubeClient> client_;
  std::map<SeriesWriter*, kube::BootTimer> timers_;  // on which drive() waits
  std::uint64_t failures_ = 0;
  kube::MonoTime next_warning_{};
};

}  // namespace konductor::engine
