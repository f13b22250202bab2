#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/election_record.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

namespace konductor::kube {

/// With the default times, a standby takes over within 9 s after the leader was killed: `poll_period` to see the last
/// renewal, plus `lease_duration`. A leader that cannot renew stops after `renew_deadline`: 3 s earlier, because a
/// renewal may be in flight. Its five attempts outlast the restart of an API server behind a load balancer.
struct ElectorSettings {
  std::string ns;
  std::string name;
  std::string identity;                                   // unique to this process
  std::string version = {};                               // version of this program; informational
  Duration lease_duration = std::chrono::seconds{8};      // whole seconds, because the Lease stores seconds
  Duration renew_deadline = std::chrono::seconds{5};      // below lease_duration
  Duration retry_period = std::chrono::seconds{1};        // below renew_deadline; also between two renewals
  Duration poll_period = std::chrono::milliseconds{500};  // how often a standby reads the Lease
  std::string plugins = {};                               // informational, see plugins_annotation
  bool accepts_bump = false;                              // keep running after a restore with --bump-revision
};

/// Leader election with a coordination.k8s.io/v1 Lease, as a state machine without I/O. A driver executes one Action at
/// a time, and calls resume() with the resulting Event. All deadlines use the monotonic clock of this process; the
/// times in the Lease are informational.
///
/// While a process is suspended, two processes can believe that they lead. Grants do not rely on the election.
class Elector {
 public:
  /// Send the request, and resume with ResponseReceived. Without a response by `until`, pass Errc::timeout.
  struct Send {
    Request request;
    MonoTime until;
  };
  /// Resume with WaitOver at `until`.
  struct Wait {
    MonoTime until;
  };
  /// Do not resume again. This comes only after Shutdown.
  struct Done {};
  using Action = std::variant<Send, Wait, Done>;

  struct Started {};
  struct ResponseReceived {
    Result<Response> response;
  };
  struct WaitOver {};
  /// Ends the election. It may come instead of any other event, and abandons a wait or a request. From then on this
  /// process does not lead.
  struct Shutdown {};
  using Event = std::variant<Started, ResponseReceived, WaitOver, Shutdown>;

  enum class State {
    start,
    reading,                  // a GET is in flight, to see whether the Lease is free
    acquiring,                // a create, or a patch that takes over or annotates the Lease, is in flight
    waiting,                  // another process leads, the server failed, or etcd was restored
    leading,                  // between two renewals
    renewing,                 // a renewal is in flight; still leading
    checking,                 // a GET is in flight, because a renewal met a conflict; still leading
    checking_before_release,  // shutting down: a GET is in flight, to see if the Lease is ours
    releasing,                // shutting down: the release is in flight
    done
  };

  explicit Elector(ElectorSettings settings);

  Action resume(const Event& event, Now now);

  /// Returns whether this process led at the last resume(). Call leading_at() before you act as the leader.
  [[nodiscard]] bool leading() const { return leading_; }
  /// Returns false once the renew deadline has passed since the last successful renewal was sent.
  [[nodiscard]] bool leading_at(MonoTime time) const { return leading_ && time < deadline(); }

  [[nodiscard]] State state() const { return state_; }
  /// Returns the holder of the Lease when it was last read or written. Empty: there was none.
  [[nodiscard]] const std::string& holder() const { return record_.holder(); }
  /// Returns why the last request failed. A normal failure, such as a conflict, is no problem.
  [[nodiscard]] const std::optional<std::string>& problem() const { return problem_; }
  /// Returns whether etcd was restored from a backup. This process leads only while it is Restore::none.
  [[nodiscard]] Restore restore() const { return record_.restore(); }

 private:
  Action on(const Started& event, Now now);
  Action on(const ResponseReceived& event, Now now);
  Action on(const WaitOver& event, Now now);
  Action on(const Shutdown& event, Now now);

  Action on_read(const Result<nlohmann::json>& lease, Now now);
  Action on_acquired(const Result<nlohmann::json>& lease, Now now);
  Action on_renewed(const Result<nlohmann::json>& lease, Now now);
  Action on_checked(const Result<nlohmann::json>& lease, Now now);
  Action on_checked_before_release(const Result<nlohmann::json>& lease, Now now);
  Action on_released(const Result<nlohmann::json>& lease, Now now);

  Action on_restore(Now now);

  Action try_acquire(Now now);
  Action lead(Now now);
  Action step_down(Now now);
  Action on_failed_renewal(const Error& error, Now now);
  Action renew(Now now);
  Action release(Now now);
  Action read(State next, Now now);
  Action write(State next, std::string verb, Request request, Now now);
  Action send(State next, Request request, Now now);
  Action wait(State next, MonoTime until);
  Action finish();

  Result<nlohmann::json> observe_response(const Result<Response>& response, MonoTime now);
  [[nodiscard]] Duration pause_after(const Error& error) const;
  [[nodiscard]] MonoTime deadline() const { return renewal_sent_at_ + settings_.renew_deadline; }

  ElectorSettings settings_;
  ElectionRecord record_;
  State state_ = State::start;
  bool leading_ = false;
  bool may_be_holder_ = false;       // the Lease names us, or a request in flight may make it do so
  bool release_conflicted_ = false;  // the release met a conflict once
  MonoTime last_sent_at_{};
  MonoTime renewal_sent_at_{};  // of the last renewal or acquisition that succeeded
  std::string verb_;            // verb of the last request
  std::optional<std::string> problem_;
};

}  // namespace konductor::kube
