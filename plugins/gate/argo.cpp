#include "gate/argo.hpp"

#include "gate/object.hpp"

#include <nlohmann/json.hpp>

#include <string>

// The functions before argo_rows() are the rules that a TypeRow cannot express as data.
namespace konductor::gate {
namespace {

constexpr std::string_view workload_generation_path =
    "{.metadata.annotations['rollout.argoproj.io/workload-generation']}";
constexpr std::string_view refresh_path = "{.metadata.annotations['argocd.argoproj.io/refresh']}";

/// Returns the change that the status of a Rollout does not reflect yet, although its observedGeneration is current.
std::optional<std::string> find_unseen_rollout_change(const Object& rollout) {
  const nlohmann::json& generation = rollout.value(workload_generation_path);
  const std::string observed = rollout.text("status.workloadObservedGeneration");
  if (generation.is_string() && !observed.empty() && generation != observed) return "its workloadRef has changed";
  // A promotion writes only the status, so it raises no generation.
  const bool is_promoted = rollout.is_true("status.controllerPause") && rollout.list("status.pauseConditions").empty();
  if (is_promoted) return "it was promoted";
  return std::nullopt;
}

bool is_zero_value(const nlohmann::json& value) {
  return value.empty() || value == false || value == 0 || (value.is_string() && value.get<std::string>().empty());
}

struct SpecPair {
  const nlohmann::json* lhs;
  const nlohmann::json* rhs;
  bool is_verbatim;  // an absent field differs from false, 0, "" and []
};

void push_fields(const SpecPair& maps, std::vector<SpecPair>& pending) {
  const auto add = [&](const std::string& key) {
    pending.push_back(
        {&field_of(*maps.lhs, key), &field_of(*maps.rhs, key), maps.is_verbatim || key == "valuesObject"});
  };
  for (const auto& field : maps.lhs->items()) add(field.key());
  for (const auto& field : maps.rhs->items())
    if (!maps.lhs->contains(field.key())) add(field.key());
}

/// Compares a part of the spec with Argo CD's copy of it. Go's JSON encoder may add or omit the zero values false, 0,
/// "" and [], so they count as absent. The exception is Helm's valuesObject, where a zero value overrides the chart.
/// The function uses no recursion, because objects can be nested 10,000 levels deep.
bool is_same_spec(const nlohmann::json& original, const nlohmann::json& copy) {
  std::vector<SpecPair> pending{{&original, &copy, /*is_verbatim=*/false}};
  const auto is_map = [](const nlohmann::json* value) { return value->is_object() || value->is_null(); };
  while (!pending.empty()) {
    const auto [lhs, rhs, is_verbatim] = pending.back();
    pending.pop_back();
    if (is_map(lhs) && is_map(rhs)) {
      push_fields({lhs, rhs, is_verbatim}, pending);
    } else if (lhs->is_array() && rhs->is_array() && lhs->size() == rhs->size()) {
      for (std::size_t i = 0; i < lhs->size(); ++i) pending.push_back({&(*lhs)[i], &(*rhs)[i], is_verbatim});
    } else if (lhs->is_array() || *lhs != *rhs) {
      const bool are_both_zero = is_zero_value(*lhs) && is_zero_value(*rhs);
      if (is_verbatim || !are_both_zero) return false;
    }
  }
  return true;
}

/// Returns which of the spec's three source fields Argo CD uses. It ignores the other two.
std::string source_field(const Object& app) {
  if (!app.value("spec.sourceHydrator").is_null()) return "sourceHydrator";
  return app.list("spec.sources").empty() ? "source" : "sources";
}

std::optional<std::string> find_changed_field(const Object& app) {
  const nlohmann::json& compared = app.value("status.sync.comparedTo");
  if (compared.is_null()) return std::nullopt;
  std::string source = source_field(app);
  // With a source hydrator, the copy is in the status of the hydration instead.
  const auto& copies = source == "sourceHydrator" ? app.value("status.sourceHydrator.currentOperation") : compared;
  if (!is_same_spec(app.value("spec." + source), field_of(copies, source))) return source;

  // The spec names the cluster in one of two ways. The copy may have both.
  const nlohmann::json& destination = app.value("spec.destination");
  const nlohmann::json& copy = field_of(compared, "destination");
  const char* const cluster_key = is_zero_value(field_of(destination, "name")) ? "server" : "name";
  for (const char* key : {"namespace", cluster_key})
    if (!copy.is_null() && !is_same_spec(field_of(destination, key), field_of(copy, key))) return "destination";

  // Argo CD before 2.8 stores no such copy. Adding a first ignore rule cannot put an Application out of sync.
  const nlohmann::json& ignored = field_of(compared, "ignoreDifferences");
  if (ignored.empty() || is_same_spec(app.value("spec.ignoreDifferences"), ignored)) return std::nullopt;
  return "ignoreDifferences";
}

/// Argo CD reports a spec that it refuses, or a repository that it cannot read, only in a condition.
std::string reported_error(const Object& app) {
  for (const StatusCondition& condition : app.conditions())
    if (condition.type.ends_with("Error")) return "; it reports " + condition.type + app.because(condition);
  return {};
}

/// An Application has no observedGeneration, but its status has a copy of the spec that was reconciled.
std::optional<std::string> find_unseen_application_change(const Object& app) {
  if (const auto field = find_changed_field(app)) return "spec." + *field + " differs" + reported_error(app);
  if (app.value(refresh_path).is_null()) return std::nullopt;
  return "a refresh is requested";
}

/// Returns whether the last sync was for the revision and source that Argo CD has compared last.
/// The result of the last sync stays in the status if a later revision or spec needs no sync.
bool is_last_sync_current(const Object& app) {
  const std::string result = "status.operationState.syncResult.";
  // An Application with several sources has the fields `sources` and `revisions` instead of `source` and `revision`.
  const std::string plural = source_field(app) == "sources" ? "s" : "";
  const nlohmann::json& synced = app.value(result + "source" + plural);
  const bool is_same_revision =
      is_same_spec(app.value(result + "revision" + plural), app.value("status.sync.revision" + plural));
  if (!is_same_revision) return false;
  const nlohmann::json& compared = field_of(app.value("status.sync.comparedTo"), "source" + plural);
  return synced.is_null() || is_same_spec(compared, synced);
}

std::optional<std::string> find_application_busy_reason(const Object& app) {
  const nlohmann::json& hydration = field_of(app.value("status.sourceHydrator.currentOperation"), "phase");
  if (source_field(app) == "sourceHydrator" && hydration != "Hydrated")
    return hydration == "Failed" ? "its last hydration has failed" : "its manifests are not hydrated yet";

  const std::string phase = app.text("status.operationState.phase");
  const std::string message =
      phase == "Succeeded" ? "" : app.if_shown(prefixed(": ", app.text("status.operationState.message")));
  // The top-level field `operation` requests a sync.
  if (!app.value("operation").is_null()) return "operation is set" + message;
  // A dry run changes nothing, so Argo CD need not compare again after it.
  const bool is_dry_run = app.is_true("status.operationState.operation.sync.dryRun");
  // A hook can fail the sync of resources that are synced and healthy.
  const bool has_failed = (phase == "Failed" || phase == "Error") && !is_dry_run && is_last_sync_current(app);
  if (has_failed || phase == "Running" || phase == "Terminating")
    return "status.operationState.phase is " + phase + message;
  if (const std::string sync = app.text("status.sync.status"); sync == "OutOfSync" || sync == "Unknown") {
    const std::string error = reported_error(app);
    return "status.sync.status is " + sync + (error.empty() ? message : error);
  }
  // Argo CD must have compared again since the last operation. Both times are RFC 3339, so they compare as strings.
  if (is_dry_run || app.text("status.reconciledAt") >= app.text("status.operationState.finishedAt"))
    return std::nullopt;
  return "status.reconciledAt is before status.operationState.finishedAt";
}

}  // namespace

std::vector<TypeRow> argo_rows() {
  using enum MatchRule::Type;
  return {{.group = "argoproj.io",
           .kinds = "Rollout",
           .find_unseen_change = find_unseen_rollout_change,
           .ready = {{value, "status.phase", "Healthy"}},
           .failed = {{value, "status.phase", "Degraded"}},
           .recovered = "Healthy",
           .message = "status.message",
           .fields = {workload_generation_path, "status.workloadObservedGeneration", "status.controllerPause",
                      "status.pauseConditions"}},
          {.group = "argoproj.io",
           .kinds = "Application",
           .find_unseen_change = find_unseen_application_change,
           .find_busy_reason = find_application_busy_reason,
           .ready = {{value, "status.sync.status", "Synced"}, {value, "status.health.status", "Healthy"}},
           .failed = {{value, "status.health.status", "Degraded"}},
           .recovered = "Healthy",
           .fields = {refresh_path,
                      "operation",
                      "spec.source",
                      "spec.sources",
                      "spec.sourceHydrator",
                      "spec.destination",
                      "spec.ignoreDifferences",
                      "status.reconciledAt",
                      "status.sync.comparedTo",
                      "status.sync.revision",
                      "status.sync.revisions",
                      "status.sourceHydrator.currentOperation",
                      "status.operationState.phase",
                      "status.operationState.message",
                      "status.operationState.finishedAt",
                      "status.operationState.operation.sync.dryRun",
                      "status.operationState.syncResult.revision",
                      "status.operationState.syncResult.revisions",
                      "status.operationState.syncResult.source",
                      "status.operationState.syncResult.sources"}}};
}

}  // namespace konductor::gate
