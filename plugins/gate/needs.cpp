#include "gate/needs.hpp"

#include "gate/elements.hpp"
#include "gate/endpoints.hpp"
#include "gate/known_kinds.hpp"
#include "gate/object.hpp"
#include "gate/readiness.hpp"
#include "gate/runs.hpp"
#include "gate/short_form.hpp"
#include "gate/status_parts.hpp"
#include "gate/well_known.hpp"

#include <algorithm>
#include <initializer_list>

namespace konductor::gate {
namespace {

/// The fields of one need, each once.
class Fields {
 public:
  void add(std::initializer_list<std::string_view> fields) {
    for (const std::string_view field : fields)
      if (!field.empty() && std::ranges::find(all_, field) == all_.end()) all_.emplace_back(field);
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

/// The type is not known before the first answer. So a check asks for what it reads of any type. The fields of a row
/// replace those for readiness, because a need has at most 64.
void add_fields(const Check& check, const Condition& condition, const TypeRow* row, Fields& fields) {
  const bool is_job = names_type(condition.kind, "job jobs", "batch");
  if (check.may_mean_ready() || check.may_mean_job_end() || (is_job && check.reads_status()))
    fields.add({"status.conditions", "status.succeeded", "status.failed", "spec.completions", "spec.suspend"});
  if (is_job) fields.add({"metadata.deletionTimestamp"});
  if (condition.within != 0) fields.add({"metadata.creationTimestamp", scheduled_path, "status.conditions"});
  if (check.of == Check::Of::field) fields.add({check.path});
  if (!check.is_fail_on)
    for (const PathStart& start : starts_of(check.path)) fields.add({start.path});
  if (check.of == Check::Of::deletion) fields.add({"metadata.deletionTimestamp", "status.phase"});
  if (condition.count > 0) fields.add({controller_kind_path});
  if (!check.reads_status() || (is_job && check.of == Check::Of::state)) return;

  fields.add({"metadata.generation", "metadata.deletionTimestamp", "status.observedGeneration", "status.phase"});
  if (check.of == Check::Of::state)
    return fields.add({"status.conditions", "status.holder", "status.available", "spec.permits", "status.waitsFor"});
  if (names_type(condition.kind, "pod pods po", "")) fields.add({controller_kind_path});
  if (check.of == Check::Of::phase) fields.add({condition_types_path});
  if (check.of == Check::Of::condition) fields.add({"status.conditions"});
  if (check.of == Check::Of::field) fields.add({check.generations_path()});
  if (check.of == Check::Of::condition || check.may_mean_ready())
    for (const std::string_view field : part_fields) fields.add({field});
  if (row != nullptr) return;
  if (check.of == Check::Of::phase || check.may_mean_ready())
    for (const std::string_view field : state_fields) fields.add({field});
  if (!check.may_mean_ready()) return;
  fields.add({"spec.type", "status.waitsFor"});
  for (const std::string_view field : readiness_fields) fields.add({field});
}

const TypeRow* row_in(const std::vector<const konductor_observed*>& answers) {
  if (answers.empty()) return nullptr;
  return row_of(plugin::view(answers.front()->type_group), plugin::view(answers.front()->type_kind));
}

void add_row_fields(const TypeRow& row, Fields& fields) {
  fields.add({"status.conditions"});
  for (const std::string_view field : part_fields) fields.add({field});
  for (const std::string_view field : fields_of(row)) fields.add({field});
}

}  // namespace

void ask_for(const Condition& condition, const std::string& id, const plugin::Input& input, const plugin::Sink& sink) {
  using plugin::str;
  Fields fields;
  const TypeRow* row = row_in(answers_to(id, input));
  add_fields(condition.check, condition, row, fields);
  for (const Check& failure : condition.fail_on) {
    fields.add({"metadata.deletionTimestamp"});
    add_fields(failure, condition, row, fields);
  }
  if (row != nullptr && condition.reads_status()) add_row_fields(*row, fields);
  const bool known = !condition.plural.empty();
  konductor_need need{};
  need.id = str(id);
  need.group = str(condition.group);
  need.version = str(condition.version);
  (known ? need.plural : need.kind) = str(known ? condition.plural : condition.kind);
  need.namespace_name = str(condition.ns);
  const std::string owner = "CronJob/" + condition.name;
  (condition.of_cron_job ? need.owner : need.object_name) = str(condition.of_cron_job ? owner : condition.name);
  need.label_selector = str(condition.selector);
  if (condition.check.asks_kind) {
    fields.add({ledger_path});
    need.asks_availability = 1;
    need.value = str(condition.check.value);
  }
  const std::vector<konductor_str> views = fields.borrowed();
  need.fields = views.data();
  need.field_count = views.size();
  sink.need(need);
  if (Endpoints::are_needed(condition, id, input)) Endpoints::ask_for(condition, id, sink);
}

std::vector<const konductor_observed*> answers_to(const std::string& id, const plugin::Input& input) {
  std::vector<const konductor_observed*> answers;
  for (std::size_t i = 0; i < input.observed_count(); ++i)
    if (plugin::view(input.observed(i).need_id) == id) answers.push_back(&input.observed(i));
  return answers;
}

std::optional<Finding> why_not_shown(const konductor_observed& answer) {
  const auto needs_help = [&](std::string_view reason, std::string_view more = {}) {
    return Finding{Outcome::unmet, after(": ", plugin::view(answer.message)).append(more), {}, reason};
  };
  switch (answer.state) {
    case KONDUCTOR_PRESENT:
    case KONDUCTOR_DELETED:
    case KONDUCTOR_ABSENT: return std::nullopt;
    case KONDUCTOR_FORBIDDEN: return needs_help("Forbidden");
    case KONDUCTOR_NOT_INSTALLED: return needs_help("NotInstalled", "; this type is not installed yet");
    case KONDUCTOR_TOO_MANY: return needs_help("TooManyObjects");
    case KONDUCTOR_MALFORMED: return needs_help(invalid_condition);
    default: return Finding{Outcome::unknown, " is not known yet"};
  }
}

}  // namespace konductor::gate
