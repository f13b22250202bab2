#pragma once

#include "kondctl/dialogue/deadlines.hpp"
#include "kondctl/holding/tenure.hpp"
#include "kondctl/os/file.hpp"
#include "kube/http/probe_server.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/signal_set.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kondctl {

struct HoldOptions {
  std::string ready_file;                            // exists while the claim is held; empty: no file
  std::string probe_address;                         // empty or "off": no HTTP server
  Duration stop_grace = std::chrono::seconds{10};    // the claim no longer counts as held so long before its end
  Duration release_time = std::chrono::seconds{10};  // time limit for releasing the claim
  bool keep = false;                                 // after a signal, leave the claim to the Pod
};

/// Holds a claim for other processes until a signal comes. A file and an HTTP server say whether it is held.
class HoldRun {
 public:
  using OnGrant = std::function<void(const ClaimOutcome::Grant& grant)>;
  HoldRun(Session& session, ClaimWish wish, HoldOptions options, OnGrant on_grant);

  /// Runs until everything is over. Returns the exit code.
  int run(ClaimSettings settings);
  [[nodiscard]] bool was_granted() const { return tenure_.was_granted(); }

 private:
  enum class State { waiting, held, overdue, lost, ending };  // overdue: held, but not renewed in time
  enum class Due { release, warning, loss };

  Tenure::Hooks hooks();
  Result<void> open_probe();
  void begin(const ClaimOutcome::Grant& grant);
  void on_renewal(MonoTime lost_at);
  void lose(const Loss& loss);
  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void set(State state);
  void on_signal(int number);
  [[nodiscard]] kube::ProbeAnswer answer(std::string_view path) const;

  Session& session_;
  HoldOptions options_;
  OnGrant on_grant_;
  boost::asio::signal_set signals_;
  Tenure tenure_;
  std::unique_ptr<kube::ProbeServer> probe_;
  TellingFile ready_file_;  // used only if the options name a file
  State state_ = State::waiting;
  std::string given_;  // the value of the grant
  Duration ttl_{0};
  MonoTime lost_at_;
  std::optional<MonoTime> give_back_at_;  // when to release a claim that was lost
  bool asked_to_leave_ = false;           // State::lost is due to a hand-over or a preemption
  int code_ = 0;
};

}  // namespace konductor::kondctl
