#pragma once

#include "core/decision/claim_notes.hpp"
#include "core/model/kind.hpp"
#include "kube/values/response.hpp"
#include "operator/primitives/forbidden_tracker.hpp"
#include "operator/primitives/in_flight.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::engine {

/// Decides which requests get a slot in the Outbox when few are free, so that no other work delays grants. If a slot is
/// free for one priority, a slot is also free for the priorities above it.
enum class Priority {
  grant,       // status writes of primitives, grants, and the requests that these wait for
  end,         // expiries, denials, revocations, and lookups of Pods and participants
  cleanup,     // deletes of ended claims, and messages that say why a claim waits
  best_effort  // Events, which are dropped if no slot is free
};

/// The result of an attempt to send a request.
struct Attempt {
  enum class Result { sent, no_free_slot, not_before };
  Result result = Result::sent;
  Priority priority = Priority::grant;
  kube::MonoTime at = kube::MonoTime::max();  // when to retry at the latest; max(): only after a response

  [[nodiscard]] bool sent() const noexcept { return result == Result::sent; }
};

/// Collects the outgoing requests of one kind, and limits how many are in flight. Each request takes a slot until its
/// response arrives. The Outbox never retries: the caller does, as the Attempt says.
class Outbox {
 public:
  struct Draft {
    InFlight context;
    kube::Request request;
  };
  struct ClaimWrite {
    kube::Request request;
    bool ending = false;                            // the write ends the claim
    std::vector<core::Announcement> announce = {};  // Events to publish once the write has succeeded
  };

  /// `parallel` is the number of slots.
  Outbox(std::uint32_t parallel, core::Mode mode);

  /// Call this in each round. While `ends_first_until` is set, requests that end claims may take all slots. The Outbox
  /// never compares it with `now`: the caller passes nullopt once that time has come.
  void begin_round(kube::MonoTime now, std::optional<kube::MonoTime> ends_first_until);
  /// Returns the requests to send now.
  std::vector<Outgoing> take() { return std::exchange(out_, {}); }
  /// Frees the request's slot, and returns its context. Nullopt: no such request is in flight.
  std::optional<InFlight> finish_request(std::uint64_t id, const Result<kube::Response>& response, kube::MonoTime now);

  [[nodiscard]] bool has_free_slot(Priority priority) const noexcept;
  /// Returns when slots may become free without a response. max(): never.
  [[nodiscard]] kube::MonoTime more_slots_at() const noexcept {
    return ends_first_until_.value_or(kube::MonoTime::max());
  }

  /// Sends a request if a slot is free. Only then is `compose` called.
  Attempt try_send(Priority priority, const std::function<Draft()>& compose);
  /// Writes a claim's status if a slot is free. Sends nothing while a request about the claim is in flight, during the
  /// claim's back-off, or while RBAC forbids such writes in its namespace.
  Attempt try_write(core::KnownClaim& known, Priority priority, const std::function<ClaimWrite()>& compose,
                    kube::MonoTime now);
  /// Deletes a claim if a slot is free, no request about the claim is in flight, and its back-off is over.
  Attempt try_remove(core::KnownClaim& known, const std::function<kube::Request()>& compose, kube::MonoTime now,
                     Priority priority = Priority::cleanup);
  /// Sends a request without checking has_free_slot(). The caller has to do that.
  void send(InFlight context, kube::Request request);

  /// Returns the namespaces in which the API server forbids writes of claims' status.
  [[nodiscard]] ForbiddenTracker& forbidden_writes() noexcept { return forbidden_writes_; }
  [[nodiscard]] const ForbiddenTracker& forbidden_writes() const noexcept { return forbidden_writes_; }

  /// Returns the end of the pause that the server requested with Retry-After. Until then the Outbox refuses only
  /// Events. The caller has to hold back the other requests.
  [[nodiscard]] std::optional<kube::MonoTime> paused_until() const noexcept { return paused_until_; }
  [[nodiscard]] std::size_t in_flight() const noexcept { return in_flight_.size(); }
  /// Returns how many requests the server has answered with 429.
  [[nodiscard]] std::uint64_t throttled() const noexcept { return throttled_; }

 private:
  void write(core::KnownClaim& known, bool removes, ClaimWrite write);
  void respect_pause(const Result<kube::Response>& response, kube::MonoTime now);

  std::size_t parallel_;
  core::Mode mode_;
  std::vector<Outgoing> out_;
  std::map<std::uint64_t, InFlight> in_flight_;
  std::uint64_t next_id_ = 1;
  std::size_t ends_ = 0;    // requests in flight that count towards the limit of Priority::end
  std::size_t events_ = 0;  // Events in flight
  std::optional<kube::MonoTime> ends_first_until_;
  std::optional<kube::MonoTime> paused_until_;
  std::uint64_t throttled_ = 0;
  ForbiddenTracker forbidden_writes_;
};

}  // namespace konductor::engine
