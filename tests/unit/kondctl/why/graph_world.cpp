#include "graph_world.hpp"

#include "jobs/workloads/workload_table.hpp"
#include "kondctl/why/graph/lookup.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl::test {
namespace {

using kube::ViewEvent;
using nlohmann::json;

Result<core::Plan> serve_in_order(const core::Observation& seen) {
  const json spec = json::parse(seen.spec);
  GraphWorld::claims_decided += seen.claims.size();
  std::int64_t free = spec["size"];
  for (const auto& claim : seen.claims) free -= claim.state == core::ClaimState::waiting ? 0 : claim.units;
  core::Plan plan;
  for (std::size_t i = 0; i < seen.claims.size(); ++i) {
    if (seen.claims[i].state != core::ClaimState::waiting) continue;
    free -= seen.claims[i].units;
    plan.verdicts.push_back(
        {i, free >= 0 ? core::VerdictKind::grant : core::VerdictKind::wait, "Waiting", spec.value("notice", "")});
  }
  if (spec.contains("notice")) plan.look_again_at = seen.now + 5'000'000;
  return plan;
}

Result<core::Facts> count_tickets(const core::FactsInput& asked) {
  core::Facts facts;
  facts.usage = {true, json::parse(asked.primitive.spec)["size"], json::parse(asked.status).value("inUse", 0)};
  for (const auto& claim : asked.primitive.claims)
    facts.usage.used += claim.state == core::ClaimState::waiting ? 0 : claim.units;
  return facts;
}

Result<core::Plan> look_at_jobs(const core::Observation& seen) {
  core::Plan plan;
  const json spec = json::parse(seen.spec);
  for (const json& thread : spec["threads"])
    plan.dependencies.push_back({"n", "batch", "v1", "jobs", {}, thread["name"], {}, {}});
  return plan;
}

Result<core::Facts> read_hours(const core::FactsInput& asked) {
  using Answer = core::Availability::Answer;
  constexpr std::int64_t hour = 3'600'000'000;
  const json spec = json::parse(asked.primitive.spec);
  core::Facts facts;
  if (spec.contains("silent")) return facts;
  const std::int64_t first = now.time_since_epoch().count() / hour;
  const auto is_open = [&](std::int64_t at) {
    const bool is_over = at - first >= spec.value("hoursLeft", at);
    return !is_over && spec["from"] <= at % spec.value("period", 24) && at % spec.value("period", 24) < spec["to"];
  };
  const std::int64_t present = asked.primitive.now / hour;
  facts.availability.answer = is_open(present) ? Answer::available : Answer::not_yet;
  facts.usage = {true, core::Usage::no_limit, 0, is_open(present) ? "open" : "closed"};
  for (std::int64_t at = present + 1; at < present + 100 && facts.changes_at == 0; ++at)
    if (is_open(at) != is_open(present)) facts.changes_at = at * hour;
  return facts;
}

core::KindDeclaration shop_kind() {
  core::KindDeclaration kind;
  kind.plugin_name = "shop";
  kind.names = {"Shop", "shops", "shop", ""};
  kind.claim = {"Visit", "visits", "visit", ""};
  kind.primitive_field = "shop";
  kind.use_within = 5'000'000;
  kind.closes = true;
  kind.wait.open_phase = "Open";
  kind.commands = {{core::Action::run, "run", "Start a command if it is open", {}, {}}};
  kind.decide = [](const core::Observation&) -> Result<core::Plan> { return core::Plan{}; };
  kind.facts.describe = read_hours;
  return kind;
}

std::vector<core::KindDeclaration> deciding_kinds() {
  std::vector kinds = {widget_kind(), mobile_kind(), shop_kind()};
  kinds[0].limits_starts = true;
  kinds[0].counts_failures = true;
  kinds[0].pauses = true;
  kinds[0].commands.push_back({core::Action::pause, "halt", "Grant nothing", {}, {}});
  kinds[0].commands.push_back({core::Action::resume, "proceed", "Grant again", {}, {}});
  kinds[0].scale = {"spec.size", "status.size"};
  kinds[0].decide = serve_in_order;
  kinds[0].facts.describe = count_tickets;
  kinds[1].decide = look_at_jobs;
  kinds[1].columns = {{core::ResourceRole::primitive, 0, "HOLD", "string", ".status.hold", ""}};
  return kinds;
}

}  // namespace

const Catalogue& GraphWorld::catalogue() {
  static const auto kinds = deciding_kinds();
  static const Catalogue all{kinds, jobs::built_in_types()};
  return all;
}

json& GraphWorld::add(const std::string& plural, const std::string& name) {
  const json metadata = {{"name", name},         {"namespace", "team"},
                         {"uid", "uid-" + name}, {"resourceVersion", "7"},
                         {"generation", 1},      {"creationTimestamp", "2024-01-15T10:18:00Z"}};
  return objects_.emplace_back(plural, json{{"metadata", metadata}}).second;
}

json& GraphWorld::widget(const std::string& name, int size) {
  json& object = add("widgets", name);
  object["spec"]["size"] = size;
  object["status"] = {{"phase", "Ready"}, {"observedGeneration", 1}};
  return object;
}

json& GraphWorld::mobile(const std::string& name, const std::vector<std::string>& jobs) {
  json& object = add("mobiles", name);
  for (const std::string& job : jobs) object["spec"]["threads"].push_back({{"name", job}});
  object["status"] = {{"phase", "Askew"}, {"hold", fmt::format("0/{}", jobs.size())}};
  return object;
}

json& GraphWorld::shop(const std::string& name, int from, int to) {
  json& object = add("shops", name);
  object["spec"] = {{"from", from}, {"to", to}};
  object["status"] = {{"phase", from <= 10 && 10 < to ? "Open" : "Closed"}, {"observedGeneration", 1}};
  return object;
}

