#pragma once

#include "kondctl/client/watch_stream.hpp"
#include "kondctl/protocol/machine/shared_watch.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// Shares watch streams among the commands that `kondctl serve` runs. All claims of this process with the same kind and
/// namespace use one stream, selected by a label. Each other object has its own stream.
class WatchHub {
 public:
  using Subscriber = std::function<void(const MachineEvent& event)>;

  explicit WatchHub(Session& session);

  /// The random value of that label.
  [[nodiscard]] const std::string& process() const { return process_; }
  /// `has_label` says that the object has this process's label. Events are posted, so one may follow unsubscribe().
  [[nodiscard]] SharedWatch::Key subscribe(const MachineStep::StartWatch& watching, bool has_label,
                                           Subscriber subscriber);
  void unsubscribe(SharedWatch::Key key);

 private:
  struct Scope {
    kube::Resource resource;
    kube::NamespacedName object;  // without a name: all objects with this process's label
    auto operator<=>(const Scope&) const = default;
  };
  struct Shared {
    SharedWatch watch;  // decides which subscriber gets an event, and when to open `stream`
    std::optional<WatchStream> stream;
  };
  struct Subscription {
    Scope scope;
    Subscriber subscriber;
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
