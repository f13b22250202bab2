#pragma once

#include "kube/client/clock.hpp"

#include <cstdint>
#include <optional>

namespace konductor::kondctl {

/// The purpose of an API request of a state machine.
enum class Operation {
  get_primitive,      // GET the primitive, or LIST it by its name
  recheck_primitive,  // GET the primitive again: its status may say why no operator replies
  read_closing,       // GET the primitive, to learn when it closes
  list_closing,       // LIST the primitive by its name, for the same purpose
  identify,           // POST a SelfSubjectReview, to learn our user name
  get_reserved,       // GET the claim under its fallback name, ClaimRequest::reserved_name
  create,             // POST the claim
  get_existing,       // GET the claim that already has the requested name
  delete_existing,    // DELETE that existing claim, to replace it
  refresh,            // GET our own claim
  renew,              // PATCH the claim with a new renewTime
  report,             // PATCH the claim with the outcome of the work
  list,               // LIST the claims of the primitive
  withdraw            // DELETE our own claim
};

/// Returns whether the machine explains a missing permission itself. The primitive may be in a namespace in which the
/// user should get no role.
[[nodiscard]] constexpr bool explains_refusal(Operation op) {
  return op == Operation::read_closing || op == Operation::list_closing;
}

/// Sends API requests one at a time: holds at most one planned request and one request in flight.
class RequestSlot {
 public:
  struct Sent {
    Operation op = Operation::get_primitive;
    kube::MonoTime at;
  };

  /// Replaces the planned request. It is sent at `at`, but not before the request in flight has its response.
  void plan(Operation op, kube::MonoTime at) { next_ = Sent{op, at}; }
  void drop_plan() { next_.reset(); }
  /// Drops the planned request, and ignores the response to the request in flight.
  void clear() { *this = {}; }

  [[nodiscard]] bool is_idle() const { return !next_ && !in_flight(); }
  [[nodiscard]] bool in_flight() const { return id_ != 0; }
  /// Returns whether `op` is planned or in flight.
  [[nodiscard]] bool is_for(Operation op) const {
    return (next_ && next_->op == op) || (in_flight() && sent_.op == op);
  }
  /// Returns when to send the planned request. Returns nothing if none is planned, or if one is still in flight.
  [[nodiscard]] std::optional<kube::MonoTime> due() const;

  /// Marks the planned request as sent with this id, and returns it.
  Operation send(std::uint64_t id, kube::MonoTime now);
  /// Call this with the id of a response. Returns the request in flight if the id matches, and frees the slot.
  std::optional<Sent> take(std::uint64_t id);

 private:
  std::optional<Sent> next_;  // the planned request, and when it is due
  std::uint64_t id_ = 0;      // 0: nothing is in flight
  Sent sent_;                 // the request in flight, and when it was sent
};

}  // namespace konductor::kondctl
