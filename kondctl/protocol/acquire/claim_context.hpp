#pragma once

#include "core/model/primitive.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/acquire/occupancy.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The state that the stages of ClaimMachine share: the wish, and what the machine has learned so far.
struct ClaimContext : MachineState<ClaimStep, ClaimSettings> {
  ClaimContext(ClaimRequest of, ClaimSettings with, MonoTime at)
      : MachineState(std::move(with), at), request(std::move(of)) {}

  ClaimRequest request;
  // As it was when the claim was created. If it is in another namespace, only `ttl` is set, to an assumption.
  std::optional<core::Primitive> primitive;
  MonoTime primitive_read_at;       // when `primitive` was read
  std::string not_ready;            // why its condition Ready was False at the last look
  std::optional<Error> last_error;  // why the last request failed; absent if it succeeded
  std::string used_elsewhere;       // says which host has the claim with the wished name; empty: no other one has
  bool said_unreachable = false;
  Occupancy occupancy;  // what HolderLookup has found
  MonoTime occupancy_read_at;

  /// Returns whether a message may still give the numbers and names of `occupancy`.
  [[nodiscard]] bool is_occupancy_fresh() const { return now.mono - occupancy_read_at <= std::chrono::seconds{10}; }

  /// Call this in place of reading a primitive in another namespace.
  void assume_primitive();
  /// Call this if a claim on such a primitive has expired because it was renewed too rarely.
  void assume_shorter_ttl();

  /// Tells the user why there is no grant yet.
  void note_waiting(std::string why, Topic topic = Topic::waiting) {
    step.waiting = why;
    note(std::move(why), topic);
  }

  /// Reads the answer to a request, and remembers whether the request succeeded.
  Result<nlohmann::json> read(const ResponseReceived& event, Operation asked);
  /// Takes the answer to another look at the primitive.
  void on_second_look(const Result<nlohmann::json>& answer);
  /// Plans the same request again after a pause. Tells the user the first time.
  void retry(RequestSlot& slot, Operation op, const Error& error);
};

}  // namespace konductor::kondctl
