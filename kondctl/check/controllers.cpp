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
  const char* name;         // of its Lease, and its label app.kubernetes.io/name
  const char* check;        // the name of its line in the report
  const char* consequence;  // what happens if it does not work
};

constexpr std::array<Controller, 3> controllers{{{core::lock_name, "operator", "nothing is granted"},
                                                 {core::jobs_lock_name, "jobs", "no suspended Job starts"},
                                                 {core::pods_lock_name, "pods", "no scheduling gate opens"}}};

/// An empty `ns` means any namespace.
const nlohmann::json* deployment_of(const JsonResponse& deployments, const std::string& ns,
                                    const std::string& controller) {
  for (const nlohmann::json& deployment : items_of(deployments))
    if (kube::text_at(deployment, R"(metadata.labels.app\.kubernetes\.io/name)") == controller &&
        (ns.empty() || kube::text_at(deployment, "metadata.namespace") == ns))
      return &deployment;
  return nullptr;
}

std::string inspect_pods_advice(const Evidence& evidence, const Controller& controller) {
  return fmt::format(
      "see `kubectl describe deployment,pods -n {0} -l app.kubernetes.io/name={1}` and `kubectl logs -n {0} -l "
      "app.kubernetes.io/name={1}`",
      evidence.operator_ns, controller.name);
}

CheckLine check_leader(const Evidence& evidence, const Controller& controller) {
  const nlohmann::json& lease = **evidence.elections.at(controller.name);
  const std::string version = kube::leader_version(lease);
  const std::string leads = fmt::format("{} leads, version {}", kube::text_at(lease, "spec.holderIdentity"),
                                        version.empty() ? "unknown" : version);
  if (!exceeds_version_skew(version, evidence.own_version)) return {controller.check, CheckStatus::ok, leads};
  return {controller.check, CheckStatus::warning,
          fmt::format("{}; kondctl {} is more than one minor version away", leads, evidence.own_version),
          "upgrade the older one"};
}

/// A controller without a leader is a failure only if the controller should run. The operator must always run, and the
/// optional controllers must run if they are installed. A Lease does not prove that a controller is installed, because
/// the Lease remains after an uninstall.
CheckLine check_vacancy(const Evidence& evidence, const Controller& controller, const std::string& why) {
  const bool has_led = evidence.elections.at(controller.name).has_value();  // its Lease exists
  const bool is_operator = std::string_view(controller.name) == core::lock_name;
  // An operator without --leader-elect has no Lease. It works if it has answered the claim that `check --try` made.
  if (is_operator && evidence.tried && evidence.tried->is_answered())
    return {controller.check, CheckStatus::not_checked, "an operator has answered --try, but " + why};
  CheckLine line{controller.check, CheckStatus::failed,
                 fmt::format("no replica leads, so {}: {}", controller.consequence, why),
                 inspect_pods_advice(evidence, controller)};
  if (is_in_use(evidence, controller.name)) return line;  // it has a Deployment
  if (is_operator) {
    if (!has_led)
      line.fix =
          "install the operator as docs/install.md says, or look at its Pods. If it runs without --leader-elect, test "
          "it with --try KIND/NAME";
    return line;
  }
  // The admission policy of the same name shows that the controller is installed, even outside of the cluster.
  if (installation_in(evidence).enforces(controller.name)) {
    line.status = has_led ? CheckStatus::failed : CheckStatus::warning;
    return line;
  }
  if (evidence.deployments)  // kondctl could list the Deployments, and this controller has none
    return {controller.check, CheckStatus::off, fmt::format("`konductor {}` is not installed", controller.check)};
  if (!has_led)
    return {controller.check, CheckStatus::not_checked,
            fmt::format("no `konductor {}` has led in namespace {}; it is optional", controller.check,
                        evidence.operator_ns)};
  // The controller has led before, and kondctl cannot list the Deployments to see whether it is still installed.
  return {controller.check, CheckStatus::warning, line.message, "unless it was uninstalled, " + line.fix};
}

CheckLine check_election(const Evidence& evidence, const Controller& controller) {
  const JsonResponse& lease = evidence.elections.at(controller.name);
  const Leadership leadership = leadership_in(evidence, controller.name);
  if (leadership.state == Leadership::State::leads) return check_leader(evidence, controller);
  // After a restore of etcd the controller waits for an administrator. `leadership.why` names the page with the steps.
  if (lease && parse_election(**lease).is_restored)
    return {controller.check, CheckStatus::failed, leadership.why,
            "follow the steps of that page; a restart does not help"};
  if (lease || is_not_found(lease)) return check_vacancy(evidence, controller, leadership.why);
  CheckLine line = line_for_error(controller.check, lease.error());
  line.message = leadership.why;
  if (std::string_view(controller.name) == core::lock_name && !evidence.tried)
    line.message += "; --try KIND/NAME tests it";
  return line;
}

/// A replica can hold its Lease and do nothing, for example if it may not list its objects. It is then not ready.
CheckLine check_controller(const Evidence& evidence, const Controller& controller) {
  CheckLine line = check_election(evidence, controller);
  const nlohmann::json* deployment = deployment_of(evidence.deployments, evidence.operator_ns, controller.name);
  if (line.status == CheckStatus::ok && !evidence.deployments) line.message += "; its readiness is not checked";
  if (line.status == CheckStatus::failed || deployment == nullptr) return line;
  const auto wanted = kube::integer_at(*deployment, "spec.replicas").value_or(1);
  const auto ready = kube::integer_at(*deployment, "status.readyReplicas").value_or(0);
  if (ready >= wanted) return line;
  return {controller.check, ready == 0 ? CheckStatus::failed : CheckStatus::warning,
          fmt::format("{} of {} replicas are ready; {}", ready, wanted, line.message),
          inspect_pods_advice(evidence, controller)};
}

}  // namespace

kube::Request list_controllers(const std::string& ns) {
  kube::ListOptions options;
  options.label_selector = fmt::format("app.kubernetes.io/name in ({})", fmt::join(controller_names, ","));
  options.limit = 0;  // all in one response
  return kube::list({"apps", "v1", "deployments"}, ns, options);
}

std::string namespace_of_operator(const JsonResponse& deployments, const std::string& usual) {
  const nlohmann::json* any = deployment_of(deployments, "", core::lock_name);
  if (any == nullptr || deployment_of(deployments, usual, core::lock_name) != nullptr) return usual;
  return kube::text_at(*any, "metadata.namespace");
}

bool is_in_use(const Evidence& evidence, const std::string& controller) {
  return deployment_of(evidence.deployments, evidence.operator_ns, controller) != nullptr ||
         !lease_of_leader(evidence, controller).empty();
}

CheckLines check_controllers(const Evidence& evidence) {
  CheckLines lines;
  if (evidence.is_operator_ns_unusual)
    lines.push_back(
        {"operator", CheckStatus::warning,
         fmt::format("it is in namespace {}, where `why`, `history` and `version` do not look", evidence.operator_ns),
         fmt::format("export {}={}", operator_ns_variable, evidence.operator_ns)});
  for (const Controller& controller : controllers) lines.push_back(check_controller(evidence, controller));
  return lines;
}

CheckLine check_pods_controller(const Evidence& evidence) {
  const Controller& pods = controllers.back();
  return check_controller(evidence, pods);
}

}  // namespace konductor::kondctl
