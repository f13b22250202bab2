#include "kondctl/verbs/check.hpp"

#include "core/model/plugin_origin.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/controllers.hpp"
#include "kondctl/check/objects.hpp"
#include "kondctl/check/permissions.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/client/election_record.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/api_catalogue.hpp"

#include <nlohmann/json.hpp>

#include <random>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Sends requests until the API server has been away for the whole time of one. Later ones fail at once.
class EvidenceReader {
 public:
  explicit EvidenceReader(Session& session) : session_(session) {}

  JsonResponse operator()(const kube::Request& request, const std::string& what) {
    if (outage_) return *outage_;
    auto answer = session_.ask(request, what, kube::mono_now() + Session::for_objects);
    if (answer) return std::make_shared<const nlohmann::json>(std::move(*answer));
    return fail(answer.error());
  }

  /// Reads all pages.
  JsonResponse list(const kube::Resource& resource, const std::string& ns, const std::string& field_selector) {
    if (outage_) return *outage_;
    auto items = session_.list(resource, ns, field_selector, kube::mono_now() + Session::for_objects);
    if (!items) return fail(items.error());
    return std::make_shared<const nlohmann::json>(nlohmann::json::object({{"items", std::move(*items)}}));
  }

 private:
  Error fail(const Error& error) {
    if (is_retryable(error.code)) outage_ = error;
    return error;
  }

  Session& session_;
  std::optional<Error> outage_;
};

void read_installed(EvidenceReader& read, Evidence& seen) {
  kube::Request whole_crds = core::list_our_crds();
  whole_crds.accept = "application/json";
  seen.crds = read(whole_crds, "list the CRDs");
  seen.policies = read(jobs::list_our_policies(), "list admission policies");
  seen.bindings = read(jobs::list_our_bindings(), "list the bindings of admission policies");
  for (const std::string name : jobs::checked_roles)
    seen.roles.emplace(name, read(jobs::get_cluster_role(name), "get the ClusterRole " + name));
}

void read_controllers(EvidenceReader& read, const Session& session, Evidence& seen) {
  const std::string usual = operator_namespace();
  // Helm installs into any namespace. So search all, unless the user has named one.
  if (usual == core::lock_namespace) seen.deployments = read(list_controllers(""), "list Deployments");
  if (!seen.deployments) seen.deployments = read(list_controllers(usual), "list Deployments");
  seen.operator_ns = namespace_of_operator(seen.deployments, usual);
  seen.is_operator_ns_unusual = seen.operator_ns != usual;
  seen.now = session.client->server_now();
  for (const std::string name : controller_names)
    seen.elections.emplace(
        name, read(kube::get(kube::lease_resource(), {seen.operator_ns, name}), "get the election of " + name));
}

void read_permissions(EvidenceReader& read, const Session& session, const CheckOptions& options, Evidence& seen) {
  seen.ns = session.ns();
  seen.account = options.account;
  if (seen.account.ns.empty()) seen.account.ns = seen.ns;
  seen.subject = seen.account.name.empty()
                     ? read(kube::get({"", "v1", "namespaces"}, {"", seen.ns}), "get the namespace")
                     : read(kube::get({"", "v1", "serviceaccounts"}, seen.account), "get the service account");
  for (const jobs::Permission& right : needed_permissions(seen, options)) {
    const JsonResponse review = read(access_review(seen, right), "review a permission");
    seen.reviews.emplace(right, review);
    if (!review) break;
  }
}

/// Looks into all namespaces, unless the user has named one or may not.
void read_objects(EvidenceReader& read, const Session& session, Evidence& seen) {
  seen.objects_ns = session.global.ns;
  for (const core::KindDeclaration& kind : served_kinds(seen)) {
    const auto list = [&](const kube::Resource& resource, const std::string& field_selector) {
      JsonResponse objects = read.list(resource, seen.objects_ns, field_selector);
      if (objects || objects.error().code != Errc::forbidden || !seen.objects_ns.empty()) return objects;
      seen.objects_ns = session.ns();
      return read.list(resource, seen.objects_ns, field_selector);
    };
    seen.objects.push_back({kind, list(kind.primitive_resource(), {}), std::make_shared<const nlohmann::json>()});
    if (kind.mode == core::Mode::granted)
      seen.objects.back().unanswered = list(kind.claim_resource(), unanswered_claims);
  }
}

