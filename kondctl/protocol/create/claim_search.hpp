#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Finds the claim that an earlier command has made for this Pod or user. A Pod's claim has its usual name or its
/// reserved one. Claims of others do not count. Send the request for next(), pass on its answer, and repeat this until
/// next() returns nothing.
class ClaimSearch {
 public:
  struct Found {
    std::shared_ptr<const nlohmann::json> object;
    ClaimSnapshot view;
  };

  explicit ClaimSearch(ClaimRequest request);

  /// Returns identify, search or inspect.
  [[nodiscard]] std::optional<Operation> next() const { return next_; }
  void on_response(const Result<nlohmann::json>& answer);

  /// Returns the claim, or Errc::not_found and a sentence that says so.
  [[nodiscard]] const Result<Found>& found() const { return found_; }
  /// Returns the wish that next() is about. It has our name as `user` once the search has asked for it.
  [[nodiscard]] const ClaimRequest& request() const { return request_; }

 private:
  void judge(std::shared_ptr<const nlohmann::json> claim);

  ClaimRequest request_;
  std::optional<Operation> next_;
  std::shared_ptr<const nlohmann::json> of_user_;  // while the search asks who we are: a claim that names its user
  Result<Found> found_;
};

}  // namespace konductor::kondctl
