#pragma once

#include "http/kube_client.hpp"
#include "http/watch_driver.hpp"
#include "observe/observed_view.hpp"
#include "os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <functional>
#include <map>
#include <memory>
#include <set>

namespace konductor::io {

/// Drives a runtime::ObservedView: keeps a watch for each of its targets, and asks the API server for its types while
/// the view seeks some. The client must outlive it. It must live until the executor has run dry.
class ObservedWatches {
 public:
  struct Consumer {
    std::function<void(const runtime::WatchTarget&, const runtime::ViewEvent&)> on_event;
    std::function<void(const Result<runtime::ObservedView::Types>&)> on_types;
  };

  /// Each watch takes its `retry_most` and `poll_every` from `pace`. `retry_most` also limits the time between two
  /// requests for a type that is missing.
  ObservedWatches(boost::asio::any_io_executor executor, KubeClient& client, Consumer consumer,
                  runtime::WatchSettings pace = {});

  /// Call this whenever the ObservedView may want other targets or types, but not from the consumer's callbacks.
  void follow(const std::set<runtime::WatchTarget>& targets, bool seeks_types);
  void stop();

 private:
  void start(const runtime::WatchTarget& target);
  boost::asio::awaitable<void> find_types();
  boost::asio::awaitable<Result<runtime::ObservedView::Types>> ask_for_types();

  boost::asio::any_io_executor executor_;
  KubeClient& client_;
  Consumer consumer_;
  runtime::WatchSettings pace_;
  std::map<runtime::WatchTarget, std::shared_ptr<WatchDriver>> drivers_;
  BootTimer timer_;
  bool seeks_types_ = false;
  bool asking_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::io
