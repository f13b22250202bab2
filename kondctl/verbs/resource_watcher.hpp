#pragma once

#include "kondctl/client/watches.hpp"
#include "kube/values/resource.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Implements --watch: lists and watches some resources, and reconnects after errors. It runs until stop() or a signal.
class ResourceWatcher {
 public:
  struct Source {
    kube::Resource resource;
    std::string ns;  // empty: all namespaces
    std::string field_selector;
  };
  /// Receives each event with the index of its source. Failures are not passed on.
  using Consumer = std::function<void(std::size_t, const kube::ViewEvent&)>;
  /// Called when a permanent error, such as Forbidden, has ended a source. Returns whether the others continue. A
  /// source that has synced before is retried instead, because a starting API server may refuse requests briefly.
  using OnRefusal = std::function<bool(std::size_t, const Error&)>;

  /// The session must outlive it.
  ResourceWatcher(Session& session, std::vector<Source> sources, Consumer consumer, OnRefusal refused);

  ExitCode run() { return watches_.run(); }  // call it once
  /// Adds a source, also while run() runs. Returns its index.
  std::size_t add(Source source);
  void end(std::size_t source) { states_[source].driver->stop(); }  // it has no more events
  void stop(ExitCode code) { watches_.finish(code); }

 private:
  void on_event(std::size_t source, const kube::ViewEvent& event);
  void fail(std::size_t source, const kube::ViewEvent& event);

  Session& session_;
  Consumer consumer_;
  OnRefusal refused_;
  Watches watches_;
  struct State {
    kube::WatchDriver* driver = nullptr;
    bool was_synced = false;  // a list has been completed
    bool listing = false;     // a list is being received
    std::string last_error;   // the last error that was printed; empty once the watch works again
  };
  std::vector<State> states_;
};

}  // namespace konductor::kondctl