json& GraphWorld::visits(const std::string& who, const std::string& shop) {
  json& visit = waits(who, shop);
  objects_.back().first = "visits";
  visit["spec"]["shop"] = shop;
  return visit;
}

json& GraphWorld::waits(const std::string& who, const std::string& widget, int size) {
  json& ticket = add("tickets", fmt::format("t{:05}", objects_.size()));
  const std::string name = who.substr(who.find('/') + 1);
  ticket["spec"] = {{"widget", widget}, {"size", size}, {"holder", who}};
  if (who.starts_with("pod/")) ticket["spec"]["pod"] = {{"name", name}, {"uid", "uid-" + name}};
  if (who.starts_with("job/")) {
    ticket["metadata"]["labels"]["sync.konductor.io/job-uid"] = "uid-" + name;
    ticket["metadata"]["annotations"]["sync.konductor.io/job-name"] = name;
  }
  ticket["status"] = {{"phase", "Pending"},
                      {"conditions", {{{"type", "Granted"}, {"status", "False"}, {"reason", "Waiting"}}}}};
  return ticket;
}

json& GraphWorld::holds(const std::string& who, const std::string& widget, int size) {
  json& ticket = waits(who, widget, size);
  ticket["status"] = {{"phase", "Granted"}, {"token", objects_.size()}, {"grantedAt", "2024-01-15T10:26:00Z"}};
  return ticket;
}

json& GraphWorld::job(const std::string& name, const std::string& needs) {
  json& object = add("jobs", name);
  object["spec"]["suspend"] = !needs.empty();
  if (needs.empty()) return object;
  object["metadata"]["labels"]["sync.konductor.io/wait"] = "true";
  object["metadata"]["annotations"] = {{"sync.konductor.io/for", needs},
                                       {"sync.konductor.io/waiting", "Waiting: so it says"}};
  return object;
}

json& GraphWorld::pod(const std::string& name, const std::string& of_job) {
  json& object = add("pods", name);
  object["status"]["phase"] = "Running";
  if (!of_job.empty())
    object["metadata"]["ownerReferences"] = {{{"apiVersion", "batch/v1"},
                                              {"kind", "Job"},
                                              {"name", of_job},
                                              {"uid", "uid-" + of_job},
                                              {"controller", true}}};
  return object;
}

json& GraphWorld::deployment(const std::string& name, int replicas) {
  json& object = add("deployments", name);
  object["spec"]["replicas"] = replicas;
  object["spec"]["strategy"]["rollingUpdate"] = {{"maxUnavailable", "25%"}, {"maxSurge", "25%"}};
  object["status"] = {{"observedGeneration", 1}, {"replicas", replicas + 1}, {"updatedReplicas", 1}};
  return object;
}

json& GraphWorld::cronjob(const std::string& name) {
  json& object = add("cronjobs", name);
  object["spec"]["schedule"] = "0 * * * *";
  return object;
}

json& GraphWorld::refusal(const std::string& of_job, const std::string& message) {
  json& event = add("events", fmt::format("e{}", objects_.size()));
  event["involvedObject"]["uid"] = "uid-" + of_job;
  event["message"] = message;
  return event;
}

json& GraphWorld::election(const std::string& name, const std::string& renewed) {
  json& lease = add("leases", name);
  lease["spec"] = {{"holderIdentity", "one"}, {"leaseDurationSeconds", 15}, {"renewTime", renewed}};
  return lease;
}

Inventory GraphWorld::inventory() const {
  auto sources = initial_sources(catalogue(), "team", "system", PodDetail::whole);
  sources.push_back(cronjob_source("team"));
  Inventory inventory(catalogue(), "team", sources);
  sources.insert(
      sources.end(),
      {deployment_source("team"), refusal_source("team"), refusal_source("team", Source::Content::refused_starts),
       refusal_source("team", Source::Content::kubelet_errors), refusal_source("team", Source::Content::gate_events)});
  for (const Source& source : sources) {
    if (!inventory.listings().contains(source)) continue;
    const auto tell = [&](ViewEvent::Kind kind, std::shared_ptr<const json> object = {}) {
      inventory.apply(source, {kind, std::move(object), {}, "it is forbidden", Errc::forbidden}, now);
    };
    if (std::ranges::contains(forbidden_, source.resource.plural)) {
      tell(ViewEvent::Kind::failed);
      continue;
    }
    tell(ViewEvent::Kind::begin);
    for (const auto& [plural, object] : objects_)
      if (plural == source.resource.plural && (source.name.empty() || object["metadata"]["name"] == source.name))
        tell(ViewEvent::Kind::apply, std::make_shared<const json>(object));
    tell(ViewEvent::Kind::synced);
  }
  return inventory;
}

Graph GraphWorld::graph() const {
  return build_graph(inventory(), Workers::involved, now);
}

std::string GraphWorld::why(const std::string& object) const {
  const Inventory seen = inventory();
  Graph all = build_graph(seen, Workers::all, now);
  if (object.empty()) return as_text(problem_report(all, now), all, false);
  const auto question = parse_object_query(object, "team", catalogue());
  const auto subject = question ? find_subject(all, *question, seen) : std::unexpected(question.error());
  return subject ? as_text(why_report(all, *subject, now), all, false) : subject.error().detail;
}

std::vector<std::string> GraphWorld::reasons(const std::string& object) const {
  const Inventory seen = inventory();
  Graph all = build_graph(seen, Workers::all, now);
  const Subject subject = find_subject(all, parse_object_query(object, "team", catalogue()).value(), seen).value();
  std::vector<std::string> found;
  for (const Finding& finding : findings_for(all, subject, now)) found.push_back(finding.cause.reason);
  return found;
}

}  // namespace konductor::kondctl::test
