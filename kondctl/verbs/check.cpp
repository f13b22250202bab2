// `kondctl check`: gathers the API server's responses as Evidence, which evaluate_checks() turns into the report.
#include "core/model/plugin_origin.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/controllers.hpp"
#include "kondctl/check/objects.hpp"
#include "kondctl/check/permissions.hpp"
#include "kondctl/check/rules.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kube/client/election_record.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/os/clock.hpp"

#include <nlohmann/json.hpp>

#include <functional>
#include <random>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Sends the requests of `check`. Once a request has used up its retries, all later ones fail at once with its error.
class EvidenceReader {
 public:
  explicit EvidenceReader(Session& session) : session_(session) {}

  JsonResponse operator()(const kube::Request& request, const std::string& operation) {
    if (outage_) return std::unexpected(*outage_);
    auto response = session_.send(request, operation, kube::mono_now() + Session::default_timeout);
    if (response) return std::make_shared<const nlohmann::json>(std::move(*response));
    return std::unexpected(fail(response.error()));
  }

  /// Starts the request now, so that a later call finds its response. Call this in the order of those calls.
  void ahead(kube::Request request) {
    if (!outage_) session_.read_ahead(std::move(request));
  }

  JsonResponse list(const kube::Resource& resource, const std::string& ns, const std::string& field_selector) {
    if (outage_) return std::unexpected(*outage_);
    auto items = session_.list(resource, ns, field_selector, kube::mono_now() + Session::default_timeout);
    if (!items) return std::unexpected(fail(items.error()));
    return std::make_shared<const nlohmann::json>(nlohmann::json::object({{"items", std::move(*items)}}));
  }

  /// Calls `take` for each object of at most max_pages pages, and keeps none of them. If the list stays incomplete,
  /// records the reason in `gaps`.
  void scan(const ObjectList& list, ListGaps& gaps, const std::function<void(const nlohmann::json&)>& take) {
    kube::ListOptions options;
    options.field_selector = list.field_selector;
    options.label_selector = list.label_selector;
    kube::PagedList pages(options.limit);
    for (int count = 0; count < max_pages; ++count) {
      pages.set_next_page(options);
      const JsonResponse page = (*this)(kube::list(list.resource, list.ns, options), "list " + list.resource.plural);
      if (!page && pages.reduce_after(page.error())) continue;
      if (!page) {
        gaps.error = page.error();
        return;
      }
      for (const nlohmann::json& object : items_of(page)) take(object);
      if (!pages.take(**page)) break;  // the server has repeated its continue token, so the list would never end
      if (!pages.has_more()) return;
    }
    gaps.too_many = list.resource.plural;
  }

 private:
  static constexpr int max_pages = 20;

  Error fail(const Error& error) {
    if (is_retryable(error.code)) outage_ = error;
    return error;
  }

  Session& session_;
  std::optional<Error> outage_;
};

kube::Request list_whole_crds() {
  kube::Request request = core::list_our_crds();
  request.accept = "application/json";  // the request would otherwise ask only for metadata
  return request;
}

/// Helm installs into any namespace. So this returns the empty string for all, unless the user has named one.
std::string namespace_to_search() {
  const std::string expected_ns = operator_namespace();
  return expected_ns == core::lock_namespace ? std::string{} : expected_ns;
}

kube::Request get_election(const Evidence& evidence, const std::string& controller) {
  return kube::get(kube::lease_resource(), {evidence.operator_ns, controller});
}

kube::Request get_subject(const Evidence& evidence) {
  if (evidence.account.name.empty()) return kube::get({"", "v1", "namespaces"}, {"", evidence.ns});
  return kube::get({"", "v1", "serviceaccounts"}, evidence.account);
}

/// Plans the requests of read_installed() and find_operator().
void plan_installed(EvidenceReader& read) {
  for (const kube::Request& request : {list_whole_crds(), jobs::list_our_policies(), jobs::list_our_bindings()})
    read.ahead(request);
  for (const std::string name : jobs::checked_roles) read.ahead(jobs::get_cluster_role(name));
  read.ahead(list_controllers(namespace_to_search()));
}

