#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace konductor::kondctl {

/// What this process knows of its Pod and host. identify() derives the holder of its claims from this.
struct ProcessEnvironment {
  std::string token;       // the Pod's service account token; empty unless kondctl authenticates with it
  std::string own_ca;      // the mounted service account's CA; empty if none is mounted
  std::string cluster_ca;  // the CA of the cluster that kondctl connects to
  std::string pod_name;
  std::string pod_namespace;
  std::string pod_uid;
  std::string user;
  std::string host;
  std::string mounts;         // mountinfo of this process (proc(5)); empty if it cannot be read
  std::string boot_id;        // the kernel's boot ID; empty if it cannot be read
  std::uint64_t network = 0;  // identifies the network namespace; 0: unknown
  std::uint64_t random = 0;   // for names that only this process uses

  /// Returns whether POD_NAME and POD_UID are set, but no mounted service account shows which cluster has that Pod.
  [[nodiscard]] bool has_unproven_pod() const {
    return !pod_name.empty() && !pod_uid.empty() && token.empty() && own_ca.empty();
  }
};

/// The holder in whose name claims are made.
struct Identity {
  std::optional<PodReference> pod;
  std::string pod_namespace;
  std::string holder;      // the display name
  std::string key;         // identifies the holder; with `slot`, it determines the claim's name
  std::string slot;        // tells several claims of one holder apart: --slot, or a random value
  bool is_stable = false;  // the next kondctl process derives the same claim name
  /// The container's name, so that another container of the Pod cannot adopt the claim unnoticed. Empty if it is
  /// unknown, or if --slot decides which containers share a claim.
  std::string container;
  std::string host;  // identifies the machine, so that no other one adopts the claim; empty for a Pod
};

/// If POD_NAME, POD_NAMESPACE or POD_UID is set but must be ignored, returns a message that says why. The variables are
/// ignored if the kubeconfig is for another cluster, which would delete a claim of this unknown Pod.
[[nodiscard]] std::optional<std::string> find_reason_to_ignore_pod(const ProcessEnvironment& env);

/// Returns the advice to unset these variables, if has_unproven_pod() and one of `causes` concerns that Pod or its
/// namespace. Otherwise returns an empty string.
std::string advice_on_pod_variables(const ProcessEnvironment& env, std::span<const ErrorCause> causes);

/// Chooses the holder, in this order: `holder` (--holder; the claim then belongs to no Pod), the Pod that the token is
/// bound to, the Pod of POD_NAME and POD_UID, and user@host.
Result<Identity> identify(const ProcessEnvironment& env, const std::optional<std::string>& holder,
                          const std::string& slot);

/// With --holder, a name without a namespace is looked up in `ns`, the kubeconfig's namespace. Returns a warning if
/// this process runs in a Pod of another namespace, where the same name means another primitive without --holder.
[[nodiscard]] std::optional<std::string> find_holder_warning(const ProcessEnvironment& env, const std::string& ns,
                                                             const std::string& name);

/// Returns the namespace of this holder's claims: its Pod's, or else `ns`. `is_explicit` means that the user chose `ns`
/// for the claim, as in `-n NS NAMESPACE/NAME`. A Pod in another namespace is then an error.
Result<std::string> namespace_of_claim(const Identity& holder, const std::string& ns, bool is_explicit);

}  // namespace konductor::kondctl
