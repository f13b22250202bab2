#include "jobs/manifests/annotation_checks.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/crd.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/keys.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iterator>
#include <utility>

namespace konductor::jobs {
namespace {

using Types = std::span<const WorkloadType>;

constexpr const char* duration = R"((([0-9]+\.?[0-9]*|\.[0-9]+)([dhms]|[mnu\x{b5}\x{3bc}]s))+)";

std::string value_of(const std::string& key) {  // CEL
  return fmt::format("string(variables.notes[{}])", core::cel_text(key));
}

/// CEL: the value matches the regular expression, in any letter case and between any white space.
std::string is_like(const std::string& key, const std::string& pattern) {
  return fmt::format(R"({}.matches(r'(?i)^\s*({})\s*$'))", value_of(key), pattern);
}

/// CEL: parse_integer() accepts the value, and the number is at least `minimum`.
std::string is_integer(const std::string& key, const char* minimum) {
  return fmt::format("{0} && int({1}.trim()) >= {2} && int({1}.trim()) <= 2147483647", is_like(key, "-?0*[0-9]{1,10}"),
                     value_of(key), minimum);
}

AnnotationCheck check(const std::string& key, const std::string& is_valid, const std::string& valid_values) {
  return {key, fmt::format("!({} in variables.notes) || {}", core::cel_text(key), is_valid),
          fmt::format("annotation {} must be {}", key, valid_values)};
}

std::string kinds_without(Types types, bool (*test)(const WorkloadType&)) {
  std::vector<std::string> names;
  for (const auto& type : types)
    if (!test(type)) names.push_back(type.kind);
  return core::cel_list(names);
}

/// Only the controller knows all kinds, and so only the controller checks the primitives that the Job names.
std::vector<AnnotationCheck> checks_of_on_close() {
  const auto has_no_zero_timeout = fmt::format("!({} in variables.notes) || {}.matches('[1-9]')",
                                               core::cel_text(timeout_annotation), value_of(timeout_annotation));
  return {check(on_close_annotation, "request.kind.group == 'batch'",
                "removed, because Konductor stops only batch/v1 Jobs at a closing"),
          check(on_close_annotation, fmt::format("!({} in variables.labels)", core::cel_text(queue_label)),
                "removed, because Kueue starts this Job, and would resume it at once"),
          check(on_close_annotation, is_like(on_close_annotation, "stop"),
                "stop. Without the annotation, the Job continues after a closing"),
          check(on_close_annotation, has_no_zero_timeout,
                "removed, because a Job with a timeout of 0s cannot wait for the next opening")};
}

std::vector<AnnotationCheck> checks_of_options(Types types) {
  const auto cannot_be_cancelled = kinds_without(types, [](const WorkloadType& type) { return type.can_be_failed(); });
  return {check(timeout_annotation, is_like(timeout_annotation, fmt::format("0|{}", duration)),
                "a duration such as 0s, 90m, 6h or 2d"),
          check(pending_timeout_annotation,
                fmt::format("{} || {} && {}.matches('[1-9]')", is_like(pending_timeout_annotation, "never"),
                            is_like(pending_timeout_annotation, duration), value_of(pending_timeout_annotation)),
                "a duration above zero, such as 15m or 2h, or never"),
          check(priority_annotation, is_integer(priority_annotation, "-2147483648"),
                "a whole number of 32 bits, in quotes. A higher number is served first"),
          check(on_failure_annotation, is_like(on_failure_annotation, "fail|wait"), "Fail or Wait"),
          check(on_replace_annotation, is_like(on_replace_annotation, "cancel|finish"), "Cancel or Finish"),
          check(on_replace_annotation,
                fmt::format("!(request.kind.kind in {}) || !{}", cannot_be_cancelled,
                            is_like(on_replace_annotation, "cancel")),
                "Finish, because Konductor cannot cancel a workload of this type"),
          check(replacement_annotation, is_like(replacement_annotation, "failed|terminatingorfailed"),
                "Failed or TerminatingOrFailed"),
          check(for_annotation, value_of(for_annotation) + R"(.matches(r'^[,\s]*[^,\s=/]+/'))",
                "a list of primitives, each as KIND/NAME")};
}

/// CEL: the workload names the kind in a label, or by its usual name in the for_annotation.
std::string names_kind(const core::KindDeclaration& kind) {
  std::vector<std::string> tests;
  for (const auto& name : label_names_of(kind)) tests.push_back(core::cel_text(prefix + name) + " in variables.labels");
  return fmt::format(R"({} || variables.notes[?{}].orValue('').matches(r'(?i)(^|[,\s])\Q{}\E/'))",
                     fmt::join(tests, " || "), core::cel_text(for_annotation), kind.display_name());
}

/// Returns a regular expression for the choices of the field, as kube::is_same_name() compares them.
std::string pattern_of_choices(const core::FieldDeclaration& field) {
  std::vector<std::string> patterns;
  for (const std::string& choice : field.choices) {
    std::string& pattern = patterns.emplace_back("[-_]*");
    for (const char c : choice) {
      if (c == '-' || c == '_') continue;
      // Any other character becomes a wildcard, so that it needs no escaping.
      pattern += std::isalnum(static_cast<unsigned char>(c)) != 0 ? fmt::format("{}[-_]*", c) : ".*";
    }
  }
  return fmt::to_string(fmt::join(patterns, "|"));
}

std::vector<AnnotationCheck> checks_of_kind(const core::KindDeclaration& kind, Types types) {
  std::vector<AnnotationCheck> checks;
  if (!kind.units_field.empty()) checks = units_checks(prefix + kind.units_field, types);
  if (const auto key = prefix + kind.wait.round_field; !kind.wait.round_field.empty())
    checks.push_back(check(key, is_integer(key, "1"), "a whole number of at least 1, in quotes"));
  for (const SettableField& field : settable_fields(kind)) {
    if (field.declared->choices.empty() || !field.for_all) continue;
    const std::string pattern = pattern_of_choices(*field.declared);
    const std::string choices = choices_text(*field.declared, " or ");
    checks.push_back(check(field.for_kind, is_like(field.for_kind, "|" + pattern), choices));
    checks.push_back(check(
        *field.for_all,
        fmt::format("{} in variables.notes || {}", core::cel_text(field.for_kind), is_like(*field.for_all, pattern)),
        choices));
  }
  for (auto& one : checks) one.passes += fmt::format(" || !({})", names_kind(kind));
  return checks;
}

}  // namespace

std::vector<AnnotationCheck> units_checks(const std::string& key, Types types) {
  const auto uncounted =
      kinds_without(types, [](const WorkloadType& type) { return !type.pods.count.product.empty(); });
  const auto is_for_each_pod = fmt::format("{} == '{}'", value_of(key), one_for_each_pod);
  return {check(key, fmt::format("!(request.kind.kind in {}) || {}", uncounted, is_integer(key, "1")),
                "a whole number of at least 1, in quotes. Konductor cannot count the Pods of this type"),
          check(key, fmt::format("{} || {}", is_for_each_pod, is_integer(key, "1")),
                "\"pods\" or a whole number of at least 1, in quotes")};
}

std::vector<AnnotationCheck> annotation_checks(std::span<const core::KindDeclaration> kinds, Types types) {
  auto checks = checks_of_options(types);
  std::ranges::move(checks_of_on_close(), std::back_inserter(checks));
  for (const auto& kind : core::sorted_by_name(kinds)) {
    std::ranges::move(checks_of_kind(kind, types), std::back_inserter(checks));
    // Only the plugin knows the syntax of the items.
    if (const auto key = prefix + kind.for_job.word; !kind.for_job.word.empty())
      checks.push_back(check(key, value_of(key) + R"(.matches(r'[^,\s]'))", "a list of objects, each as TYPE/NAME"));
  }
  return checks;
}

}  // namespace konductor::jobs