/// Plans the requests of read_elections() and read_permissions().
void plan_permissions(EvidenceReader& read, const CheckOptions& options, const Evidence& evidence) {
  for (const std::string name : controller_names) read.ahead(get_election(evidence, name));
  read.ahead(get_subject(evidence));
  for (const jobs::Permission& permission : needed_permissions(evidence, options))
    read.ahead(access_review(evidence, permission));
}

/// Plans the first pages of read_objects() and read_holders(), and the first request of read_rules().
void plan_lists(EvidenceReader& read, const Evidence& evidence) {
  const std::vector<core::KindDeclaration> kinds = served_kinds(evidence);
  for (const core::KindDeclaration& kind : kinds) {
    read.ahead(Session::first_page(kind.primitive_resource(), evidence.objects_ns));
    if (kind.mode == core::Mode::granted)
      read.ahead(Session::first_page(kind.claim_resource(), evidence.objects_ns, unanswered_claims));
  }
  for (const core::KindDeclaration& kind : kinds)
    if (const auto claims = held_claims(kind, evidence.objects_ns))
      read.ahead(Session::first_page(claims->resource, claims->ns, claims->field_selector));
  if (const std::string version = admission_version_in(evidence.discovery); !version.empty())
    read.ahead(list_mutating(version, "mutatingadmissionpolicies"));
}

void read_installed(EvidenceReader& read, Evidence& evidence) {
  evidence.crds = read(list_whole_crds(), "list the CRDs");
  evidence.policies = read(jobs::list_our_policies(), "list admission policies");
  evidence.bindings = read(jobs::list_our_bindings(), "list the bindings of admission policies");
  for (const std::string name : jobs::checked_roles)
    evidence.roles.emplace(name, read(jobs::get_cluster_role(name), "get the ClusterRole " + name));
}

void find_operator(EvidenceReader& read, Evidence& evidence) {
  const std::string expected_ns = operator_namespace();
  if (namespace_to_search().empty()) evidence.deployments = read(list_controllers(""), "list Deployments");
  // This also runs if the list above was skipped, because `deployments` then still has its initial error.
  if (!evidence.deployments) evidence.deployments = read(list_controllers(expected_ns), "list Deployments");
  evidence.operator_ns = namespace_of_operator(evidence.deployments, expected_ns);
  evidence.is_operator_ns_unusual = evidence.operator_ns != expected_ns;
}

void read_elections(EvidenceReader& read, Evidence& evidence) {
  for (const std::string name : controller_names)
    evidence.elections.emplace(name, read(get_election(evidence, name), "get the election of " + name));
}

void read_permissions(EvidenceReader& read, const CheckOptions& options, Evidence& evidence) {
  evidence.subject =
      read(get_subject(evidence), evidence.account.name.empty() ? "get the namespace" : "get the service account");
  for (const jobs::Permission& permission : needed_permissions(evidence, options)) {
    const JsonResponse review = read(access_review(evidence, permission), "review a permission");
    evidence.reviews.emplace(permission, review);
    if (!review) break;
  }
}

/// Lists the objects of all namespaces, unless the user has named one or lacks the permission.
void read_objects(EvidenceReader& read, const Session& session, Evidence& evidence) {
  for (const core::KindDeclaration& kind : served_kinds(evidence)) {
    const auto list = [&](const kube::Resource& resource, const std::string& field_selector) {
      JsonResponse objects = read.list(resource, evidence.objects_ns, field_selector);
      if (objects || objects.error().code != Errc::forbidden || !evidence.objects_ns.empty()) return objects;
      evidence.objects_ns = session.ns();
      plan_lists(read, evidence);
      return read.list(resource, evidence.objects_ns, field_selector);
    };
    evidence.objects.push_back({kind, list(kind.primitive_resource(), {}), std::make_shared<const nlohmann::json>()});
    if (kind.mode == core::Mode::granted)
      evidence.objects.back().unanswered = list(kind.claim_resource(), unanswered_claims);
  }
}

