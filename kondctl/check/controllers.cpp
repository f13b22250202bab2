#include "kondctl/check/controllers.hpp"

#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/tables/version_table.hpp"
#include "kube/client/election_record.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace konductor::kondctl {
namespace {

struct Controller {
  const char* name;
  const char* check;
  const char* without;  // what follows if it does not work
};

constexpr std::array<Controller, 3> controllers{{{core::lock_name, "operator", "nothing is granted"},
                                                 {core::jobs_lock_name, "jobs", "no suspended Job starts"},
                                                 {core::pods_lock_name, "pods", "no scheduling gate opens"}}};

/// An empty `ns` means any.
const nlohmann::json* deployment_of(const JsonResponse& deployments, const std::string& ns,
                                    const std::string& controller) {
  for (const nlohmann::json& one : items_of(deployments)) {
    if (kube::text_at(one, R"(metadata.labels.app\.kubernetes\.io/name)") == controller &&
        (ns.empty() || kube::text_at(one, "metadata.namespace") == ns))
      return &one;
  }
  return nullptr;
}

std::string look_at_pods(const Evidence& seen, const Controller& controller) {
  return fmt::format(
      "see `kubectl describe deployment,pods -n {0} -l app.kubernetes.io/name={1}` and `kubectl logs -n {0} -l "
      "app.kubernetes.io/name={1}`",
      seen.operator_ns, controller.name);
}

CheckLine judge_leader(const Evidence& seen, const Controller& controller) {
  const nlohmann::json& lease = **seen.elections.at(controller.name);
  const std::string version = kube::leader_version(lease);
  const std::string leads = fmt::format("{} leads, version {}", kube::text_at(lease, "spec.holderIdentity"),
                                        version.empty() ? "unknown" : version);
  if (!exceeds_version_skew(version, seen.own_version)) return {controller.check, CheckStatus::ok, leads};
  return {controller.check, CheckStatus::warning,
          fmt::format("{}; kondctl {} is more than one minor version away", leads, seen.own_version),
          "upgrade the older one"};
}

/// The Lease is vacant or absent. A Lease stays after an uninstall, and a controller can run outside of the cluster.
CheckLine judge_vacancy(const Evidence& seen, const Controller& controller, const std::string& why) {
  const bool has_led = seen.elections.at(controller.name).has_value();
  const bool is_operator = std::string_view(controller.name) == core::lock_name;
  if (is_operator && seen.tried && seen.tried->is_answered())
    return {controller.check, CheckStatus::not_checked, "an operator has answered --try, but " + why};
  CheckLine line{controller.check, CheckStatus::failed,
                 fmt::format("no replica leads, so {}: {}", controller.without, why), look_at_pods(seen, controller)};
  if (is_in_use(seen, controller.name)) return line;
  if (is_operator) {
    if (!has_led)
      line.fix =
          "install the operator as docs/install.md says, or look at its Pods. If it runs without --leader-elect, test "
          "it with --try KIND/NAME";
    return line;
  }
  // Its policy has its name, and is installed also if the controller runs elsewhere.
  if (installation_in(seen).enforces(controller.name)) {
    line.status = has_led ? CheckStatus::failed : CheckStatus::warning;
    return line;
  }
  if (seen.deployments)
    return {controller.check, CheckStatus::off, fmt::format("`konductor {}` is not installed", controller.check)};
  if (!has_led)
    return {
        controller.check, CheckStatus::not_checked,
        fmt::format("no `konductor {}` has led in namespace {}; it is optional", controller.check, seen.operator_ns)};
  return {controller.check, CheckStatus::warning, line.message, "unless it was uninstalled, " + line.fix};
}

CheckLine judge_election(const Evidence& seen, const Controller& controller) {
  const JsonResponse& lease = seen.elections.at(controller.name);
  const Leadership leadership = leadership_in(seen, controller.name);
  if (leadership.state == Leadership::State::leads) return judge_leader(seen, controller);
  if (lease && parse_election(**lease).is_restored)
    return {controller.check, CheckStatus::failed, leadership.why,
            "follow the steps of that page; a restart does not help"};
  if (lease || is_not_found(lease)) return judge_vacancy(seen, controller, leadership.why);
  CheckLine line = line_for_error(controller.check, lease.error());
  line.message = leadership.why;
  if (std::string_view(controller.name) == core::lock_name && !seen.tried) line.message += "; --try KIND/NAME tests it";
  return line;
}

/// A replica can hold its Lease and do nothing, for example if it may not list its objects. It is then not ready.
CheckLine judge_controller(const Evidence& seen, const Controller& controller) {
  CheckLine line = judge_election(seen, controller);
  const nlohmann::json* deployment = deployment_of(seen.deployments, seen.operator_ns, controller.name);
  if (line.status == CheckStatus::ok && !seen.deployments) line.message += "; its readiness is not checked";
  if (line.status == CheckStatus::failed || deployment == nullptr) return line;
  const auto wanted = kube::integer_at(*deployment, "spec.replicas").value_or(1);
  const auto ready = kube::integer_at(*deployment, "status.readyReplicas").value_or(0);
  if (ready >= wanted) return line;
  return {controller.check, ready == 0 ? CheckStatus::failed : CheckStatus::warning,
          fmt::format("{} of {} replicas are ready; {}", ready, wanted, line.message), look_at_pods(seen, controller)};
}

}  // namespace

kube::Request list_controllers(const std::string& ns) {
  kube::ListOptions options;
  options.label_selector = fmt::format("app.kubernetes.io/name in ({})", fmt::join(controller_names, ","));
  options.limit = 0;
  return kube::list({"apps", "v1", "deployments"}, ns, options);
}

std::string namespace_of_operator(const JsonResponse& deployments, const std::string& usual) {
  const nlohmann::json* any = deployment_of(deployments, "", core::lock_name);
  if (any == nullptr || deployment_of(deployments, usual, core::lock_name) != nullptr) return usual;
  return kube::text_at(*any, "metadata.namespace");
}

bool is_in_use(const Evidence& seen, const std::string& controller) {
  return deployment_of(seen.deployments, seen.operator_ns, controller) != nullptr ||
         !lease_of_leader(seen, controller).empty();
}

CheckLines check_controllers(const Evidence& seen) {
  CheckLines lines;
  if (seen.is_operator_ns_unusual)
    lines.push_back(
        {"operator", CheckStatus::warning,
         fmt::format("it is in namespace {}, where `why`, `history` and `version` do not look", seen.operator_ns),
         fmt::format("export {}={}", operator_ns_variable, seen.operator_ns)});
  for (const Controller& controller : controllers) lines.push_back(judge_controller(seen, controller));
  return lines;
}

}  // namespace konductor::kondctl
