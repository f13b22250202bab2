#pragma once

#include "core/decision/claim_notes.hpp"
#include "core/model/kind.hpp"
#include "kube/values/response.hpp"
#include "operator/primitives/in_flight.hpp"
#include "operator/primitives/refusals.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {

/// The urgency of a request decides whether it gets room when there is little. Many claims that end must not delay
/// grants, and neither must deletes and messages. If there is room for one urgency, there is room for those before it.
enum class Urgency {
  grant,       // records, published grants, bindings of claims, and requests that these wait for
  end,         // expiries, denials, revocations, and questions about Pods and participants
  tidy,        // deletes of ended claims, and messages that say why a claim waits
  best_effort  // Events, which are dropped if there is no room
};

/// The result of an attempt to send a request.
struct Attempt {
  enum class Result { sent, no_room, not_before };
  Result result = Result::sent;
  Urgency urgency = Urgency::grant;
  kube::MonoTime at = kube::MonoTime::max();  // when to try again even if no answer comes; max(): only after an answer

  [[nodiscard]] bool sent() const noexcept { return result == Result::sent; }
};

/// The requests of one kind: those in flight, and the rules for which one may be sent next. It repeats nothing itself:
/// the caller does, as the Attempt says.
class Outbox {
 public:
  /// A request, and what its answer will be about.
  struct Draft {
    InFlight about;
    kube::Request request;
  };
  /// A write of a claim's status.
  struct ClaimWrite {
    kube::Request request;
    bool ending = false;                            // the write ends the claim
    std::vector<core::Announcement> announce = {};  // Events to publish once the write has succeeded
  };

  /// At most `parallel` requests are in flight.
  Outbox(std::uint32_t parallel, core::Mode mode);

  /// Call this before each round. Until `ends_first_until`, requests that end claims may take all the room.
  void begin_round(kube::MonoTime now, std::optional<kube::MonoTime> ends_first_until);
  /// Returns the requests to send now.
  std::vector<Outgoing> take() { return std::exchange(out_, {}); }
  /// Returns what the answer is about, and frees its room. Nullopt: no such request is in flight.
  std::optional<InFlight> take_answered(std::uint64_t id, const Result<kube::Response>& answer, kube::MonoTime now);

  [[nodiscard]] bool has_room(Urgency urgency) const noexcept;
  /// Returns when there will be more room even if no answer comes. max(): only after an answer.
  [[nodiscard]] kube::MonoTime more_room_at() const noexcept {
    return ends_first_until_.value_or(kube::MonoTime::max());
  }

  /// Sends a request if there is room. Only then is `compose` called.
  Attempt try_send(Urgency urgency, const std::function<Draft()>& compose);
  /// Writes the status of a claim if there is room. It also waits for the answer to the last request about this claim,
  /// for the claim's back-off, and for the right to write in its namespace.
  Attempt try_write(core::KnownClaim& known, Urgency urgency, const std::function<ClaimWrite()>& compose,
                    kube::MonoTime now);
  /// Deletes a claim if there is room. It also waits for the answer to the last request about this claim, and for the
  /// claim's back-off.
  Attempt try_remove(core::KnownClaim& known, const std::function<kube::Request()>& compose, kube::MonoTime now);
  /// Sends a request without checking has_room(). The caller has to do that.
  void send(InFlight about, kube::Request request);

  /// Returns the refusals of writes of claims' status, by namespace.
  [[nodiscard]] Refusals& writes_refused() noexcept { return writes_refused_; }
  [[nodiscard]] const Refusals& writes_refused() const noexcept { return writes_refused_; }

  /// Returns the end of the pause that the server asked for. Nothing is sent before.
  [[nodiscard]] std::optional<kube::MonoTime> paused_until() const noexcept { return paused_until_; }
  [[nodiscard]] std::size_t in_flight() const noexcept { return in_flight_.size(); }
  /// Returns how many requests the server has answered with 429.
  [[nodiscard]] std::uint64_t throttled() const noexcept { return throttled_; }

 private:
  void write(core::KnownClaim& known, bool removes, ClaimWrite write);
  void respect_pause(const Result<kube::Response>& answer, kube::MonoTime now);

  std::size_t parallel_;
  core::Mode mode_;
  std::vector<Outgoing> out_;
  std::map<std::uint64_t, InFlight> in_flight_;
  std::uint64_t next_id_ = 1;
  std::size_t ends_ = 0;    // requests in flight that count towards the limit of Urgency::end
  std::size_t events_ = 0;  // Events in flight
  std::optional<kube::MonoTime> ends_first_until_;
  std::optional<kube::MonoTime> paused_until_;
  std::uint64_t throttled_ = 0;
  Refusals writes_refused_;
};

}  // namespace konductor::engine
