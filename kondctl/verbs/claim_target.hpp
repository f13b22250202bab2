#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/create/claim_search.hpp"

#include <string>

/// Derives from a command line which claim it means, and finds that claim.
namespace konductor::kondctl {

/// The claim that a command means; it may not exist yet. A Pod's claim is always in the Pod's namespace.
struct ClaimTarget {
  Identity identity;
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  // The rest is copied into the ClaimRequest. The first two are unset if the user named the claim or its participant.
  bool own_only = false;
  std::string reserved_name;
  std::string user;  // find_claim() sets it
  ProcessMark mark = {};
};

/// `options` are the session's, or those of one of its --with claims.
Result<ClaimTarget> resolve_claim_target(const Session& session, const ActionOptions& options);
/// Returns the target of a verb that needs an existing claim. Fails if the command line does not identify the claim.
Result<ClaimTarget> resolve_existing_claim(const Session& session);
/// Sets a claim name that is derived from the holder. Another Pod's or user's claim of this name is then ignored.
void name_own_claim(ClaimTarget& target, const std::string& name);
[[nodiscard]] ClaimRequest claim_request_for(const ActionOptions& options, const ClaimTarget& target);

/// Gets the target's claim, which may have the reserved name instead. Fails with Errc::not_found if there is none.
/// If it has to look up the user's name, it stores that name in `target` for the next call.
Result<ClaimSearch::Found> find_claim(Session& session, ClaimTarget& target, kube::MonoTime until);
/// Checks that an existing claim is for the target's primitive and matches the flags. Unless --claim names it, it must
/// not belong to another container.
Result<void> check_claim_matches(const Session& session, const ClaimTarget& target, const nlohmann::json& object,
                                 const ClaimSnapshot& snapshot);
/// Returns a hint to append to the error that --holder has no such claim: the other claims with this holder. It is
/// empty if there are none, or if they cannot be listed.
std::string other_claims_of_holder(Session& session, const ClaimTarget& target, kube::MonoTime until);

}  // namespace konductor::kondctl
