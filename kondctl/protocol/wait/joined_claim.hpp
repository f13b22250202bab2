#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/wait/join_stage.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <variant>

namespace konductor::kondctl {

/// Polls a claim that has joined, because it may still be denied or deleted. The pauses between polls grow, because
/// the operator denies a claim at once or never.
class JoinedClaim {
 public:
  /// The claim does not exist any more.
  struct Gone {};
  /// std::monostate: nothing is new. std::string: a message for the user.
  using Next = std::variant<std::monostate, std::string, Gone, WaitEnd>;

  /// `waits`: the machine also waits for the primitive to open. If not, it ends once the claim is certain to count.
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

/// Returns whether the claim counts even if its Pod ends now. With some kinds the operator must first read the Pod, to
/// learn which participant it is. `served`: the primitive has opened, so that no longer matters.
[[nodiscard]] bool is_certain_to_count(const ClaimSnapshot& view, const WaitRequest& request, bool served);

}  // namespace konductor::kondctl