/// Reads Jobs and Pods only if one of them has held a claim for a long time.
void read_holders(EvidenceReader& read, Evidence& evidence) {
  HolderEvidence& holders = evidence.holders;
  for (const core::KindDeclaration& kind : served_kinds(evidence))
    if (const auto claims = held_claims(kind, evidence.objects_ns))
      read.scan(*claims, holders.claim_gaps, [&](const nlohmann::json& claim) { holders.add_claim(claim, kind); });
  for (const ObjectList& jobs : holders.lists_of_jobs(evidence.now))
    read.scan(jobs, holders.work_gaps, [&holders](const nlohmann::json& job) { holders.add_job(job); });
  for (const ObjectList& pods : holders.lists_of_pods(evidence.now))
    read.scan(pods, holders.work_gaps, [&holders](const nlohmann::json& pod) { holders.add_pod(pod); });
}

void read_primitives_of(const PodRule& rule, EvidenceReader& read, Evidence& evidence) {
  const auto requirements = requirements_in(rule, evidence);
  if (!requirements) return;
  for (const jobs::Requirement& requirement : *requirements)
    if (const std::string name = to_string(requirement); !evidence.rules.primitives.contains(name))
      evidence.rules.primitives.emplace(name, read.list(requirement.kind->primitive_resource(), requirement.ns,
                                                        "metadata.name=" + requirement.primitive));
}

void read_rules(EvidenceReader& read, Session& session, Evidence& evidence) {
  const std::string version = admission_version_in(evidence.discovery);
  if (version.empty()) return;
  RuleEvidence& seen = evidence.rules;
  seen.policies = read(list_mutating(version, "mutatingadmissionpolicies"), "list mutating admission policies");
  if (!seen.policies || pod_rules_in(evidence).empty()) return;
  const kube::Request bindings = list_mutating(version, "mutatingadmissionpolicybindings");
  const kube::Request role = jobs::get_cluster_role(core::pods_lock_name);
  for (const kube::Request& request : {bindings, role, list_namespace_labels()}) read.ahead(request);
  seen.bindings = read(bindings, "list their bindings");
  seen.role = read(role, "get the ClusterRole of `konductor pods`");
  seen.namespaces = read(list_namespace_labels(), "list namespaces");
  const std::vector<PodRule> rules = pod_rules_in(evidence);
  for (const PodRule& rule : rules) {
    read_primitives_of(rule, read, evidence);
    if (rule.policy != nullptr && !rule.name.empty())
      seen.pods.emplace(rule.object_name, read(list_selected_pods(rule), "list Pods"));
    if (!may_have_ungated_pods(rule, evidence)) continue;
    UngatedPods& ungated = seen.ungated[rule.object_name];
    read.scan(whole_selected_pods(rule, evidence), ungated.gaps,
              [&](const nlohmann::json& pod) { add_if_ungated(rule, pod, ungated); });
  }
  session.client->on_warning({});  // warnings about a Pod that the user has not written would confuse
  for (const PodRule& rule : rules)
    if (const auto request = trial_pod(rule, evidence))
      seen.trials.emplace(rule.object_name, read(*request, "create a Pod in a dry run"));
  session.client->on_warning([&console = session.console](const std::string& text) { console.warning(text); });
}

class TrialCall : public ClaimCall {
 public:
  using ClaimCall::ClaimCall;
  // Treat each signal as SIGINT: after SIGTERM, a Pod's claim would stay in the queue.
  void on_signal(int /*number*/) override {
    if (!was_granted()) ClaimCall::on_signal(SIGINT);
  }

 private:
  void on_notice(const HoldNotice& /*notice*/) override { release({}); }  // no notice precedes the grant
};

