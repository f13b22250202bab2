#pragma once

#include "kondctl/holding/claim_call.hpp"
#include "kondctl/holding/parent.hpp"

#include <cstdint>
#include <utility>

namespace konductor::kondctl {

/// Holds claims for work that runs in the parent process, and reports each event to it as a JSON line. `hold --stdio`
/// and the claiming calls of `serve` use it.
class ParentCall : public ClaimCall {
 public:
  /// `id` is the number that the parent gave this command in `serve`. It is 0 for `hold --stdio`.
  ParentCall(Session& session, ClaimPlan plan, Parent& parent, CallId id)
      : ClaimCall(session, std::move(plan)), parent_(parent), id_(id) {}

  /// Ends the wait, or releases the claims.
  void finish(WorkEnded work);
  /// Returns the longest retry delay that a denial has suggested, in seconds, or 0.
  [[nodiscard]] std::int64_t retry_after_s() const { return retry_after_s_; }

 private:
  void on_acquire_step(const ClaimStep& step) override;
  void on_notice(const HoldNotice& notice) override;

  Parent& parent_;
  CallId id_;
  std::string last_error_;  // so that a repeated message is printed once
  std::int64_t retry_after_s_ = 0;
  int signal_ = session().options.claim.holding.parent_signal;  // 0: no signal is sent to the parent
};

}  // namespace konductor::kondctl
