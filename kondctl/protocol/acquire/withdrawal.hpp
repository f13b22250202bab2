#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Deletes a claim that nobody will use, before the machine ends. An operator may grant the claim at this very moment,
/// so it must not stay.
class Withdrawal {
 public:
  Withdrawal() = default;
  /// `verdict` says why the machine ends. `uid` is the claim's, and is empty while it is unknown. At `until` the
  /// machine stops trying.
  Withdrawal(ClaimOutcome verdict, std::string uid, MonoTime until)
      : verdict_(std::move(verdict)), uid_(std::move(uid)), until_(until) {}

  /// Takes the answer to a request. `asked` is create, inspect or withdraw. Returns the next request, or nothing if the
  /// withdrawal is over.
  [[nodiscard]] std::optional<NextOperation> on_response(Operation asked, const Result<nlohmann::json>& answer,
                                                         const ClaimRequest& request, ClaimCreator& establishing);
  void end_with(ExitCode code) { verdict_.code = code; }

  [[nodiscard]] const std::string& uid() const { return uid_; }
  [[nodiscard]] MonoTime until() const { return until_; }
  /// Returns the verdict. Its message also says what has become of the claim.
  [[nodiscard]] ClaimOutcome outcome(const ClaimRequest& request) const;

 private:
  enum class Left { nothing, gone, perhaps };
  std::optional<NextOperation> end(Left left);

  ClaimOutcome verdict_;
  std::string uid_;
  MonoTime until_;
  Left left_ = Left::perhaps;
  std::string problem_;   // why the last request failed
  bool refused_ = false;  // the API server refused to delete the claim
};

}  // namespace konductor::kondctl
