#pragma once

#include "kondctl/protocol/hold/holding_session.hpp"
#include "tests/sim/kind_under_test.hpp"
#include "tests/sim/promises.hpp"
#include "tests/sim/sim_command.hpp"
#include "tests/sim/sim_dialogue.hpp"
#include "tests/sim/world.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace konductor::sim {

/// How a holder behaves.
struct ClientPlan {
  enum class End {
    release,  // gives its place back
    silent,   // stops for good without a word, its Pod stays
    finish,   // its Pod finishes without a release
    vanish    // its Pod is deleted
  };
  int number = 0;
  kube::NamespacedName primitive;
  std::string home;  // namespace of its Pod and its claims; empty: that of the primitive
  bool in_pod = false;
  bool lasting = false;  // outside of a Pod: asks again by the same name, as with --holder
  std::int64_t units = 1;
  std::int64_t priority = 0;
  bool wait = true;
  Duration ttl{0};  // 0: the primitive's
  Duration hold{0};
  std::optional<Duration> timeout;         // --timeout
  std::optional<Duration> crash_after;     // the first acquire dies so long after its start, and is started again
  std::optional<Duration> interrupted_at;  // the first acquire gets SIGINT so long after its start
  End end = End::release;
  int attempts = 3;    // asks again after one that ended otherwise
  bool runs = false;   // a command, as by `kondctl run`; else it works beside what keeps the claim, as by `hold`
  bool deaf = false;   // the command hears no SIGTERM
  bool fails = false;  // the command exits with 1
  int takes = 1;       // so many grants it uses, one after the other, if they are used up
  // As after `acquire` in a Pod: it works until its Pod ends, and nothing renews its claim or looks at it.
  bool with_pod = false;
  bool confirms_grant = false;              // --confirm-grant
  std::optional<Duration> dies_after = {};  // if it still waits so long after its start, it dies for good
  bool is_of_0_6_0 = false;                 // it never sees the core::confirms_annotation
  bool loses_first_renewal = false;         // that request never arrives, and no error says so
};

/// A workload: it acquires, holds and gives back by kondctl's own machines, runs a command by them or works by what
/// they say of its time, and tries again when it has lost its claim.
class SimClient {
 public:
  SimClient(World& world, const KindUnderTest& kind, ClientPlan plan);

  void start() { ask(); }
  void on_commit(const Commit& commit);
  /// The process dies at whatever it does, and is started again: by the same claim name where it has a lasting one.
  void crash();
  /// Its Pod is deleted; the process dies with it, or is on a node that nobody reaches and goes on.
  void lose_pod(bool process_lives);
  /// The process ends for good, and says nothing.
  void leave();
  void jump_clock(Duration by);
  void cut_watch();
  [[nodiscard]] const std::string& actor() const { return actor_; }
  [[nodiscard]] const std::string& home() const { return plan_.home.empty() ? plan_.primitive.ns : plan_.home; }
  [[nodiscard]] bool started() const { return attempt_ > 0; }
  [[nodiscard]] bool has_pod() const { return !pod_uid_.empty(); }
  [[nodiscard]] const std::string& pod_uid() const { return pod_uid_; }
  [[nodiscard]] bool holds() const { return state_ == State::holding; }

  /// Told of what kondctl should have done, and has not.
  std::function<void(const std::string& what)> on_failure;
  /// Told of each grant when the process learns of it.
  std::function<void(const SimClient&, const WorkStart&)> on_grant;

  /// Whether it acts as holding now the claim with this UID.
  [[nodiscard]] bool believes(const std::string& uid) const { return believes_for(uid) > Duration{0}; }
  /// For how much longer, if nothing else happens.
  [[nodiscard]] Duration believes_for(const std::string& uid) const;
  /// Returns whether it was last granted the claim with this UID.
  [[nodiscard]] bool has(const std::string& uid) const { return uid == uid_; }
  [[nodiscard]] bool done() const { return state_ == State::done; }
  [[nodiscard]] bool was_served() const { return served_; }
  [[nodiscard]] std::string describe() const;

 private:
  enum class State { asking, holding, releasing, done };

  void ask();
  void acquire();
  void interrupt();
  bool resume(const kondctl::MachineEvent& event, kube::Now now, kondctl::MachineStep& step);
  void wake();
  /// Returns what is wrong with this end of an acquire, or nothing.
  [[nodiscard]] std::string why_unfair(const kondctl::ClaimOutcome& outcome) const;
  void refused();
  void take_again();
  void granted(const kondctl::ClaimOutcome::Grant& grant);
  void run();
  void on_notice(const kondctl::HoldNotice& notice);
  void release(kondctl::WorkEnded end);
  void give_back();
  void work_alone() { process_.reset(); }
  void end_hold();
  void released();
  void stop();
  void try_again();
  void make_pod();
  void end_pod();
  /// Runs `what` unless the process, or this attempt of it, is over by then.
  void later(Duration delay, void (SimClient::*what)());
  [[nodiscard]] kondctl::ClaimRequest request() const;
  [[nodiscard]] std::string pod_name() const { return "pod-" + std::to_string(plan_.number); }
  [[nodiscard]] kube::NamespacedName claim_name() const;

  World& world_;
  const KindUnderTest& kind_;
  ClientPlan plan_;
  std::string actor_;
  State state_ = State::asking;
  std::optional<kondctl::HoldingSession> tenure_;
  std::unique_ptr<SimDialogue> process_;  // drives tenure_; null: kondctl does not run
  std::unique_ptr<SimCommand> command_;
  SimClock clock_;
  int attempt_ = 0;
  int slot_ = 0;            // of a claim without a lasting name
  std::uint64_t life_ = 0;  // counts up with each attempt and each crash
  std::uint64_t choice_ = 0;
  std::uint64_t seed_ = 0;           // of the machines' jitter
  std::uint64_t process_began_ = 0;  // the API server's revision
  int taken_ = 0;
  std::string pod_uid_;
  std::string uid_;
  Duration hold_until_{0};
  Duration asked_at_{0};
  Duration interrupted_at_{0};
  kondctl::ClaimOutcome outcome_;  // of the last wait for a grant
  bool served_ = false;
  bool lost_ = false;
};

}  // namespace konductor::sim
