#pragma once

#include "kube/client/clock.hpp"

#include <cstdint>
#include <optional>

namespace konductor::kondctl {

/// The requests that the machines send.
enum class Operation {
  look_up,     // GET the primitive, or LIST it by its name
  look_again,  // GET the primitive while a claim waits: does it say why no operator replies?
  identify,    // POST a SelfSubjectReview: who are we to the API server?
  search,      // GET the claim that has the reserved name: does this Pod have it already?
  create,      // POST the claim
  inspect,     // GET the claim that has the wished name already: can it be used?
  remove,      // DELETE the claim that has the wished name already, to replace it
  refresh,     // GET the claim that waits: what has become of it?
  renew,       // PATCH the claim with a new renewTime
  report,      // PATCH the claim with the outcome of the work
  list,        // LIST the claims of the primitive
  withdraw     // DELETE the claim, because nobody will use it
};

/// Holds the request in flight, and the one that comes next.
class RequestSlot {
 public:
  struct Sent {
    Operation op = Operation::look_up;
    kube::MonoTime at;
  };

  /// Plans the next request, and forgets an earlier plan. The request is sent at `at`, but not before the one in flight
  /// is answered.
  void plan(Operation op, kube::MonoTime at) { next_ = Sent{op, at}; }
  void drop_plan() { next_.reset(); }
  /// Forgets the plan, and ignores the answer to the request in flight.
  void clear() { *this = {}; }

  /// Returns whether no request is planned or in flight.
  [[nodiscard]] bool is_idle() const { return !next_ && !in_flight(); }
  [[nodiscard]] bool in_flight() const { return id_ != 0; }
  /// Returns whether such a request is planned or in flight.
  [[nodiscard]] bool is_for(Operation op) const {
    return (next_ && next_->op == op) || (in_flight() && sent_.op == op);
  }
  /// Returns when to send the planned request. Returns nothing if none is planned, or if one is still in flight.
  [[nodiscard]] std::optional<kube::MonoTime> due() const;

  /// Marks the planned request as sent with this id, and returns it.
  Operation send(std::uint64_t id, kube::MonoTime now);
  /// Call this when a request was answered. Returns the request in flight if it has this id.
  std::optional<Sent> take(std::uint64_t id);

 private:
  std::optional<Sent> next_;
  std::uint64_t id_ = 0;  // 0: nothing is in flight
  Sent sent_;
};

}  // namespace konductor::kondctl
