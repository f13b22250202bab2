// `kondctl plugin verify` loads one plugin, checks its declarations, and runs its decisions in a child process. A fault
// fails the verification. A note does not: most notes name a check that could not be made.
#include "core/loader/plugin_process.hpp"
#include "core/loader/plugin_registry.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verify/decisions.hpp"
#include "kondctl/verify/declarations.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_text.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_spec_bytes = std::size_t{1} << 20U;

struct PassedKind {
  std::string name;
  std::size_t decisions = 0;
  std::size_t worlds = 0;
  std::optional<std::size_t> grants;  // empty for a kind that grants no claims
};

struct Verification {
  std::vector<PassedKind> passed;
  std::vector<std::string> faults;
  std::vector<std::string> notes;
};

Result<core::PluginRegistry> load_in_child(const std::string& file, std::span<const std::string> trusted,
                                           const core::ChildSettings& settings) {
  const std::size_t slash = file.rfind('/');
  const std::vector<std::string> directory{slash == std::string::npos ? "." : file.substr(0, slash + 1)};
  // The first of the returned directories is that of the file. It is marked as trusted if `trusted` has it.
  auto plugin = core::load_plugin(file, core::plugin_directories(directory, trusted, {}, {}).front(), kube::thread_now);
  if (!plugin) return std::unexpected(plugin.error());
  core::PluginRegistry registry;
  registry.loaded.push_back(std::move(*plugin));
  core::decide_in_children(registry, settings);
  return registry;
}

std::string rounding_message(const verify::RoundedInteger& rounded) {
  return fmt::format(
      "decide stores {} in {}. This integer does not fit into an int64, so the API server rounds it to {}. The next "
      "decision reads another value, which can stall the primitive. Store the value as a string",
      rounded.written, rounded.path, rounded.stored);
}

void verify_kind(const core::KindDeclaration& kind, const verify::DecisionReport& report, bool has_spec,
                 Verification& result) {
  std::vector<std::string> faults = verify::check_declarations(kind);
  if (report.fault) {
    faults.push_back(fmt::format("{} ({})", *report.fault, report.input));
    if (report.rounded) faults.push_back(rounding_message(*report.rounded));
  } else if (report.worlds == 0 && has_spec) {
    faults.push_back(
        fmt::format("decide does not understand the spec of --spec. Its last answer was: {}", report.refusal));
  } else if (report.worlds == 0) {
    faults.push_back(
        fmt::format("decide understands none of the generated specs: give one with --spec. Its last answer was: {}",
                    report.refusal));
  }
  for (const std::string& fault : faults) result.faults.push_back(kind.full_name() + ": " + fault);
  if (!faults.empty()) return;
  // A plugin that never compares the integer works with the rounded one, so this alone is no fault.
  if (report.rounded) result.notes.push_back(kind.full_name() + ": " + rounding_message(*report.rounded));
  const bool grants_claims = kind.mode == core::Mode::granted;
  if (grants_claims && report.grants == 0)
    result.notes.push_back(fmt::format(
        "{} granted no claim, so its limit was not checked. Give a spec under which it grants with --spec. If it "
        "grants only at certain times, decide must ask for the next such time with look_again_at",
        kind.full_name()));
  if (grants_claims && !report.has_usage)
    result.notes.push_back(kind.full_name() + " states no usage in its facts, so its limit was not checked");
  if (kind.closes && !report.was_closed)
    result.notes.push_back(fmt::format(
        "{} was never closed while a claim waited, so it was not checked that it grants nothing then. Give a spec that "
        "closes with --spec",
        kind.full_name()));
  result.passed.push_back(
      {kind.full_name(), report.decisions, report.worlds, grants_claims ? std::optional(report.grants) : std::nullopt});
}

std::string summary_of(const PassedKind& kind) {
  return fmt::format("{}: {} decisions in {} worlds", kind.name, kind.decisions, kind.worlds);
}

std::string passed_line(const PassedKind& kind, std::int64_t seed) {
  if (!kind.grants) return fmt::format("passed: {}, seed {}\n", summary_of(kind), seed);
  return fmt::format("passed: {}, {} grant{}, seed {}\n", summary_of(kind), *kind.grants, *kind.grants == 1 ? "" : "s",
                     seed);
}

nlohmann::json structured_result(const Verification& result, std::int64_t seed) {
  using nlohmann::json;
  json output{{"seed", seed},
              {"passed", json::array()},
              {"faults", json::array()},
              {"grants", json::object()},
              {"notes", json::array()}};
  for (const PassedKind& kind : result.passed) {
    output["passed"].push_back(summary_of(kind));
    if (kind.grants) output["grants"][kind.name] = *kind.grants;
  }
  for (const std::string& fault : result.faults) output["faults"].push_back(kube::visible(fault));
  for (const std::string& note : result.notes) output["notes"].push_back(kube::visible(note));
  return output;
}

Verification verify_kinds(std::span<const core::KindDeclaration> kinds, std::uint64_t seed, const std::string& spec) {
  std::vector<verify::DecisionReport> reports;
  bool spec_is_used = false;
  for (const core::KindDeclaration& kind : kinds) {
    reports.push_back(verify::check_decisions(kind, seed, spec));
    spec_is_used = spec_is_used || (!spec.empty() && reports.back().worlds > 0);
  }
  Verification result;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    // --spec applies to the kinds that accept it. The plugin's other kinds get generated specs.
    const bool spec_is_for_another_kind = spec_is_used && reports[i].worlds == 0 && !reports[i].fault;
    if (spec_is_for_another_kind) reports[i] = verify::check_decisions(kinds[i], seed);
    verify_kind(kinds[i], reports[i], /*has_spec=*/!spec.empty() && !spec_is_for_another_kind, result);
  }
  return result;
}

}  // namespace

ExitCode verify_plugin(const PluginVerifyOptions& options, Format format, std::span<const std::string> trusted,
                       Console& console) {
  const auto seed = parse_integer_flag("seed", options.seed.empty() ? "1" : options.seed,
                                       {0, std::numeric_limits<std::int64_t>::max()});
  if (!seed) return report(console, seed.error());
  if (!options.spec.empty()) {
    const auto spec = kube::parse_object(options.spec, max_spec_bytes);
    if (!spec) return report(console, {Errc::bad_config, "--spec " + spec.error().detail});
  }
  Verification result;
  std::string warning;  // about a leak, or a crash that did not recur in a new process
  const core::ChildSettings settings{[&warning](const core::PluginWarning& given) { warning = given.message; }};
  if (const auto plugins = load_in_child(options.file, trusted, settings)) {
    result = verify_kinds(plugins->kinds(), static_cast<std::uint64_t>(*seed), options.spec);
    // Such a warning fails the whole plugin, even if each kind has passed.
    if (result.faults.empty() && !warning.empty()) result = {/*passed=*/{}, /*faults=*/{warning}, /*notes=*/{}};
  } else {
    result.faults.push_back(plugins.error().detail);
  }

  if (is_structured(format)) {
    console.print(to_text(structured_result(result, *seed), format));
  } else {
    for (const PassedKind& kind : result.passed) console.print(passed_line(kind, *seed));
    for (const std::string& line : result.faults) console.print(fmt::format("failed: {}\n", kube::visible(line)));
  }
  for (const std::string& note : result.notes) console.note(note);
  if (result.faults.empty()) return ExitCode::done;
  console.error(fmt::format("{} has failed the verification with --seed {}", options.file, *seed));
  return ExitCode::failed;
}

}  // namespace konductor::kondctl
