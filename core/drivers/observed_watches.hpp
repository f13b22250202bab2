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

/// Drives a core::ObservedView: keeps a watch for each of its targets, and asks the API server for its types while
/// the view seeks some. The client must outlive it. It must live until the executor has run dry.
class ObservedWatches {
 public:
  struct Consumer {
    std::function<void(const WatchTarget&, const kube::ViewEvent&)> on_event;
    std::function<void(const Result<ObservedView::Types>&)> on_types;
  };

  /// Each watch takes its `retry_max` and `poll_every` from `pace`. `retry_max` also limits the time between two
  /// requests for a type that is missing.
  ObservedWatches(boost::asio::any_io_executor executor, kube::KubeClient& client, Consumer consumer,
                  kube::WatchSettings pace = {});

  /// Call this whenever the ObservedView may want other targets or types, but not from the consumer's callbacks.
  void follow(const std::set<WatchTarget>& targets, bool seeks_types);
  void stop();
  /// Returns whether it may be destroyed after stop(), although the executor goes on.
  [[nodiscard]] bool is_idle() const { return !asking_; }

 private:
  void start(const WatchTarget& target);
  boost::asio::awaitable<void> find_types();
  boost::asio::awaitable<Result<ObservedView::Types>> ask_for_types();

  boost::asio::any_io_executor executor_;
  kube::KubeClient& client_;
  Consumer consumer_;
  kube::WatchSettings pace_;
  std::map<WatchTarget, std::shared_ptr<kube::WatchDriver>> drivers_;
  kube::BootTimer timer_;
  bool seeks_types_ = false;
  bool asking_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::core
