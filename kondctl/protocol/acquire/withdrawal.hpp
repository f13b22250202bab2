#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The last stage of a ClaimMachine that gives up: deletes the claim, which the operator could otherwise still grant.
class Withdrawal {
 public:
  Withdrawal() = default;
  /// `outcome` says why the machine ends. `uid` is the claim's UID, or empty if unknown. The attempts stop at `until`.
  Withdrawal(ClaimOutcome outcome, std::string uid, MonoTime until)
      : outcome_(std::move(outcome)), uid_(std::move(uid)), until_(until) {}

  /// `op` is withdraw, or create or get_existing while it is unknown whether the claim exists. Returns the next
  /// operation, or nothing if the withdrawal is over.
  [[nodiscard]] std::optional<NextOperation> on_response(Operation op, const Result<nlohmann::json>& response,
                                                         const ClaimRequest& request, ClaimCreator& creator);
  void end_with(ExitCode code) { outcome_.code = code; }

  [[nodiscard]] const std::string& uid() const { return uid_; }
  [[nodiscard]] MonoTime until() const { return until_; }
  /// Returns the outcome. Its message also says what has become of the claim.
  [[nodiscard]] ClaimOutcome outcome(const ClaimRequest& request) const;

 private:
  enum class ClaimState { never_created, gone, may_exist };
  std::optional<NextOperation> end(ClaimState state);

  ClaimOutcome outcome_;
  std::string uid_;
  MonoTime until_;
  ClaimState state_ = ClaimState::may_exist;
  std::optional<std::string> last_error_;
  bool refused_ = false;  // the API server refused to delete the claim
};

}  // namespace konductor::kondctl
