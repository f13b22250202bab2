#include "kondctl/client/identity.hpp"

#include "core/manifests/guards.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kube/config/jwt.hpp"
#include "kube/http/pem.hpp"
#include "kube/values/resource.hpp"

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <sstream>
#include <utility>

namespace konductor::kondctl {
namespace {

// Returns the name of this process's container, or an empty string. The kubelet mounts each container's termination
// message file from pods/UID/containers/NAME. If mountinfo shows several such names, the result is empty.
std::string container_of(const std::string& mounts, const std::string& pod_uid) {
  const std::string marker = "/" + pod_uid + "/containers/";
  std::string found;
  std::istringstream lines(mounts);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string root;  // the fourth field: the mounted path in its own file system
    for (int field = 0; field < 4; ++field) fields >> root;
    const std::size_t at = root.find(marker);
    if (!fields || at == std::string::npos) continue;
    const std::string rest = root.substr(at + marker.size());
    const std::string name = rest.substr(0, rest.find('/'));
    if (kube::find_dns_label_problem(name) || (!found.empty() && name != found)) return {};
    found = name;
  }
  return found;
}

// Returns an ID of this machine, its boot and its network namespace. Processes with the same ID see each other's
// NameLock, which is an abstract unix socket. If the boot ID or the network namespace is unknown, each process gets an
// ID of its own.
std::string host_id(const ProcessEnvironment& env) {
  if (env.boot_id.empty() || env.network == 0) return env.host + "/" + random_slot(env.random);
  return env.host + "/" + env.boot_id + "/" + std::to_string(env.network);
}

Error incomplete_pod_variables(const char* present, const char* missing) {
  return {Errc::bad_config, fmt::format("the environment has {} but no {}: give both (with POD_NAMESPACE, from the "
                                        "Downward API), or name the holder with --holder",
                                        present, missing)};
}

Identity pod_identity(std::string name, std::string uid, std::string ns, const std::string& slot,
                      const std::string& mounts) {
  Identity identity;
  if (slot.empty()) identity.container = container_of(mounts, uid);
  identity.holder = name;
  identity.key = uid;
  identity.pod = PodReference{std::move(name), std::move(uid)};
  identity.pod_namespace = std::move(ns);
  identity.slot = slot;
  identity.is_stable = true;
  return identity;
}

}  // namespace

std::optional<std::string> find_reason_to_ignore_pod(const ProcessEnvironment& env) {
  const bool has_pod_variables = !env.pod_name.empty() || !env.pod_uid.empty() || !env.pod_namespace.empty();
  // With the Pod's own token, the cluster is the Pod's. Without a mounted CA, there is nothing to compare with.
  if (!has_pod_variables || !env.token.empty() || env.own_ca.empty()) return std::nullopt;
  if (kube::share_a_block(env.own_ca, env.cluster_ca)) return std::nullopt;
  return "POD_NAME, POD_NAMESPACE and POD_UID are ignored, because the kubeconfig is for another cluster than this "
         "Pod's: its certificate-authority is not the service account's ca.crt";
}

std::string advice_on_pod_variables(const ProcessEnvironment& env, std::span<const ErrorCause> causes) {
  const std::string& ns = env.pod_namespace;
  const auto concerns_pod = [&ns](const ErrorCause& cause) {
    switch (cause.reason) {
      case ErrorReason::missing_permission:
      case ErrorReason::namespace_not_found:
      case ErrorReason::primitive_not_found: return !ns.empty() && cause.ns == ns;
      // This policy lets only the Pod that a claim names create, change or delete the claim.
      case ErrorReason::denied_by_policy: return cause.name == core::claims_policy;
      case ErrorReason::pod_not_found:
      case ErrorReason::claim_deleted: return true;  // the garbage collector deletes the claim of an unknown Pod
      default: return false;
    }
  };
  if (!env.has_unproven_pod() || std::ranges::none_of(causes, concerns_pod)) return {};
  return fmt::format(
      "the environment makes kondctl act as Pod {}{}. If that Pod is in another cluster, unset POD_NAME, POD_NAMESPACE "
      "and POD_UID",
      ns.empty() ? "" : ns + "/", env.pod_name);
}

Result<Identity> identify(const ProcessEnvironment& env, const std::optional<std::string>& holder,
                          const std::string& slot) {
  if (holder) {
    Identity identity;
    identity.holder = *holder;
    identity.key = "holder/" + *holder;  // no UID has a slash, so no Pod has this key
    identity.slot = slot;
    identity.is_stable = true;
    identity.host = host_id(env);
    return identity;
  }
  if (const auto token = kube::bound_token_claims(env.token); token && !token->pod_uid.empty())
    return pod_identity(token->pod_name, token->pod_uid, token->ns, slot, env.mounts);

  const bool names_pod = !env.pod_uid.empty() || !env.pod_name.empty();
  if (names_pod && !find_reason_to_ignore_pod(env)) {
    if (env.pod_uid.empty())
      return std::unexpected(incomplete_pod_variables(/*present=*/"POD_NAME", /*missing=*/"POD_UID"));
    if (env.pod_name.empty())
      return std::unexpected(incomplete_pod_variables(/*present=*/"POD_UID", /*missing=*/"POD_NAME"));
    return pod_identity(env.pod_name, env.pod_uid, env.pod_namespace, slot, env.mounts);
  }
  Identity identity;
  identity.holder = env.user + "@" + env.host;
  identity.key = "holder/" + identity.holder;
  // Many processes share user@host, so without --slot each process gets a claim of its own.
  identity.slot = slot.empty() ? "random/" + random_slot(env.random) : slot;
  identity.is_stable = !slot.empty();
  identity.host = host_id(env);
  return identity;
}

std::optional<std::string> find_holder_warning(const ProcessEnvironment& env, const std::string& ns,
                                               const std::string& name) {
  const auto identity = identify(env, /*holder=*/std::nullopt, /*slot=*/{});
  const bool runs_in_pod = identity && identity->pod;
  const std::string& pod_ns = runs_in_pod ? identity->pod_namespace : env.pod_namespace;
  if (pod_ns.empty() || pod_ns == ns || find_reason_to_ignore_pod(env)) return std::nullopt;
  return fmt::format(
      "with --holder, {0} means {1}/{0} in the kubeconfig's namespace, and not {2}/{0} in this Pod's (POD_NAMESPACE). "
      "These are two objects: choose one with --namespace",
      name, ns, pod_ns);
}

Result<std::string> namespace_of_claim(const Identity& holder, const std::string& ns, bool is_explicit) {
  const std::string& pod_ns = holder.pod_namespace;
  if (!holder.pod || pod_ns.empty() || pod_ns == ns) return ns;
  if (!is_explicit) return pod_ns;
  return std::unexpected(
      Error{Errc::bad_config, fmt::format("this Pod is in namespace {}, so its claim can't be in namespace {}: "
                                          "leave out -n (with --holder TEXT a claim is bound to no Pod)",
                                          pod_ns, ns)});
}

}  // namespace konductor::kondctl
