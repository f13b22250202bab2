#include "kondctl/commands/name_flags.hpp"

#include "core/model/claim_list.hpp"
#include "core/model/identity.hpp"
#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

/// An empty name means that the flag was not given.
Result<void> resolve_name(const std::string& flag_name, core::Action action, std::string& name) {
  using core::Action;
  if (name.empty()) return {};
  const bool makes_claim =
      action == Action::acquire || action == Action::run || action == Action::hold || action == Action::join;
  if (const auto problem = core::find_expansion_problem(name); problem && makes_claim)
    return std::unexpected(Error{Errc::bad_config, fmt::format("{} {}", flag_name, *problem)});
  name = std::string(core::stored_text(name));
  if (name.empty())
    return std::unexpected(Error{Errc::bad_config, flag_name + " is empty: check that its variable is set"});
  return {};
}

/// Like resolve_name(), and also updates the copy of the name in ActionOptions::fields.
Result<void> resolve_field(const std::string& spec_field, std::string& name, ActionOptions& options) {
  const auto* flag = name.empty() ? nullptr : options.command->flag_for("spec." + spec_field);
  if (flag == nullptr) return {};
  if (const auto ok = resolve_name("--" + flag->name, options.action, name); !ok) return ok;
  const auto value = parse_declared_flag(*flag, name);
  if (!value) return std::unexpected(value.error());
  for (core::FixedValue& field : options.fields)
    if (field.path == flag->path) field.json = *value;
  return {};
}

}  // namespace

Result<void> normalize_names(ActionOptions& options) {
  ClaimOptions& claim = options.claim;
  if (const auto ok = resolve_field(options.kind->identity_field, claim.identity, options); !ok) return ok;
  if (const auto ok = resolve_field(options.kind->participant_field, claim.participant, options); !ok) return ok;
  if (const auto ok = resolve_name("--slot", options.action, claim.slot); !ok) return ok;
  if (claim.to)
    if (const auto ok = resolve_name("--to", options.action, *claim.to); !ok) return ok;
  return claim.holder ? resolve_name("--holder", options.action, *claim.holder) : Result<void>{};
}

std::optional<std::string> find_as_flag_warning(std::span<const std::string> args) {
  for (const std::string& value : given_to("--as", args)) {
    // Kubernetes user names look like system:NAME, PROVIDER:NAME, a mail address, or end in "admin".
    if (value.find_first_of(":@") == std::string::npos && !value.ends_with("admin")) continue;
    return fmt::format(
        "--as {} names a slot, and kondctl does not act as that user. Write --slot for a slot. To test the permissions "
        "of a user, use `kubectl auth can-i --as`",
        kube::quoted(value));
  }
  return std::nullopt;
}

std::string kind_as_namespace(const ActionOptions& options) {
  if (options.kind == nullptr || !options.name_ns) return {};
  if (core::kind_named({options.kind, 1}, *options.name_ns) == nullptr) return {};
  return fmt::format(R"(in {0}/{1}, kondctl took "{0}" for a namespace. If you mean the kind, write only {1})",
                     *options.name_ns, options.name);
}

}  // namespace konductor::kondctl
