#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/client/watches.hpp"
#include "kondctl/why/graph/inventory.hpp"
#include "kondctl/why/views/live_graph.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <map>
#include <optional>

namespace konductor::kondctl {

/// Fills an Inventory from the API server, on the session's event loop. It only reads.
class Survey {
 public:
  enum class Mode { once, live };
  struct Hooks {
    /// The inventory is complete, or has changed since. Calls are spaced out if they take long.
    std::function<void()> changed;
    /// There will be no complete inventory. The survey has stopped.
    std::function<void(const Error& error)> failed;
    /// Called each second after the first `changed`; may be empty.
    std::function<void()> ticked = {};
  };

  /// Starts the lists. The session must outlive the survey.
  Survey(Session& session, Inventory inventory, Mode mode, Hooks hooks);

  /// Runs the event loop until finish() or a signal, and then closes the session's connections.
  ExitCode run() { return watches_.run(); }
  void finish(ExitCode code) { watches_.finish(code); }
  /// Ends all lists and watches. No hook is called after this.
  void stop() { watches_.stop(); }
  /// Calls `changed` within a second after this time, even if no object changes.
  void notify_at(kube::WallTime time) { announce_at_ = time; }

  [[nodiscard]] const Inventory& inventory() const { return inventory_; }
  [[nodiscard]] const std::optional<Staleness>& stale() const { return stale_; }

 private:
  struct Reader {
    kube::WatchDriver* driver = nullptr;
    std::optional<kube::MonoTime> doubted;  // since when it reads a Lease again that seems to have ended
  };

  void start_readers();
  void hear(const Source& source, const kube::ViewEvent& event);
  void announce_soon();
  void announce();
  void tick();
  void confirm_vacancies();
  [[nodiscard]] std::optional<Error> trouble() const;
  void fail(const Error& error);

  Session& session_;
  Inventory inventory_;
  Mode mode_;
  Hooks hooks_;
  Watches watches_;
  std::map<Source, Reader> readers_;
  kube::BootTimer announcement_;
  kube::BootTimer ticks_;
  kube::MonoTime progressed_;   // the last event before the first announcement, failures aside
  kube::MonoTime rests_until_;  // no announcement comes before
  kube::WallTime announce_at_ = kube::WallTime::max();
  bool is_due_ = false;  // an announcement is planned
  bool has_announced_ = false;
  std::optional<Staleness> stale_;
};

}  // namespace konductor::kondctl
