#pragma once

#include "kondctl/client/watch_stream.hpp"
#include "kondctl/protocol/machine/shared_watch.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// Drives a SharedWatch for the claims of each kind and namespace, and one for each other object.
class WatchHub {
 public:
  using Inbox = std::function<void(const MachineEvent& event)>;

  explicit WatchHub(Session& session);

  /// The value of process_label on the claims of this process.
  [[nodiscard]] const std::string& process() const { return process_; }
  /// Events are posted, so one may still come after unsubscribe(). `has_label`: the object has process().
  [[nodiscard]] SharedWatch::Key subscribe(const MachineStep::StartWatch& watching, bool has_label, Inbox inbox);
  void unsubscribe(SharedWatch::Key key);

 private:
  struct Scope {
    kube::Resource resource;
    kube::NamespacedName object;  // without a name: all that have our label
    auto operator<=>(const Scope&) const = default;
  };
  struct Shared {
    SharedWatch watch;
    std::optional<WatchStream> stream;
  };
  struct Subscription {
    Scope scope;
    Inbox inbox;
  };

  void carry_out(const Scope& scope, SharedWatch::Step step);
  void open(const Scope& scope);
  void tick_later();

  Session& session_;
  std::string process_;
  std::map<Scope, Shared> watches_;
  std::map<SharedWatch::Key, Subscription> subscriptions_;
  SharedWatch::Key last_key_ = 0;
  kube::BootTimer timer_;  // runs while there is a watch
};

}  // namespace konductor::kondctl
