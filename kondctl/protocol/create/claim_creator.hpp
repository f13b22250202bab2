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

/// The decision how to use an existing claim that has the wished name.
struct ExistingClaim {
  enum class Use {
    adopt,    // use it: it is what the wish asks for, and of the same holder
    replace,  // delete it: it has ended, or does not hold and asks for something else
    refuse,   // fail: it holds, but does not fit the wish
    unclear   // look at its primitive first
  };
  Use use = Use::adopt;
  // Only for `refuse`.
  ExitCode code = ExitCode::failed;
  std::string message;
};

/// A claim that exists and belongs to this holder.
struct EstablishedClaim {
  enum class Origin {
    created,    // by the request that was answered just now
    recovered,  // by an earlier request of this process, whose answer was lost
    adopted     // by an earlier process of this holder
  };
  ClaimSnapshot view;
  Origin origin = Origin::created;
};

/// Makes sure that the claim exists. Creates it, or looks at the one that exists already. If that one has to be
/// replaced, deletes it and creates a new one. If it is another's, takes the reserved name. So wish.claim can change.
class ClaimCreator {
 public:
  struct Refused {
    ExitCode code = ExitCode::failed;
    std::string message;
  };
  /// The request failed. `next` is the request to try next, unless the error is permanent.
  struct Failed {
    Operation next = Operation::create;
    Error error;
  };
  using Next = std::variant<NextOperation, EstablishedClaim, Refused, Failed>;
  using Judge = std::function<ExistingClaim(const nlohmann::json& object, const ClaimSnapshot& view)>;

  /// Returns the first request. A claim must be looked up under the reserved name before it is created under the usual
  /// one. Otherwise a Pod could have two claims, and wait for itself.
  [[nodiscard]] static Operation first(const ClaimRequest& request);
  /// Returns the request for an Ask about the claim. Not for create, which depends on the kind.
  [[nodiscard]] kube::Request request_for(Operation op, const ClaimRequest& request) const;
  /// Takes the answer to a request. `asked` is identify, search, create, inspect or remove.
  [[nodiscard]] Next on_response(Operation asked, const Result<nlohmann::json>& answer, ClaimRequest& request,
                                 const Judge& judge);
  /// Returns the requestedAt for a request that creates the claim. It is the time of the first such request, so that a
  /// claim can be recognized whose answer was lost.
  kube::WallTime stamp(kube::WallTime now);
  void note_failed_create(const Error& error);
  /// Remembers that this claim has to be replaced. Returns the request that deletes it.
  Operation replace(core::Claim old);
  /// Call this after a look at the primitive. `usable` says whether the unclear claim belongs to it. Returns the next
  /// request.
  Operation resolve(bool usable);

  /// Returns whether a request to create the claim got no answer, and may have been executed.
  [[nodiscard]] bool may_have_created() const { return unsure_; }
  /// Returns whether this existing claim may come from a request of this process that got no answer.
  [[nodiscard]] bool may_have_created(const nlohmann::json& object, const ClaimSnapshot& view,
                                      const ClaimRequest& request) const;
  /// Returns the claim to delete.
  [[nodiscard]] const core::Claim& old() const { return existing_; }
  /// Returns the claim that waits for resolve(), or null.
  [[nodiscard]] const core::Claim* unclear() const { return is_unclear_ ? &existing_ : nullptr; }

 private:
  Next on_search(const Result<nlohmann::json>& answer, ClaimRequest& request, const Judge& judge);
  Next on_existing(const nlohmann::json& object, const ClaimSnapshot& view, ClaimRequest& request, const Judge& judge);

  std::optional<kube::WallTime> requested_at_;
  bool unsure_ = false;
  int rounds_ = 0;  // how often a claim with this name was found
  core::Claim existing_;
  bool is_unclear_ = false;
};

}  // namespace konductor::kondctl
