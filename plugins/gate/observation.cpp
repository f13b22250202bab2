#include "gate/observation.hpp"

#include "gate/elements.hpp"
#include "gate/endpoints.hpp"
#include "gate/known_kinds.hpp"
#include "gate/object.hpp"
#include "gate/readiness.hpp"
#include "gate/reasons.hpp"
#include "gate/runs.hpp"
#include "gate/short_form.hpp"
#include "gate/status_parts.hpp"
#include "gate/well_known.hpp"

#include <algorithm>
#include <initializer_list>

// This file collects the fields that the evaluation of a condition reads, because the host passes no others.
namespace konductor::gate {
namespace {

/// The fields of one need, each once. add() skips empty names.
class Fields {
 public:
  void add(std::initializer_list<std::string_view> fields) {
    for (const std::string_view field : fields)
      if (!field.empty() && !std::ranges::contains(all_, field)) all_.emplace_back(field);
  }
  /// The result is valid until the next add().
  [[nodiscard]] std::vector<konductor_str> borrowed() const {
    std::vector<konductor_str> views(all_.size());
    std::ranges::transform(all_, views.begin(), [](const std::string& field) { return plugin::str(field); });
    return views;
  }

 private:
  std::vector<std::string> all_;
};

/// Adds the fields that a check reads. The object's type is unknown until it is first observed, so the first request
/// has the readiness fields of all types. If the type then turns out to be well known, the fields of its rules (`row`)
/// replace those readiness fields, because a need can have at most 64 fields.
void add_fields(const Check& check, const Condition& condition, const TypeRow* row, Fields& fields) {
  const bool is_job = names_type(condition.kind, "job jobs", "batch");
  const bool may_read_job_status =
      check.may_mean_ready() || check.may_mean_job_end() || (is_job && check.reads_status());
  if (may_read_job_status)
    fields.add({"status.conditions", "status.succeeded", "status.failed", "spec.completions", "spec.suspend"});
  if (is_job) fields.add({"metadata.deletionTimestamp"});
  // A condition such as job/load@2h needs the age of the Job.
  if (condition.within != 0) fields.add({"metadata.creationTimestamp", scheduled_path, "status.conditions"});
  if (check.target == Check::Target::field) fields.add({check.path});
  // The prefixes of a path with a wildcard reveal list elements that lack the field. For failOn, one match is enough.
  if (!check.is_fail_on)
    for (const PathPrefix& start : wildcard_prefixes(check.path)) fields.add({start.path});
  if (check.target == Check::Target::deletion) fields.add({"metadata.deletionTimestamp", "status.phase"});
  if (condition.count > 0) fields.add({controller_kind_path});
  if (!check.reads_status() || (is_job && check.target == Check::Target::state)) return;

  // These fields also tell whether the status is stale.
  fields.add({"metadata.generation", "metadata.deletionTimestamp", "status.observedGeneration", "status.phase"});
  // A Job has returned above, so this is the state of a Semaphore, Lease, Barrier or Gate.
  if (check.target == Check::Target::state)
    return fields.add({"status.conditions", "status.holder", "status.available", "spec.permits", "status.waitsFor"});
  if (names_type(condition.kind, "pod pods po", "")) fields.add({controller_kind_path});
  if (check.target == Check::Target::phase) fields.add({condition_types_path});
  if (check.target == Check::Target::condition) fields.add({"status.conditions"});
  if (const auto path = check.generations_path(); path && check.target == Check::Target::field) fields.add({*path});
  if (check.target == Check::Target::condition || check.may_mean_ready())
    for (const std::string_view field : part_fields) fields.add({field});
  if (row != nullptr) return;

  if (check.target == Check::Target::phase || check.may_mean_ready())
    for (const std::string_view field : state_fields) fields.add({field});
  if (!check.may_mean_ready()) return;
  // The object may turn out to be a Service, or another Gate.
  fields.add({"spec.type", "status.waitsFor"});
  for (const std::string_view field : readiness_fields) fields.add({field});
}

const TypeRow* row_in(const std::vector<const konductor_observed*>& entries) {
  if (entries.empty()) return nullptr;
  return row_of(plugin::view(entries.front()->type_group), plugin::view(entries.front()->type_kind));
}

void add_row_fields(const TypeRow& row, Fields& fields) {
  fields.add({"status.conditions"});
  for (const std::string_view field : part_fields) fields.add({field});
  for (const std::string_view field : fields_of(row)) fields.add({field});
}

}  // namespace

std::string need_id(const State& state, std::size_t index) {
  return std::to_string(state.generation) + "." + std::to_string(index);
}

void request_observation(const Condition& condition, const std::string& id, const plugin::Input& input,
                         const plugin::Sink& sink) {
  using plugin::str;
  Fields fields;
  const TypeRow* row = row_in(observed_entries(id, input));
  add_fields(condition.check, condition, row, fields);
  for (const Check& failure : condition.fail_on) {
    fields.add({"metadata.deletionTimestamp"});
    add_fields(failure, condition, row, fields);
  }
  if (row != nullptr && condition.reads_status()) add_row_fields(*row, fields);
  konductor_need need{};
  need.id = str(id);
  need.group = str(condition.group);
  need.version = str(condition.version);
  if (condition.plural) {
    need.plural = str(*condition.plural);
  } else {
    need.kind = str(condition.kind);  // the host looks the type up
  }
  need.namespace_name = str(condition.ns);
  const std::string owner = "CronJob/" + condition.name;
  if (condition.of_cron_job) {
    need.owner = str(owner);
  } else {
    need.object_name = str(condition.name);
  }
  need.label_selector = str(condition.selector);
  // The ledger in the status identifies a primitive whose plugin is missing.
  if (condition.check.asks_plugin) {
    fields.add({ledger_path});
    need.asks_availability = 1;
    need.value = str(condition.check.value);
  }
  const std::vector<konductor_str> views = fields.borrowed();
  need.fields = views.data();
  need.field_count = views.size();
  sink.need(need);
  if (Endpoints::are_needed(condition, id, input)) Endpoints::request_observation(condition, id, sink);
}

std::vector<const konductor_observed*> observed_entries(const std::string& id, const plugin::Input& input) {
  std::vector<const konductor_observed*> entries;
  for (std::size_t i = 0; i < input.observed_count(); ++i)
    if (plugin::view(input.observed(i).need_id) == id) entries.push_back(&input.observed(i));
  return entries;
}

std::optional<Finding> find_observation_problem(const konductor_observed& entry) {
  const auto error_finding = [&](std::string_view reason, std::string_view more = {}) {
    Finding finding = after_colon({Outcome::unmet, std::string(plugin::view(entry.message)), {}, reason});
    finding.why += more;
    return finding;
  };
  switch (entry.state) {
    case KONDUCTOR_PRESENT:
    case KONDUCTOR_DELETED:
    case KONDUCTOR_ABSENT: return std::nullopt;
    case KONDUCTOR_FORBIDDEN: return error_finding(forbidden_reason);
    case KONDUCTOR_NOT_INSTALLED: return error_finding(not_installed_reason, "; this type is not installed yet");
    case KONDUCTOR_TOO_MANY: return error_finding(too_many_objects_reason);
    case KONDUCTOR_MALFORMED: return error_finding(invalid_condition);
    default: return Finding{Outcome::unknown, " is not known yet"};
  }
}

}  // namespace konductor::gate
