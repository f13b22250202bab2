#include "kondctl/check/all_checks.hpp"

#include "kondctl/check/controllers.hpp"
#include "kondctl/check/installed.hpp"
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

}  // namespace

CheckLine check_server(const Evidence& seen) {
  constexpr const char* check = "kubernetes";
  // Most clusters tell their version to anybody.
  const auto refusal = seen.caller ? std::nullopt : kube::missing_permission(seen.caller.error().cause);
  if (refusal && is_anonymous(*refusal))
    return {check, CheckStatus::failed, fmt::format("{} got no credentials that it accepts", seen.server),
            "log in, or get a token"};
  if (!seen.version && seen.caller)
    return {check, CheckStatus::not_checked, seen.version.error().detail};  // a proxy hides the path
  if (!seen.version) return {check, CheckStatus::failed, seen.version.error().detail, fix_for_connection};
  const std::string& release = kube::text_at(**seen.version, "gitVersion");
  const std::string runs = fmt::format("{} at {}", release, seen.server);
  const auto minor = parse_major_minor(release);
  if (!minor) return {check, CheckStatus::not_checked, "kondctl cannot read the version " + runs};
  if (minor >= parse_major_minor(oldest_kubernetes)) return {check, CheckStatus::ok, runs};
  return {check, CheckStatus::failed, runs + " is too old",
          fmt::format("upgrade the cluster to Kubernetes {} or later", oldest_kubernetes)};
}

CheckLines evaluate_checks(const Evidence& seen) {
  CheckLines lines = {check_server(seen)};
  if (seen.kinds.empty())
    lines.push_back(
        {"plugins", CheckStatus::failed, "this kondctl has loaded no plugin", "`kondctl plugin list` says why"});
  const bool can_ask = !has_failure(lines);
  if (can_ask) lines.push_back(check_crds(seen));
  if (!can_ask || served_kinds(seen).empty()) {
    lines.push_back({"others", CheckStatus::not_checked, "fix the failure above first"});
    return lines;
  }
  for (const auto check :
       {check_schemas, check_roles, check_policies, check_guards, check_controllers, check_plugins, check_objects})
    for (CheckLine& line : check(seen)) lines.push_back(std::move(line));
  lines.push_back(check_permissions(seen));
  if (seen.tried) lines.push_back(check_try(*seen.tried));
  return lines;
}

}  // namespace konductor::kondctl
