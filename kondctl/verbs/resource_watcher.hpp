#pragma once

#include "kondctl/client/watches.hpp"
#include "kube/values/resource.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Implements --watch: keeps views of some resources up to date, whatever happens to connections and servers. It ends
/// with stop() or a signal.
class Following {
 public:
  struct Source {
    kube::Resource resource;
    std::string ns;  // empty: all namespaces
    std::string field_selector;
  };
  /// Gets the events of a source, by its index. It gets no failures.
  using Consumer = std::function<void(std::size_t, const kube::ViewEvent&)>;
  /// Called if a source cannot be read, for example because it is forbidden. It has no more events. Returns true if the
  /// others go on. A source that could be read before is tried again, because a server that starts may refuse requests
  /// for a moment.
  using Refused = std::function<bool(std::size_t, const Error&)>;

  /// The session must outlive it.
  Following(Session& session, std::vector<Source> sources, Consumer consumer, Refused refused);

  /// Call this once.
  ExitCode run() { return watches_.run(); }
  /// Adds a source, also while run() runs. Returns its index.
  std::size_t add(Source source);
  /// Ends a source. It has no more events.
  void end(std::size_t source) { states_[source].driver->stop(); }
  void stop(ExitCode code) { watches_.finish(code); }

 private:
  void hear(std::size_t source, const kube::ViewEvent& event);
  void fail(std::size_t source, const kube::ViewEvent& event);

  Session& session_;
  Consumer consumer_;
  Refused refused_;
  Watches watches_;
  struct State {
    kube::WatchDriver* driver = nullptr;
    bool known = false;    // it has been read completely
    bool listing = false;  // between begin and synced
    std::string trouble;   // the last problem that was printed; empty once the watch works again
  };
  std::vector<State> states_;
};

}  // namespace konductor::kondctl
