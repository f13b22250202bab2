#include "kondctl/commands/name_flags.hpp"

#include "core/model/claim_list.hpp"
#include "core/model/identity.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <string>

namespace konductor::kondctl {
namespace {

Result<void> resolve_name(const std::string& word, core::Action action, std::string& name) {
  using core::Action;
  if (name.empty()) return {};
  const bool makes_claim =
      action == Action::acquire || action == Action::run || action == Action::hold || action == Action::join;
  if (const auto why = core::why_unexpanded(name); makes_claim && !why.empty())
    return Error{Errc::bad_config, fmt::format("{} {}", word, why), 0};
  name = std::string(core::stored_text(name));
  if (name.empty()) return Error{Errc::bad_config, word + " is empty: check that its variable is set", 0};
  return {};
}

/// For a name that is also in Invocation::fields, as this member of the claim's spec.
Result<void> resolve_field(const std::string& member, std::string& name, Invocation& invocation) {
  const auto* flag = name.empty() ? nullptr : invocation.command->flag_for("spec." + member);
  if (flag == nullptr) return {};
  if (const auto ok = resolve_name("--" + flag->name, invocation.action, name); !ok) return ok;
  const auto value = parse_declared_flag(*flag, name);
  if (!value) return value.error();
  for (core::FixedValue& field : invocation.fields)
    if (field.path == flag->path) field.json = *value;
  return {};
}

}  // namespace

Result<void> resolve_typed_names(Invocation& invocation) {
  ClaimOptions& claim = invocation.claim;
  if (const auto ok = resolve_field(invocation.kind->identity_field, claim.identity, invocation); !ok) return ok;
  if (const auto ok = resolve_field(invocation.kind->participant_field, claim.participant, invocation); !ok) return ok;
  if (const auto ok = resolve_name("--slot", invocation.action, claim.slot); !ok) return ok;
  if (const auto ok = resolve_name("--to", invocation.action, claim.to); !ok) return ok;
  return claim.holder ? resolve_name("--holder", invocation.action, *claim.holder) : Result<void>{};
}

std::string warning_on_as(std::span<const std::string> args) {
  for (const std::string& value : given_to("--as", args)) {
    // Users of Kubernetes are called system:..., like mail addresses, PROVIDER:NAME, or after the administrator.
    if (value.find_first_of(":@") == std::string::npos && !value.ends_with("admin")) continue;
    return fmt::format(
        "--as {} names a slot, and kondctl does not act as that user. Write --slot for a slot. To test the rights of "
        "a user, use `kubectl auth can-i --as`",
        kube::quoted(value));
  }
  return {};
}

std::string kind_as_namespace(const Invocation& invocation) {
  if (invocation.kind == nullptr || core::kind_named({invocation.kind, 1}, invocation.name_ns) == nullptr) return {};
  return fmt::format(R"(in {0}/{1}, kondctl took "{0}" for a namespace. If you mean the kind, write only {1})",
                     invocation.name_ns, invocation.name);
}

}  // namespace konductor::kondctl
