#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/create/claim_search.hpp"

#include <string>
#include <variant>

/// Derives from a command line which claim it means, and finds that claim. Without --claim, the claim's name is derived
/// from its holder and its primitive, so that a later command of the same holder finds it again.
namespace konductor::kondctl {

/// The claim that a command means; it may not exist yet. A Pod's claim is always in the Pod's namespace.
struct ClaimTarget {
  Identity identity;  // the holder: a Pod, or a name
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  bool own_only = false;       // the name is derived, so ignore a claim of this name that another Pod or user made
  std::string reserved_name;   // a Pod's fallback name if someone else has taken the derived one; may be empty
  std::string user;            // the API server's name for this user; empty until find_claim() needs it
  bool is_name_taken = false;  // find_claim() has skipped a claim of another Pod or user
  bool is_container = false;   // this process is the first of a container in the claim's Pod
  Keeper keeper = Keeper::process;
  std::string script = {};  // the value of script_annotation; may be empty
  ProcessMark mark = {};    // labels that show when the holding process has died; may be empty
};

/// `options` are session.options, or those of an additional claim that the command names with `--with KIND/NAME`.
Result<ClaimTarget> resolve_claim_target(const Session& session, const ActionOptions& options);
/// Returns the target of a verb that needs an existing claim. Fails if the command line does not identify the claim.
Result<ClaimTarget> resolve_existing_claim(const Session& session);
/// Sets a claim name that is derived from the holder. Another Pod's or user's claim of this name is then ignored.
void name_own_claim(ClaimTarget& target, const std::string& name);
[[nodiscard]] ClaimRequest claim_request_for(const ActionOptions& options, const ClaimTarget& target);

/// Gets the target's claim, under its usual or its fallback name. Fails with Errc::not_found if there is none.
Result<ClaimSearch::Found> find_claim(Session& session, ClaimTarget& target, kube::MonoTime until);

struct MatchingClaim {
  ClaimTarget target;  // with the name under which the claim was found
  ClaimSearch::Found found;
};
/// Like find_claim(), and checks that the claim matches the command line. Otherwise prints the error, such as "nothing
/// to VERB", and returns the exit code. With --ignore-not-found that is ExitCode::done if the holder has no such claim.
std::variant<MatchingClaim, ExitCode> find_matching_claim(Session& session, ClaimTarget& target,
                                                          const std::string& verb, kube::MonoTime until);

}  // namespace konductor::kondctl
