#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/client/watches.hpp"
#include "kondctl/why/graph/inventory.hpp"
#include "kondctl/why/views/live_graph.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <map>
#include <optional>
#include <utility>

namespace konductor::kondctl {

/// Fills an Inventory by lists and watches. Mode::once only lists.
class Survey {
 public:
  enum class Mode { once, live };
  struct Hooks {
    /// Called when the inventory is complete, and after later changes. Slow calls are spaced out.
    std::function<void()> changed;
    /// Called if the inventory cannot be completed. The survey has then stopped.
    std::function<void(const Error& error)> failed;
    std::function<void()> ticked = {};  // called each second after the first `changed`; may be empty
  };

  /// Starts the lists. The session must outlive the survey.
  Survey(Session& session, Inventory inventory, Mode mode, Hooks hooks);

  /// Runs the event loop until finish() or a signal, and then closes the session's connections.
  ExitCode run() { return watches_.run(); }
  void finish(ExitCode code) { watches_.finish(code); }
  void stop() { watches_.stop(); }  // ends all lists and watches; no hook is called after this
  /// Calls `changed` within a second after this time, even if no object changes.
  void notify_at(kube::WallTime time) { notify_at_ = time; }
  void set_missing_kinds(MissingKinds missing) { inventory_.set_missing_kinds(std::move(missing)); }

  [[nodiscard]] bool is_finished() const { return watches_.is_finished(); }
  [[nodiscard]] const Inventory& inventory() const { return inventory_; }
  [[nodiscard]] const std::optional<Staleness>& stale() const { return stale_; }

 private:
  struct Reader {
    kube::WatchDriver* driver = nullptr;
    std::optional<kube::MonoTime> relisting_since;  // set while an election Lease that seems expired is listed again
  };

  void start_readers();
  void on_event(const Source& source, const kube::ViewEvent& event);
  void notify_soon();
  void notify();
  void tick();  // each second: checks the timeouts, and updates `stale_`
  void relist_expired_leases();
  [[nodiscard]] std::optional<Error> current_error() const;
  void fail(const Error& error);

  Session& session_;
  Inventory inventory_;
  Mode mode_;
  Hooks hooks_;
  Watches watches_;
  std::map<Source, Reader> readers_;
  kube::BootTimer notify_timer_;
  kube::BootTimer tick_timer_;
  kube::MonoTime last_progress_;                      // the last successful event before the first `changed`
  kube::MonoTime pause_until_;                        // `changed` is not called before this time
  kube::WallTime notify_at_ = kube::WallTime::max();  // max(): never
  bool is_notify_pending_ = false;
  bool has_notified_ = false;       // `changed` was called at least once
  std::optional<Staleness> stale_;  // set while a list or watch fails
};

}  // namespace konductor::kondctl
