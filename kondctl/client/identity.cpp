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

// Returns the name of the container that this process runs in, or an empty text. The kubelet mounts a file of its
// directory pods/UID/containers/NAME into each container, for the termination message. A process that sees such files
// of several containers cannot tell which one is its own.
std::string container_of(const std::string& mounts, const std::string& pod_uid) {
  const std::string before = "/" + pod_uid + "/containers/";
  std::string found;
  std::istringstream lines(mounts);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string root;  // the fourth word: the mounted path in its own file system
    for (int word = 0; word < 4; ++word) words >> root;
    const std::size_t at = root.find(before);
    if (!words || at == std::string::npos) continue;
    const std::string rest = root.substr(at + before.size());
    const std::string name = rest.substr(0, rest.find('/'));
    if (!kube::why_not_dns_label(name).empty() || (!found.empty() && name != found)) return {};
    found = name;
  }
  return found;
}

// Processes with the same result see each other's ClaimLock. If that cannot be known, each process is a host.
std::string host_of(const ProcessEnvironment& found) {
  if (found.boot_id.empty() || found.network == 0) return found.host + "/" + random_slot(found.random);
  return found.host + "/" + found.boot_id + "/" + std::to_string(found.network);
}

Identity of_pod(std::string name, std::string uid, std::string ns, const std::string& slot, const std::string& mounts) {
  Identity identity;
  if (slot.empty()) identity.container = container_of(mounts, uid);
  identity.holder = name;
  identity.key = uid;
  identity.pod = PodReference{std::move(name), std::move(uid)};
  identity.pod_namespace = std::move(ns);
  identity.slot = slot;
  identity.lasting = true;
  return identity;
}

}  // namespace

std::string why_not_this_pod(const ProcessEnvironment& surroundings) {
  const ProcessEnvironment& found = surroundings;
  const bool named = !found.pod_name.empty() || !found.pod_uid.empty() || !found.pod_namespace.empty();
  if (!named || !found.token.empty() || found.own_ca.empty()) return {};
  if (kube::share_a_block(found.own_ca, found.cluster_ca)) return {};
  return "POD_NAME, POD_NAMESPACE and POD_UID are ignored, because the kubeconfig is for another cluster than this "
         "Pod's: its certificate-authority is not the service account's ca.crt";
}

std::string advice_on_pod_variables(const ProcessEnvironment& surroundings, std::span<const ErrorCause> causes) {
  const ProcessEnvironment& found = surroundings;
  const std::string& ns = found.pod_namespace;
  const auto concerns_pod = [&ns](const ErrorCause& cause) {
    switch (cause.reason) {
      case ErrorReason::missing_permission:
      case ErrorReason::namespace_not_found:
      case ErrorReason::primitive_not_found: return !ns.empty() && cause.ns == ns;
      case ErrorReason::denied_by_policy: return cause.name == core::claims_policy;
      case ErrorReason::pod_not_found:
      case ErrorReason::claim_deleted: return true;  // the garbage collector deletes the claim of an unknown Pod
      default: return false;
    }
  };
  if (!found.has_unproven_pod() || std::ranges::none_of(causes, concerns_pod)) return {};
  return fmt::format(
      "the environment makes kondctl act as Pod {}{}. If that Pod is in another cluster, unset POD_NAME, POD_NAMESPACE "
      "and POD_UID",
      ns.empty() ? "" : ns + "/", found.pod_name);
}

Result<Identity> identify(const ProcessEnvironment& surroundings, const std::optional<std::string>& holder,
                          const std::string& slot) {
  if (holder) {
    Identity identity;
    identity.holder = *holder;
    identity.key = "holder/" + *holder;  // no UID has a slash, so no Pod has this key
    identity.slot = slot;
    identity.lasting = true;
    identity.host = host_of(surroundings);
    return identity;
  }
  if (const auto token = kube::bound_token_claims(surroundings.token); token && !token->pod_uid.empty()) {
    return of_pod(token->pod_name, token->pod_uid, token->ns, slot, surroundings.mounts);
  }
  const ProcessEnvironment& env = surroundings;
  if ((!env.pod_uid.empty() || !env.pod_name.empty()) && why_not_this_pod(env).empty()) {
    if (env.pod_uid.empty() || env.pod_name.empty()) {
      return Error{Errc::bad_config,
                   std::string("the environment has ") + (env.pod_uid.empty() ? "POD_NAME" : "POD_UID") + " but no " +
                       (env.pod_uid.empty() ? "POD_UID" : "POD_NAME") +
                       ": give both (with POD_NAMESPACE, from the Downward API), or name the holder with --holder",
                   0};
    }
    return of_pod(env.pod_name, env.pod_uid, env.pod_namespace, slot, env.mounts);
  }
  Identity identity;
  identity.holder = env.user + "@" + env.host;
  identity.key = "holder/" + identity.holder;
  identity.slot = slot.empty() ? "random/" + random_slot(env.random) : slot;
  identity.lasting = !slot.empty();
  identity.host = host_of(env);
  return identity;
}

std::string warning_on_holder(const ProcessEnvironment& surroundings, const std::string& ns, const std::string& name) {
  const auto pod = identify(surroundings, std::nullopt, {});
  const std::string& own = pod && pod->pod ? pod->pod_namespace : surroundings.pod_namespace;
  if (own.empty() || own == ns || !why_not_this_pod(surroundings).empty()) return {};
  return fmt::format(
      "with --holder, {0} means {1}/{0} in the kubeconfig's namespace, and not {2}/{0} in this Pod's (POD_NAMESPACE). "
      "These are two objects: choose one with --namespace",
      name, ns, own);
}

Result<std::string> namespace_of_claim(const Identity& holder, const std::string& ns, bool is_meant) {
  const std::string& own = holder.pod_namespace;
  if (!holder.pod || own.empty() || own == ns) return ns;
  if (!is_meant) return own;
  return Error{Errc::bad_config,
               "this Pod is in namespace " + own + ", so its claim can't be in namespace " + ns +
                   ": leave out -n (with --holder TEXT a claim is bound to no Pod)",
               0};
}

}  // namespace konductor::kondctl
