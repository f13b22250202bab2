#pragma once

#include "core/observe/observed_view.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/http/watch_driver.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <functional>
#include <map>
#include <memory>
#include <set>

namespace konductor::core {

/// Does the I/O for an ObservedView. It runs a watch for each target, and polls API discovery while the view has type
/// names to resolve. The client must outlive this object, and this object must live until is_idle() or until the event
/// loop has ended.
class ObservedWatches {
 public:
  struct Consumer {
    std::function<void(const WatchTarget&, const kube::ViewEvent&)> on_event;
    std::function<void(const Result<ObservedView::Types>&)> on_types;
  };

  /// Each watch takes `retry_max` and `poll_every` from `defaults`. `retry_max` also limits the pause between two
  /// discovery requests.
  ObservedWatches(boost::asio::any_io_executor executor, kube::KubeClient& client, Consumer consumer,
                  kube::WatchSettings defaults = {});

  /// Starts and stops watches to match `targets`. Call this after changes of the view, but not from a callback.
  void follow(const std::set<WatchTarget>& targets, bool needs_discovery);
  void stop();
  /// Returns whether this object may be destroyed after stop(), while the event loop still runs.
  [[nodiscard]] bool is_idle() const { return !discovering_; }

 private:
  void start(const WatchTarget& target);
  boost::asio::awaitable<void> poll_discovery();
  boost::asio::awaitable<Result<ObservedView::Types>> fetch_types();

  boost::asio::any_io_executor executor_;
  kube::KubeClient& client_;
  Consumer consumer_;
  kube::WatchSettings defaults_;
  std::map<WatchTarget, std::shared_ptr<kube::WatchDriver>> drivers_;
  kube::BootTimer timer_;
  bool needs_discovery_ = false;
  bool discovering_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::core
