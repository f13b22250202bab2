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

/// Decides whether an existing claim can be adopted to join this primitive. Ignores `primitive` in another namespace.
[[nodiscard]] ExistingClaim evaluate_participant(const nlohmann::json& object, const ClaimSnapshot& view,
                                                 const WaitRequest& request, const kube::ObjectMeta& primitive);

/// Polls a claim that has joined a primitive, as one of the participants that the primitive counts. The claim may still
/// be denied or deleted. The operator denies a claim at once or never, so the pauses between polls grow.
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

  void begin(MonoTime now) { poll_at_ = now + pause_; }
  /// Returns when to GET the claim again. Empty before begin(), and if RBAC forbids the GET.
  [[nodiscard]] std::optional<MonoTime> poll_at() const { return poll_at_; }
  /// Handles the response to that GET. `served`: the primitive has already let its participants pass.
  [[nodiscard]] Next on_poll(const Result<nlohmann::json>& response, const WaitRequest& request, bool served,
                             MonoTime now);

 private:
  std::optional<MonoTime> poll_at_;
  Duration pause_;
  std::string last_note_;
};

/// Returns whether the claim counts even if its Pod ends now. That is uncertain until the operator has resolved the
/// participant that the claim stands for.
[[nodiscard]] bool is_certain_to_count(const ClaimSnapshot& view, const WaitRequest& request, bool served);

}  // namespace konductor::kondctl
