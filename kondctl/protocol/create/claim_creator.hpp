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

/// Gets this holder its claim. The calling state machine sends each API request, and passes the response to
/// on_response(). That returns the next request (NextOperation) or the result. The steps, by Operation:
/// 1. identify, outside of Pods: learn our user name, to tell our claim from that of another user.
///    get_reserved, in a Pod: look for a live claim under the Pod's fallback name, ClaimRequest::reserved_name.
/// 2. create. If the name is taken, get_existing. Then adopt that claim, refuse, or delete_existing and create again.
///    If the claim is another Pod's or user's, request.claim becomes the fallback name.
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
  /// The caller's rule for an existing claim that this process has not created.
  using Evaluate = std::function<ExistingClaim(const nlohmann::json& object, const ClaimSnapshot& view)>;

  /// A Pod looks under its fallback name first. Otherwise it could get a claim under each name, and wait for itself.
  [[nodiscard]] static Operation first_operation(const ClaimRequest& request);
  /// Returns the API request for `op`. Not for Operation::create, whose body depends on the kind.
  [[nodiscard]] kube::Request request_for(Operation op, const ClaimRequest& request) const;
  [[nodiscard]] Next on_response(Operation op, const Result<nlohmann::json>& response, ClaimRequest& request,
                                 const Evaluate& evaluate);
  /// Returns spec.requestedAt. Retries keep the first value, which identifies the claim after a lost response.
  kube::WallTime requested_at(kube::WallTime now);
  void note_failed_create(const Error& error);  // updates may_have_created()
  /// Remembers `claim` as the claim to replace. Returns the operation that deletes it.
  Operation replace(core::Claim claim);
  /// Call this after reading the primitive. `usable`: the claim unclear() belongs to it. Returns the next operation.
  Operation resolve(bool usable);

  /// Returns whether a create got no response, and may have been executed.
  [[nodiscard]] bool may_have_created() const { return may_have_created_; }
  /// Returns whether this existing claim may be the result of such a create.
  [[nodiscard]] bool may_have_created(const nlohmann::json& object, const ClaimSnapshot& view,
                                      const ClaimRequest& request) const;
  [[nodiscard]] const core::Claim& replaced() const { return existing_; }
  /// Returns the existing claim that was judged Use::unclear, until resolve() is called. Otherwise returns null.
  [[nodiscard]] const core::Claim* unclear() const { return is_unclear_ ? &existing_ : nullptr; }

 private:
  Next on_reserved_claim(const Result<nlohmann::json>& response, ClaimRequest& request, const Evaluate& evaluate);
  Next on_existing(const nlohmann::json& object, const ClaimSnapshot& view, ClaimRequest& request,
                   const Evaluate& evaluate);

  std::optional<kube::WallTime> requested_at_;
  bool may_have_created_ = false;
  int times_found_ = 0;   // how often a claim with this name was found
  core::Claim existing_;  // the claim to replace, or the unclear claim
  bool is_unclear_ = false;
};

}  // namespace konductor::kondctl
