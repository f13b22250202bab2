#include "kondctl/protocol/machine/advice.hpp"

#include "core/model/apply_manifests.hpp"
#include "kube/values/api_messages.hpp"

#include <fmt/format.h>

namespace konductor::kondctl {

std::string message_with_advice(const Error& error) {
  std::string text = error.detail.empty() ? std::string(to_string(error.code)) : error.detail;
  if (error.code == Errc::not_installed)
    text += fmt::format(": to install the CRDs of Konductor run {}", core::apply_manifests);
  if (kube::has_unknown_field(error))
    text += fmt::format(": the installed CRDs are older than the plugins of this kondctl; to update them run {}",
                        core::apply_manifests);
  return text;
}

std::string message_with_advice(const Error& error, const core::KindDeclaration& kind, const std::string& ns) {
  const std::string claims = to_string(kind.claim_resource());
  std::string text = message_with_advice(error);
  if (kube::exceeds_object_quota(error, claims)) {
    text += fmt::format(
        "; claims that have ended count against the quota for ten minutes: wait, delete some of them (`kubectl get {} "
        "-n {}` shows their phase), or have the quota raised",
        claims, ns);
  }
  return text;
}

std::string release_command(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                            const kube::NamespacedName& claim) {
  for (const core::CommandDeclaration& command : kind.commands) {
    if (command.action != core::Action::release) continue;
    const std::string name = primitive.ns == claim.ns ? primitive.name : kube::to_string(primitive);
    return fmt::format("kondctl {} {} {} -n {} --claim {}", kind.display_name(), command.verb, name, claim.ns,
                       claim.name);
  }
  return fmt::format("kubectl delete {} -n {} {}", to_string(kind.claim_resource()), claim.ns, claim.name);
}

std::string over_limit_advice(const core::KindDeclaration& kind) {
  return fmt::format("ask for less, or have the {} raised first", kind.facts.limit_word);
}

}  // namespace konductor::kondctl