/// Takes and releases the claim of --try, and measures both. This closes the session's connections.
TriedClaim try_claim(const Session& check_session, ActionOptions options) {
  options.claim.slot = random_slot(std::random_device{}());  // so that no existing claim of this Pod is adopted
  Console silent([](const Note&) {}, check_session.global);
  const kube::MonoTime began = kube::mono_now();
  const auto session = check_session.sibling(check_session.global, options, silent, began);
  TriedClaim tried{options.kind->display_name() + "/" + kube::to_string(session->primitive())};
  auto plan = plan_claims(*session);
  if (!plan) {
    tried.outcome.message = plan.error().detail;
    return tried;
  }
  ClaimRequest& request = plan->claims.front().request;
  request.holder = "kondctl-check";
  request.keeps_denied_claim = false;
  // Date the trial to 1970, so that it displaces no real work.
  if (request.kind->orders_work) request.work_created = kube::WallTime{kube::Duration{1}};
  request.callers.clear();  // skips kondctl's check for a self-deadlock, so that the operator decides
  // This hook sees each step up to the grant or the refusal, so the last time that it stores is that of the decision.
  plan->claims.front().inspect = [&](const ClaimStep& step) {
    tried.time_to_decision = kube::mono_now() - began;
    if (step.finish) tried.outcome = *step.finish;
  };
  TrialCall call(*session, std::move(*plan));
  run_standalone(call);
  tried.time_to_release = kube::mono_now() - began - tried.time_to_decision;
  tried.release_error = call.warning();
  return tried;
}

void gather_evidence(Session& session, const CheckOptions& options, Evidence& evidence) {
  session.log_in();
  EvidenceReader read(session);
  evidence.server = session.client->origin();
  evidence.ns = session.ns();
  evidence.objects_ns = session.global.ns;
  evidence.account = options.account;
  if (evidence.account.ns.empty()) evidence.account.ns = evidence.ns;
  evidence.version = read({kube::Method::get, "/version", {}, {}}, "get the version of the API server");
  evidence.caller = read(compose_read_request(Operation::identify, {}), "ask for the name of the user");
  if (check_server(evidence).status == CheckStatus::failed) return;
  // Only now are requests sent together, so a wrong address or login costs only two of them.
  read.ahead(list_api_groups());
  plan_installed(read);
  evidence.discovery = read(list_api_groups(), "list the API groups");
  if (served_kinds(evidence).empty()) return;
  read_installed(read, evidence);
  find_operator(read, evidence);
  // The checks compute the ages of Leases and claims from `now`, so these objects are requested only afterwards.
  evidence.now = session.client->server_now();
  plan_permissions(read, options, evidence);
  plan_lists(read, evidence);
  read_elections(read, evidence);
  read_permissions(read, options, evidence);
  read_objects(read, session, evidence);
  read_holders(read, evidence);
  read_rules(read, session, evidence);
  if (options.trial) evidence.tried = try_claim(session, *options.trial);
}

}  // namespace

ExitCode check_cluster(const CheckOptions& options, const GlobalOptions& global, const core::PluginRegistry& plugins,
                       Console& console, kube::MonoTime started) {
  Evidence evidence;
  evidence.own_version = KONDCTL_VERSION;
  evidence.kinds = plugins.kinds();
  for (const auto& refused : plugins.refused) evidence.refused_plugins.push_back(refused.file + ": " + refused.reason);
  if (const auto session =
          Session::open(global, no_action, console, started, Session::Prompts::allowed, Connections::for_check)) {
    gather_evidence(**session, options, evidence);
  } else {
    evidence.version = std::unexpected(session.error());
  }
  const CheckLines lines = evaluate_checks(evidence);
  const Format format = global.output;
  console.print(is_structured(format) ? to_text(report_json(lines), format) : report_text(lines, global.colours));
  return has_failure(lines) ? ExitCode::failed : ExitCode::done;
}

}  // namespace konductor::kondctl
