#pragma once

#include "core/model/primitive.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/acquire/occupancy.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The state that the stages of ClaimMachine share: the request, and what the machine has learned so far.
struct ClaimContext : MachineState<ClaimStep, ClaimSettings> {
  ClaimContext(ClaimRequest claim_request, ClaimSettings initial, MonoTime at)
      : MachineState(std::move(initial), at), request(std::move(claim_request)) {}

  ClaimRequest request;
  // The primitive as read before the create. If it is in another namespace, only its name and an assumed TTL are set.
  std::optional<core::Primitive> primitive;
  MonoTime primitive_read_at;
  std::string not_ready;            // why the primitive's Ready condition was False when last read
  std::optional<Error> last_error;  // why the last request failed; absent if it succeeded
  std::string other_host_message;   // set while another host uses the claim with the requested name
  bool noted_retry = false;         // the user was told about a retry
  Occupancy occupancy;              // who holds the primitive, for messages
  MonoTime occupancy_read_at;

  /// Returns whether `occupancy` is recent enough to be quoted in a message.
  [[nodiscard]] bool is_occupancy_fresh() const { return now.mono - occupancy_read_at <= std::chrono::seconds{10}; }

  /// Call this in place of reading a primitive in another namespace, where the user may have no permissions.
  void assume_primitive();
  /// Call this if a claim on such a primitive has expired because it was renewed too rarely.
  void assume_shorter_ttl();

  /// Tells the user why there is no grant yet.
  void note_waiting(std::string why, Topic topic = Topic::waiting) {
    step.waiting = why;
    note(std::move(why), topic);
  }

  /// Parses a response, and updates `last_error` and the back-off.
  Result<nlohmann::json> read(const ResponseReceived& event, Operation op);
  /// Handles the response to Operation::recheck_primitive.
  void on_recheck(const Result<nlohmann::json>& response);
  /// Plans the same request again after a pause. Tells the user the first time.
  void retry(RequestSlot& slot, Operation op, const Error& error);
};

}  // namespace konductor::kondctl
