#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace konductor::kondctl {

/// Facts around this process that may say whose claims it makes.
struct ProcessEnvironment {
  std::string token;       // the Pod's service account token; empty unless the cluster was found by it
  std::string own_ca;      // CA of the cluster that this runs in, from a mounted service account; empty: none
  std::string cluster_ca;  // CA of the cluster that we talk to, from the kubeconfig
  std::string pod_name;    // $POD_NAME; the next two are $POD_NAMESPACE and $POD_UID
  std::string pod_namespace;
  std::string pod_uid;
  std::string user;
  std::string host;
  std::string mounts;         // mountinfo of this process (proc(5)); empty if it cannot be read
  std::string boot_id;        // of the kernel; empty if it cannot be read
  std::uint64_t network = 0;  // NameLock::scope()
  std::uint64_t random = 0;

  /// Returns whether the variables name a Pod, and no mounted service account shows which cluster has it.
  [[nodiscard]] bool has_unproven_pod() const {
    return !pod_name.empty() && !pod_uid.empty() && token.empty() && own_ca.empty();
  }
};

/// The holder in whose name claims are made.
struct Identity {
  std::optional<PodReference> pod;
  std::string pod_namespace;
  std::string holder;  // the name that people see
  std::string key;     // equal keys and slots are the same claim
  std::string slot;
  bool lasting = false;  // the next call finds the same claim
  /// The Pod's container, so that no other container takes its claim unnoticed. Empty if it is unknown, or if the slot
  /// says who shares a claim.
  std::string container;
  std::string host;  // for host_annotation; empty for a Pod
};

/// Returns a sentence that says why POD_NAME, POD_NAMESPACE and POD_UID are ignored. It is empty if they count or are
/// not set. In another cluster no Pod has this UID, so the operator there would delete a claim that names this Pod.
std::string why_not_this_pod(const ProcessEnvironment& surroundings);

/// Returns the advice to unset these variables if one of `causes` is about an unproven Pod or its namespace, else an
/// empty string.
std::string advice_on_pod_variables(const ProcessEnvironment& surroundings, std::span<const ErrorCause> causes);

/// Returns the Pod that the token is bound to. Otherwise it returns the Pod that POD_NAME and POD_UID name, if they
/// count, or else user@host. `holder` replaces the Pod with any other name: the claim is then bound to no Pod.
Result<Identity> identify(const ProcessEnvironment& surroundings, const std::optional<std::string>& holder,
                          const std::string& slot);

/// With --holder a name without a namespace is looked up in `ns`, which is the kubeconfig's. Returns a warning if this
/// process runs in a Pod of another namespace, whose other callers would take another lock. Otherwise it is empty.
std::string warning_on_holder(const ProcessEnvironment& surroundings, const std::string& ns, const std::string& name);

/// Returns the namespace of this holder's claims: that of its Pod, or else `ns`. `is_meant` says whether the user gave
/// `ns` for the claim, as in `-n NS NAMESPACE/NAME`. It is then an error if the Pod is in another namespace.
Result<std::string> namespace_of_claim(const Identity& holder, const std::string& ns, bool is_meant);

}  // namespace konductor::kondctl
