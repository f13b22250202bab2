#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <optional>
#include <string>
#include <variant>

namespace konductor::kondctl {

/// What to do with an existing claim that has the requested name.
struct ExistingClaim {
  enum class Use {
    adopt,    // it matches the request, and has the same holder
    replace,  // it has ended, or it is not granted and differs from the request
    refuse,   // it is granted, but differs from the request
    unclear   // it may belong to an earlier primitive of that name: read the primitive first
  };
  Use use = Use::adopt;
  ExitCode code = ExitCode::failed;  // only for `refuse`
  std::string message;               // only for `refuse`
};

/// A claim that exists and belongs to this holder.
struct OwnClaim {
  enum class Origin {
    created,    // by the API request that has just succeeded
    recovered,  // by an earlier API request of this process, whose response was lost
    adopted     // by an earlier process of this holder
  };
  ClaimSnapshot view;
  Origin origin = Origin::created;
};

/// Creates a claim, or adopts or replaces the claim that already has its name. If that claim has another owner,
/// switches request.claim to the reserved name. The calling state machine sends the API requests, and passes on the
/// responses.
class ClaimCreator {
 public:
  struct Refused {
    ExitCode code = ExitCode::failed;
    std::string message;
  };
  /// An API request has failed. Unless the error is permanent, retry with `next`.
  struct Failed {
    Operation next = Operation::create;
    Error error;
  };
  using Next = std::variant<NextOperation, OwnClaim, Refused, Failed>;
  using Evaluate = std::function<ExistingClaim(const nlohmann::json& object, const ClaimSnapshot& view)>;

  /// The reserved name is read before a claim with the usual name is created. Otherwise a Pod could get two claims, and
  /// wait for itself.
  [[nodiscard]] static Operation first_operation(const ClaimRequest& request);
  /// Returns the API request for `op`. Not for Operation::create, whose body depends on the kind.
  [[nodiscard]] kube::Request request_for(Operation op, const ClaimRequest& request) const;
  /// `op` is identify, get_reserved, create, get_existing or delete_existing.
  [[nodiscard]] Next on_response(Operation op, const Result<nlohmann::json>& response, ClaimRequest& request,
                                 const Evaluate& evaluate);
  /// Returns spec.requestedAt. Retries keep the first value, which identifies the claim after a lost response.
  kube::WallTime timestamp(kube::WallTime now);
  void note_failed_create(const Error& error);
  /// Remembers `claim` as the claim to replace. Returns the operation that deletes it.
  Operation replace(core::Claim claim);
  /// Call this after reading the primitive. `usable`: the unclear claim belongs to it. Returns the next operation.
  Operation resolve(bool usable);

  /// Returns whether a create got no response, and may have been executed.
  [[nodiscard]] bool may_have_created() const { return may_have_created_; }
  /// Returns whether this existing claim may be the result of such a create.
  [[nodiscard]] bool may_have_created(const nlohmann::json& object, const ClaimSnapshot& view,
                                      const ClaimRequest& request) const;
  [[nodiscard]] const core::Claim& replaced() const { return existing_; }
  /// Returns the claim that waits for resolve(), or null.
  [[nodiscard]] const core::Claim* unclear() const { return is_unclear_ ? &existing_ : nullptr; }

 private:
  Next on_search(const Result<nlohmann::json>& response, ClaimRequest& request, const Evaluate& evaluate);
  Next on_existing(const nlohmann::json& object, const ClaimSnapshot& view, ClaimRequest& request,
                   const Evaluate& evaluate);

  std::optional<kube::WallTime> requested_at_;
  bool may_have_created_ = false;
  int rounds_ = 0;  // how often a claim with this name was found
  core::Claim existing_;
  bool is_unclear_ = false;
};

}  // namespace konductor::kondctl
