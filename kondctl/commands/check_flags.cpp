#include "kondctl/commands/check_flags.hpp"

#include "kondctl/commands/flag_value.hpp"
#include "kondctl/commands/object_name.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr auto trial_ttl = std::chrono::seconds{30};  // how long the claim of a killed `check` blocks others

/// Parses NAME, NAMESPACE/NAME, and the forms of kubectl: NAMESPACE:NAME and system:serviceaccount:NAMESPACE:NAME.
Result<kube::NamespacedName> parse_account(std::string_view argument) {
  std::string text(kube::trimmed(argument));
  if (text.starts_with(service_account_prefix)) text.erase(0, service_account_prefix.size());
  std::ranges::replace(text, ':', '/');
  auto account = parse_claim_name(text);  // service accounts and claims both have DNS subdomain names
  if (account) return account;
  return std::unexpected(
      Error{Errc::bad_config,
            fmt::format("--service-account {}: write NAME or NAMESPACE/NAME, in lower case", kube::quoted(argument))});
}

}  // namespace

const core::CommandDeclaration* command_to_try(const core::KindDeclaration& kind) {
  if (kind.mode != core::Mode::granted || kind.consumes() || kind.records_outcomes()) return nullptr;
  for (const auto action : {core::Action::run, core::Action::acquire, core::Action::hold})
    if (const auto* command = command_for(kind, action)) return command;
  return nullptr;
}

Result<void> take_check_flags(const RawCommandLine& raw, std::span<const core::KindDeclaration> kinds,
                              GlobalOptions& global, CheckOptions& options) {
  if (global.output == Format::name)
    return std::unexpected(Error{Errc::bad_config, "check has no -o name: use -o json"});
  if (raw.has("service-account")) {
    auto account = parse_account(raw.text("service-account"));
    if (!account) return std::unexpected(account.error());
    options.account = std::move(*account);
    if (global.ns.empty()) global.ns = options.account.ns;
  }
  if (!raw.has("try")) return {};
  const auto claims = claims_in_flag(raw.text("try"), kinds);
  if (claims.size() > 1)
    return std::unexpected(Error{Errc::bad_config, "--try takes one primitive. For another one, run check again"});
  auto trial =
      options_for(claims.front(), kinds, {command_to_try, "whose grants use nothing up and do not count as a run"});
  if (!trial)
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("--try {}: {}", kube::quoted(raw.text("try")), trial.error().detail)});

  trial->action = core::Action::run;  // the claim of `run` ends with its TTL, also in a Pod
  trial->claim.ttl = trial_ttl;
  trial->claim.wait = false;
  trial->claim.priority = priority_range.minimum;  // so that the trial overtakes no waiting claim
  options.trial = std::move(*trial);
  return {};
}

}  // namespace konductor::kondctl
