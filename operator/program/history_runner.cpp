#include "operator/program/history_runner.hpp"

#include "core/model/apply_manifests.hpp"
#include "kube/os/background.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <chrono>
#include <fmt/format.h>

namespace konductor::engine {
namespace {

namespace asio = boost::asio;

constexpr std::size_t history_connections = 4;
constexpr auto history_request_deadline = std::chrono::seconds{10};
constexpr auto warning_interval = std::chrono::minutes{10};
constexpr auto finish_poll_interval = std::chrono::milliseconds{10};

}  // namespace

HistoryRunner::HistoryRunner(const asio::any_io_executor& executor, const kube::KubeClient& client)
    : executor_(executor), client_(client.sibling(executor, history_connections)) {}

void HistoryRunner::serve(std::span<SeriesWriter> writers) {
  for (SeriesWriter& writer : writers) {
    const auto due = writer.wake_at();
    if (!due) continue;
    const auto [known, is_new] = timers_.try_emplace(&writer, executor_);
    kube::BootTimer& timer = known->second;
    if (is_new) {
      kube::run_in_background(executor_, drive(writer, timer));
    } else if (*due < timer.expiry()) {
      timer.cancel();
    }
  }
}

/// Ends when the writer is idle, and serve() then starts it again.
asio::awaitable<void> HistoryRunner::drive(SeriesWriter& writer, kube::BootTimer& timer) {
  while (const auto due = writer.wake_at()) {
    if (const auto request = writer.next(kube::mono_now())) {
      const auto response = co_await client_->send(*request, history_request_deadline);
      spdlog::debug("{} {} -> {}", kube::to_string(request->method), request->target,
                    response ? std::to_string(response->status) : response.error().detail);
      if (const auto taken = writer.on_response(response, kube::mono_now()); !taken) report(taken.error());
    } else {
      timer.expires_at(*due);
      const auto await_tuple = asio::as_tuple(asio::use_awaitable);
      co_await timer.async_wait(await_tuple);
    }
  }
  timers_.erase(&writer);
}

void HistoryRunner::report(const Error& error) {
  ++failures_;
  if (kube::mono_now() < next_warning_) return;
  next_warning_ = kube::mono_now() + warning_interval;
  const bool lacks_manifests = error.code == Errc::not_installed || kube::is_missing_permission(error);
  const std::string fix = lacks_manifests ? fmt::format(". Run {}", core::apply_manifests) : "";
  spdlog::warn("{}. Grants continue, but their history may be lost when this Pod is deleted{}", error.detail, fix);
}

asio::awaitable<void> HistoryRunner::finish(kube::MonoTime until) {
  kube::BootTimer timer(executor_);
  while (!timers_.empty() && kube::mono_now() < until) {
    timer.expires_after(finish_poll_interval);
    co_await timer.async_wait(asio::use_awaitable);
  }
  if (!timers_.empty())
    spdlog::warn("the newest history was not stored, because the API server did not respond in time");
  client_->close();
}

}  // namespace konductor::engine
