#include "kondctl/check/all_checks.hpp"

#include "kondctl/check/controllers.hpp"
#include "kondctl/check/objects.hpp"
#include "kondctl/check/permissions.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"
#include "kondctl/tables/version_table.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* oldest_kubernetes = "1.31";  // the CRDs use selectable fields

std::string fix_for_try(const TriedClaim& tried) {
  switch (tried.outcome.code) {
    case ExitCode::no_such_object: return "name an object that `kondctl status` lists";
    case ExitCode::refused:
      return fmt::format("if the claim needs a flag, write --try {},FLAG=VALUE. Otherwise see the permissions above",
                         tried.object);
    default: return fmt::format("run `kondctl why {}`, and read the operator's log", tried.object);
  }
}

/// A grant and the response that the primitive is not free both show that the operator works.
CheckLine check_try(const TriedClaim& tried) {
  const auto ms = [](kube::Duration time) { return std::chrono::ceil<std::chrono::milliseconds>(time).count(); };
  if (tried.outcome.leaves_claim || !tried.release_error.empty())
    return {"try", CheckStatus::failed, tried.outcome.message + tried.release_error,
            "see the permissions above, and release the claim"};
  if (!tried.is_answered()) return {"try", CheckStatus::failed, tried.outcome.message, fix_for_try(tried)};
  if (!tried.outcome.grant)
    return {"try", CheckStatus::not_checked,
            fmt::format("{} is not free now; the operator said so in {} ms", tried.object, ms(tried.time_to_decision))};
  return {"try", CheckStatus::ok,
          fmt::format("{} was granted in {} ms, and released in {} ms", tried.object, ms(tried.time_to_decision),
                      ms(tried.time_to_release))};
}

CheckLine line_for_no_plugin(const std::vector<std::string>& refused) {
  if (refused.empty())
    return {"plugins", CheckStatus::failed, "this kondctl has found no plugin",
            "install the plugins, or name their directory with --plugin-dir"};
  const std::string others = refused.size() > 1 ? fmt::format(" (and {} more)", refused.size() - 1) : std::string{};
  return {"plugins", CheckStatus::failed,
          fmt::format("this kondctl has loaded no plugin, because it has refused {}{}", refused.front(), others),
          "correct that, or replace the files. `kondctl plugin list` shows all of them"};
}

}  // namespace

CheckLine check_server(const Evidence& evidence) {
  constexpr const char* check = "kubernetes";
  // Most clusters serve /version without credentials, so only the SelfSubjectReview shows a missing login.
  const auto missing = evidence.caller ? std::nullopt : kube::missing_permission(evidence.caller.error().cause);
  if (missing && is_anonymous(*missing))
    return {check, CheckStatus::failed, fmt::format("{} got no credentials that it accepts", evidence.server),
            "log in, or get a token"};
  // If only the request for /version has failed, the API server is reachable, and a proxy hides that path.
  if (!evidence.version && evidence.caller) return {check, CheckStatus::not_checked, evidence.version.error().detail};
  if (!evidence.version) return {check, CheckStatus::failed, evidence.version.error().detail, fix_for_connection};
  const std::string& release = kube::text_at(**evidence.version, "gitVersion");
  const std::string runs = fmt::format("{} at {}", release, evidence.server);
  const auto major_minor = parse_major_minor(release);
  if (!major_minor) return {check, CheckStatus::not_checked, "kondctl cannot read the version " + runs};
  if (major_minor >= parse_major_minor(oldest_kubernetes)) return {check, CheckStatus::ok, runs};
  return {check, CheckStatus::failed, runs + " is too old",
          fmt::format("upgrade the cluster to Kubernetes {} or later", oldest_kubernetes)};
}

CheckLines evaluate_checks(const Evidence& evidence) {
  CheckLines lines = {check_server(evidence)};
  if (evidence.kinds.empty()) lines.push_back(line_for_no_plugin(evidence.refused_plugins));
  const bool can_continue = !has_failure(lines);
  if (can_continue) lines.push_back(check_crds(evidence));
  // If the cluster serves no kind of this kondctl, check_crds() has failed.
  if (!can_continue || served_kinds(evidence).empty()) {
    lines.push_back({"others", CheckStatus::not_checked, "fix the failure above first"});
    return lines;
  }
  for (const auto check : {check_schemas, check_roles, check_policies, check_guards, check_controllers, check_rules,
                           check_plugins, check_objects, check_holders})
    for (CheckLine& line : check(evidence)) lines.push_back(std::move(line));
  lines.push_back(check_permissions(evidence));
  if (evidence.tried) lines.push_back(check_try(*evidence.tried));
  return lines;
}

}  // namespace konductor::kondctl
