#include "core/model/primitive_status.hpp"

#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

// In this file, `current` is always a part of the stored status.
//
// A merge patch merges objects field by field, replaces a list as a whole, and removes a field whose value is null.
namespace konductor::core {
namespace {

using nlohmann::json;

const char* text_of(ConditionStatus status) {
  if (status == ConditionStatus::true_) return "True";
  return status == ConditionStatus::false_ ? "False" : "Unknown";
}

const json& object_or_empty(const json* found) {
  static const json empty = json::object();
  return found != nullptr && found->is_object() ? *found : empty;
}

const json& list_or_empty(const json& object, const char* key) {
  static const json empty = json::array();
  const auto found = object.find(key);
  return found != object.end() && found->is_array() ? *found : empty;
}

const json& condition_or_empty(const json& conditions, const std::string& type) {
  return object_or_empty(kube::find_condition(conditions, type));
}

/// Returns Events that say that the primitive is not ready, or is ready again. A first Ready=True causes no Event.
std::vector<PlanEvent> ready_events(const json& current, const std::vector<PlanCondition>& wanted) {
  std::vector<PlanEvent> events;
  for (const auto& condition : wanted) {
    if (condition.type != "Ready") continue;
    const json& old = condition_or_empty(current, condition.type);
    const auto before = kube::text_at(old, "status");
    const bool became_false = condition.status == ConditionStatus::false_ &&
                              (before != "False" || kube::text_at(old, "reason") != condition.reason);
    const bool became_true = condition.status == ConditionStatus::true_ && before == "False";
    if (became_false || became_true) events.push_back({/*warning=*/became_false, condition.reason, condition.message});
  }
  return events;
}

/// Merges the wanted conditions into `current`. Sets `changed` if a status or a reason differs.
json merged_conditions(const json& current, const ShownStatus& wanted, std::int64_t generation, kube::WallTime now,
                       bool& changed) {
  json merged = current;
  for (const auto& condition : wanted.conditions) {
    const json& old = condition_or_empty(current, condition.type);
    const bool same_status = kube::text_at(old, "status") == text_of(condition.status);
    if (!same_status || kube::text_at(old, "reason") != condition.reason) changed = true;
    json fresh = {
        {"type", condition.type},
        {"status", text_of(condition.status)},
        {"reason", condition.reason},
        {"message", condition.message},
        {"observedGeneration", generation},
        {"lastTransitionTime", same_status ? kube::text_at(old, "lastTransitionTime") : kube::to_rfc3339(now)}};
    bool replaced = false;
    for (auto& existing : merged) {
      if (kube::text_at(existing, "type") != condition.type) continue;
      existing = fresh;
      replaced = true;
    }
    if (!replaced) merged.push_back(std::move(fresh));
  }
  return merged;
}

/// Returns `since` for a line of status.holders. The stored value is when the grant was recorded. The claim's grantedAt
/// is slightly later, which is not worth another write.
std::string since_of(const HolderLine& line, const json& current, kube::WallTime now) {
  constexpr auto tolerance = std::chrono::seconds{5};
  std::string stored;
  for (const auto& other : current)
    if (kube::text_at(other, "name") == line.claim) stored = kube::text_at(other, "since");
  if (line.since.empty()) return stored.empty() ? kube::to_rfc3339_micro(now) : stored;
  const auto recorded = kube::parse_rfc3339(stored);
  const auto granted = kube::parse_rfc3339(line.since);
  if (!recorded || !granted) return line.since;
  const bool is_slightly_later = *recorded <= *granted && *granted - *recorded < tolerance;
  return is_slightly_later ? stored : line.since;
}

/// Earlier releases stored holders without `identity`. That is no reason to write the status again.
bool is_shown_without_identity(const HolderLine& line, const json& current) {
  return std::ranges::any_of(current, [&line](const json& other) {
    return kube::text_at(other, "name") == line.claim && !other.contains("identity");
  });
}

json lines_of(const std::vector<HolderLine>& holders, const json& current, kube::WallTime now) {
  json lines = json::array();
  for (const auto& line : holders) {
    lines.push_back({{"name", line.claim},
                     {"holder", line.holder},
                     {"units", line.units},
                     {"since", since_of(line, current, now)}});
    if (!line.given.empty()) lines.back()["given"] = line.given;
    if (!line.identity.empty() && !is_shown_without_identity(line, current)) lines.back()["identity"] = line.identity;
  }
  return lines;
}

/// Returns a merge patch that turns the object `current` into exactly `wanted`.
json replacement(const json& current, const json& wanted) {
  json patch = wanted;
  for (const auto& [key, value] : current.items()) {
    if (!wanted.contains(key)) {
      patch[key] = nullptr;
    } else if (value.is_object() && wanted[key].is_object()) {
      patch[key] = replacement(value, wanted[key]);
    }
  }
  return patch;
}

/// Returns whether applying the merge patch would change `current`.
bool changes(const json& current, const json& patch) {
  if (!patch.is_object()) return patch != current;  // a merge patch replaces everything but objects
  json patched = current;
  patched.merge_patch(patch);
  return patched != current;
}

}  // namespace

StatusDifference::StatusDifference() : status(std::make_unique<json>(json::object())) {}
StatusDifference::~StatusDifference() = default;
StatusDifference::StatusDifference(StatusDifference&&) noexcept = default;
StatusDifference& StatusDifference::operator=(StatusDifference&&) noexcept = default;
bool StatusDifference::empty() const {
  return status->empty();
}

void leave_out_fields(ShownStatus& shown, const RefusedStatus& refused) {
  shown.fields = "{}";
  shown.conditions.push_back({status_stored, ConditionStatus::false_, status_refused_reason,
                              fmt::format("the API server refuses the plugin's part of this status, so only conditions "
                                          "and holders are up to date; grants continue: {}",
                                          refused.message)});
}

void retract_refusal(ShownStatus& shown, const Primitive& primitive) {
  const json* refusal = kube::condition_of(*primitive.object, status_stored);
  if (refusal == nullptr || kube::text_at(*refusal, "status") == "True") return;
  shown.conditions.push_back(
      {status_stored, ConditionStatus::true_, stored_reason, "the API server accepts the whole status"});
}

std::string scale_selector(const KindDeclaration& kind, const kube::NamespacedName& primitive) {
  return kind.scales() ? std::string(api_group) + "/" + kind.names.singular + "=" + primitive.name : std::string{};
}

bool changes_state(const Primitive& primitive, const std::string& state) {
  const json& current = object_or_empty(kube::find_path(*primitive.object, "status.state"));
  const json wanted = json::parse(state, nullptr, /*allow_exceptions=*/false);
  return changes(current, replacement(current, object_or_empty(&wanted)));
}

StatusDifference difference(const Primitive& primitive, const ShownStatus& wanted, kube::WallTime server_now) {
  StatusDifference result;
  const json& current = object_or_empty(kube::find_path(*primitive.object, "status"));
  json desired = json::parse(wanted.fields, nullptr, /*allow_exceptions=*/false);
  if (!desired.is_object()) desired = json::object();
  const json& old_conditions = list_or_empty(current, "conditions");
  desired["conditions"] =
      merged_conditions(old_conditions, wanted, primitive.generation, server_now, result.is_important);
  result.events = ready_events(old_conditions, wanted.conditions);
  desired["observedGeneration"] = primitive.generation;
  if (!wanted.selector.empty()) desired["selector"] = wanted.selector;
  if (wanted.not_ready) desired[not_ready_field] = wanted.not_ready->empty() ? json() : json(*wanted.not_ready);
  if (wanted.with_holders) desired["holders"] = lines_of(wanted.holders, list_or_empty(current, "holders"), server_now);
  if (wanted.failures) {
    const json failures = to_json(*wanted.failures);
    const json& stored = object_or_empty(kube::find_field(current, "failures"));
    desired["failures"] = failures.is_null() ? failures : replacement(stored, failures);
  }
  for (const auto& [key, value] : desired.items()) {
    const auto stored = current.find(key);
    const bool is_stored = stored != current.end();
    if (value.is_null() && !is_stored) continue;  // null removes a field, and there is none
    if (!value.is_null() && is_stored && !changes(*stored, value)) continue;
    if (key == "phase" || key == not_ready_field || key == "observedGeneration") result.is_important = true;
    (*result.status)[key] = value;
  }
  return result;
}

kube::Request record(const KindDeclaration& kind, const Primitive& primitive, const Ledger* ledger,
                     const NewState* state, const StatusDifference& shown) {
  json status = *shown.status;
  if (ledger != nullptr) {
    status["ledger"] = to_json(*ledger);
    if (ledger->counted.empty() && primitive.ledger && !primitive.ledger->counted.empty())
      status["ledger"]["counted"] = nullptr;
  }
  if (state != nullptr) {
    const json wanted = json::parse(state->json, nullptr, /*allow_exceptions=*/false);
    status["stateTime"] = kube::to_rfc3339_micro(state->time);
    // The new state must replace the stored state, so the patch also removes the fields that the plugin has dropped.
    status["state"] =
        replacement(object_or_empty(kube::find_path(*primitive.object, "status.state")), object_or_empty(&wanted));
  }
  const json patch = {{"metadata", {{"resourceVersion", primitive.resource_version}, {"uid", primitive.uid}}},
                      {"status", std::move(status)}};
  return kube::merge_patch(kind.primitive_resource(), primitive.name, patch, "status");
}

}  // namespace konductor::core
