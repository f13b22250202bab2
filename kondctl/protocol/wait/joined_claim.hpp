#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kube/values/error.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <variant>

namespace konductor::kondctl {

/// Decides how an existing claim can be used to join this primitive. `primitive` is not read if it is in another
/// namespace.
[[nodiscard]] ExistingClaim evaluate_participant(const nlohmann::json& object, const ClaimSnapshot& view,
                                                 const WaitRequest& request, const kube::ObjectMeta& primitive);

/// Looks at a claim that has joined. It may be denied or deleted, or it may be uncertain whom it stands for. An
/// operator denies a claim when it first looks at it, or never. So the looks become ever rarer.
class JoinedClaim {
 public:
  /// The claim does not exist any more.
  struct Gone {};
  /// The machine ends with this result.
  struct End {
    ExitCode code = ExitCode::done;
    std::string message;
    ErrorCause cause = {};
  };
  /// std::monostate: nothing is new. std::string: a message for the user.
  using Next = std::variant<std::monostate, std::string, Gone, End>;

  /// `waits` says whether the machine waits for the primitive. If not, it ends as soon as the claim is certain to
  /// count.
  explicit JoinedClaim(bool waits);

  void begin(MonoTime now) { look_at_ = now + pause_; }
  /// Returns when to look at the claim again. Returns nothing if no claim has joined, or if it may not be read.
  [[nodiscard]] std::optional<MonoTime> look_at() const { return look_at_; }
  /// Takes the answer to a look. `served` says whether the primitive has served its participants already.
  [[nodiscard]] Next on_look(const Result<nlohmann::json>& answer, const WaitRequest& request, bool served,
                             MonoTime now);

 private:
  std::optional<MonoTime> look_at_;
  Duration pause_;
  std::string said_;  // the last message for the user
};

/// Returns whether the claim counts even if its Pod ends now. That is uncertain until an operator has found out whom
/// the claim stands for.
[[nodiscard]] bool is_certain(const ClaimSnapshot& view, const WaitRequest& request, bool served);

}  // namespace konductor::kondctl
