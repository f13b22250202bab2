#include "jobs/manifests/workload_cel.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/guards.hpp"
#include "jobs/workloads/keys.hpp"

#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <ranges>
#include <string_view>
#include <variant>
#include <vector>

namespace konductor::jobs {
namespace {

constexpr int max_hinted_templates = 500;

std::string cel_field(std::string object, const std::string& path) {
  for (const auto name : std::views::split(path, '.'))
    object += "[?" + core::cel_text(std::string(name.begin(), name.end())) + "]";
  return object;
}

/// CEL: the value of the optional `field`, or else `otherwise`. Without dyn() the API server would take the type of
/// `otherwise` for the type of the field.
std::string cel_or(const std::string& field, const char* otherwise) {
  return fmt::format("dyn({}.orValue({}))", field, otherwise);
}

/// CEL: the optional `field` has one of the values. A list literal cannot mix types in Kubernetes' CEL, so each value
/// has its own comparison.
std::string cel_is_one_of(const std::string& field, std::span<const FieldValue> values) {
  std::vector<std::string> tests;
  for (const auto& value : values) tests.push_back(cel_or(field, "null") + " == " + cel_value(value));
  return tests.size() == 1 ? tests.front() : fmt::format("({})", fmt::join(tests, " || "));
}

std::string cel_matches(const std::string& object, const MatchRule& rule) {
  if (rule.source == MatchRule::Source::field) return cel_is_one_of(cel_field(object, rule.name), rule.values);
  if (rule.source == MatchRule::Source::label)
    return cel_is_one_of(cel_field(object, "metadata.labels") + "[?" + core::cel_text(rule.name) + "]", rule.values);
  return core::cel_any(
      cel_or(cel_field(object, "status.conditions"), "[]"), "c",
      cel_has_value("c", "type", rule.name) + " && " + cel_is_one_of(cel_field("c", "status"), rule.values));
}

/// CEL: the label with the key `k` makes a workload wait. Two keys with our prefix do not: Konductor itself sets the
/// run_label on a started workload, and the guards_label is a setting of namespaces.
std::string cel_key_asks() {
  return fmt::format("k.startsWith('{}') && !(k in {})", prefix,
                     core::cel_list(std::array{run_label, core::guards_label}));
}

/// CEL: the object has one of `hold.graceful.values`, which must not be empty, and is known to have no cleanup steps.
std::string cel_ends_without_cleanup(const std::string& object, const WorkloadType::Hold& hold) {
  const auto& path = hold.graceful.cleanup;
  const auto is_graceful = cel_is_one_of(cel_field(object, hold.path), hold.graceful.values);
  const auto parent = cel_field(object, path.substr(0, path.rfind('.')));
  const auto steps = cel_or(cel_field(object, path), "null");
  return fmt::format("({0} && {1}.hasValue() && ({2} == null || size({2}) == 0))", is_graceful, parent, steps);
}

}  // namespace

std::string cel_value(const FieldValue& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return core::cel_text(*text);
  if (const auto* flag = std::get_if<bool>(&value)) return *flag ? "true" : "false";
  return "null";
}

std::string cel_has_value(const std::string& object, const std::string& path, const FieldValue& value) {
  return cel_is_one_of(cel_field(object, path), {&value, 1});
}

std::string cel_is_idle(const std::string& object, const WorkloadType::Hold& hold) {
  auto held = cel_has_value(object, hold.path, hold.value);
  if (std::holds_alternative<std::monostate>(hold.cancel)) return "(" + held + ")";
  const auto cancelled = cel_has_value(object, hold.path, hold.cancel);
  if (hold.graceful.values.empty()) return fmt::format("({} || {})", held, cancelled);
  return fmt::format("({} || {} || {})", held, cancelled, cel_ends_without_cleanup(object, hold));
}

std::string cel_asks(const std::string& labels) {
  return core::cel_any(labels, "k", cel_key_asks());
}

std::string cel_asks_at(const std::string& object, const std::string& path) {
  return fmt::format("{}.exists(m, {})", cel_maps_at(object, path), cel_asks("m"));
}

std::string cel_maps_at(const std::string& object, const std::string& path) {
  constexpr std::string_view each = "[].";
  const auto list = path.find(each);
  if (list == std::string::npos) return fmt::format("[{}]", cel_or(cel_field(object, path), "{}"));
  // The API server keeps a null in an object whose type has no schema, so the list can be null.
  const auto elements = cel_or(cel_field(object, path.substr(0, list)), "null");
  const auto map_of_element = cel_or(cel_field("e", path.substr(list + each.size())), "{}");
  return fmt::format("({0} == null || size({0}) > {1} ? [] : {0}.map(e, {2}))", elements, max_hinted_templates,
                     map_of_element);
}

std::string cel_matches_any(const std::string& object, std::span<const MatchRule> rules) {
  std::vector<std::string> tests;
  for (const auto& rule : rules) {
    tests.push_back(cel_matches(object, rule));
    if (!rule.if_set.empty())
      tests.back() += fmt::format(" && {} != null", cel_or(cel_field(object, rule.if_set), "null"));
  }
  return fmt::format("({})", fmt::join(tests, " || "));
}

std::string cel_pod_count(const std::string& object, const WorkloadType::Count& count) {
  std::vector<std::string> factors;
  factors.reserve(count.product.size());
  const std::string owner = count.each.empty() ? object : "e";  // `e` is one element of the list count.each
  for (const auto& path : count.product) factors.push_back(fmt::format("int({})", cel_or(cel_field(owner, path), "1")));
  std::string product = fmt::to_string(fmt::join(factors, " * "));
  if (count.each.empty()) return product;
  return core::cel_map(cel_or(cel_field(object, count.each), "[]"), "e", product) + ".sum()";
}

std::string cel_kueue_waits(const std::string& annotations) {
  constexpr const char* spaces = R"([\s\v\x85\pZ]*)";  // what Go's strings.TrimSpace() removes
  // The cost grows with the pattern's length. Two searches in 256 KiB must stay below the limit of one expression.
  return fmt::format(R"({0}[?{1}].orValue('').matches(r'(^|,){2}\Q{3}\E{2}(,|$)'))", annotations,
                     core::cel_text(admission_annotation), spaces, admission_name);
}

std::string cel_job_labels(const std::string& object) {
  return fmt::format(
      "size({0}.?metadata.?labels.orValue({{}})) > 0 ? {0}.metadata.labels : "
      "{0}.?spec.?template.?metadata.?labels.orValue({{}})",
      object);
}

std::string cel_gates(const std::string& object) {
  return core::cel_map(object + ".?spec.?schedulingGates.orValue([])", "g", "string(g.name)");
}

std::string cel_is_our_gate(const std::string& name) {
  // The dot in front lets one test match both "sync.konductor.io/NAME" and "KIND.sync.konductor.io/NAME".
  return fmt::format("('.' + {}).contains('.{}')", name, prefix);
}

}  // namespace konductor::jobs
