#pragma once

#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <variant>

namespace konductor::kondctl {

/// The reason why a WaitMachine or a RemoteJoinMachine ends.
struct WaitEnd {
  ExitCode code = ExitCode::done;
  std::string message;
  ErrorCause cause = {};
};

/// The stage of WaitMachine and RemoteJoinMachine that creates or adopts the claim of WaitRequest::join. The machine
/// sends the API requests. The stage also explains an early end, because it knows whether a claim remains.
///
/// `primitive` is the primitive as it was last read. It is ignored if the primitive is in another namespace.
class JoinStage {
 public:
  /// An OwnClaim may already have ended. It then has not joined.
  using Next = std::variant<NextOperation, OwnClaim, WaitEnd>;

  /// Returns the operation with which the join begins, or continues after the machine has read the primitive again.
  [[nodiscard]] Operation begin(const WaitRequest& request, const kube::ObjectMeta& primitive);
  /// Call this at the moment of sending. `is_open` means that the primitive is known to have opened already.
  [[nodiscard]] kube::Request compose_request(Operation op, const WaitRequest& request,
                                              const kube::ObjectMeta& primitive, bool is_open, kube::WallTime now);
  /// Only a join within one namespace can lead to Operation::get_primitive.
  [[nodiscard]] Next on_response(Operation op, const Result<nlohmann::json>& response, WaitRequest& request,
                                 const kube::ObjectMeta& primitive);

  [[nodiscard]] const std::optional<WaitOutcome::Joined>& joined() const { return joined_; }
  void forget_claim() { joined_.reset(); }

  /// Returns the end of a message, which tells the user whether a claim remains after kondctl has exited.
  [[nodiscard]] std::string what_stays(const WaitRequest& request) const;
  [[nodiscard]] WaitEnd end_by_error(const Error& error, const WaitRequest& request) const;
  [[nodiscard]] WaitEnd end_by_signal(Signal signal, const WaitRequest& request) const;

 private:
  ClaimCreator creator_;
  bool is_create_in_flight_ = false;
  std::optional<WaitOutcome::Joined> joined_;
};

}  // namespace konductor::kondctl