/// Releases its claim at the grant.
class TrialCall : public ClaimCall {
 public:
  using ClaimCall::ClaimCall;
  // After SIGTERM the claim of a Pod would stay in the queue.
  void on_signal(int /*number*/) override {
    if (!was_granted()) ClaimCall::on_signal(SIGINT);
  }

 private:
  void on_notice(const HoldNotice& /*notice*/) override { release({}); }
};

/// This closes the connections of the session.
TriedClaim try_claim(const Session& checking, ActionOptions asked) {
  asked.claim.slot = random_slot(std::random_device{}());  // never adopts, and then releases, a claim of this Pod
  Console silent([](const Note&) {}, checking.global);
  const kube::MonoTime began = kube::mono_now();
  const auto session = checking.sibling(checking.global, asked, silent, began);
  TriedClaim tried{asked.kind->display_name() + "/" + kube::to_string(session->primitive())};
  auto plan = plan_claims(*session);
  if (!plan) {
    tried.outcome.message = plan.error().detail;
    return tried;
  }
  ClaimRequest& request = plan->needs.front().request;
  request.holder = "kondctl-check";
  request.keeps_denied_claim = false;
  // The earliest time, so that the trial does not count as the newest work.
  if (request.kind->orders_work) request.work_created = kube::WallTime{kube::Duration{1}};
  request.callers.clear();  // only the operator's own answer proves something
  plan->needs.front().inspect = [&](const ClaimStep& step) {
    tried.time_to_decision = kube::mono_now() - began;
    if (step.finish) tried.outcome = *step.finish;
  };
  TrialCall call(*session, std::move(*plan));
  run_alone(call);
  tried.time_to_release = kube::mono_now() - began - tried.time_to_decision;
  tried.release_error = call.warning();
  return tried;
}

void gather_evidence(Session& session, const CheckOptions& options, Evidence& seen) {
  session.log_in();
  EvidenceReader read(session);
  seen.server = session.client->origin();
  seen.version = read({kube::Method::get, "/version", {}, {}}, "get the version of the API server");
  seen.caller = read(compose_read_request(Operation::identify, {}), "ask for the name of the user");
  if (check_server(seen).status == CheckStatus::failed) return;
  seen.discovery = read(kube::ApiCatalogue::requests().back(), "list the API groups");
  if (served_kinds(seen).empty()) return;
  read_installed(read, seen);
  read_controllers(read, session, seen);
  read_permissions(read, session, options, seen);
  read_objects(read, session, seen);
  if (options.trial) seen.tried = try_claim(session, *options.trial);
}

}  // namespace

ExitCode check_cluster(const CheckOptions& options, const GlobalOptions& global, const core::PluginRegistry& plugins,
                       Console& console, kube::MonoTime started) {
  Evidence seen;
  seen.own_version = KONDCTL_VERSION;
  seen.kinds = plugins.kinds();
  for (const auto& refused : plugins.refused) seen.refused_plugins.push_back(refused.file + ": " + refused.reason);
  if (const auto session = Session::open(global, no_action, console, started)) {
    gather_evidence(**session, options, seen);
  } else {
    seen.version = session.error();
  }
  const CheckLines lines = evaluate_checks(seen);
  const Format format = global.output;
  console.print(format == Format::json || format == Format::yaml ? to_text(report_json(lines), format)
                                                                 : report_text(lines, global.colours));
  return has_failure(lines) ? ExitCode::failed : ExitCode::done;
}

}  // namespace konductor::kondctl
