#include "jobs/claims/requirements.hpp"

#include "core/model/acquisition_order.hpp"
#include "core/model/claim_list.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/eligibility.hpp"
#include "jobs/claims/ignored_annotations.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/claims/on_close.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <string_view>
#include <utility>

// requirements_of(), at the end of this file, reads labels or gates, then the lists in annotations, then rounds and
// claim fields. Each read_ function adds to a ParseState. `where` names the source of a requirement, for messages.
//
// A workload can name its primitives in three ways:
// - The label "sync.konductor.io/KIND: NAME", or for a Pod the scheduling gate "KIND.sync.konductor.io/NAME".
// - The for_annotation, which lists items KIND/NAME.
// - An annotation such as "sync.konductor.io/after", from whose items this controller creates an own primitive.
// The annotations apply only beside a label or gate of Konductor. The "wait marker" is one that names no primitive.
namespace konductor::jobs {
namespace {

using core::KindDeclaration;

constexpr std::size_t max_items = 1000;  // of a list in an annotation
constexpr const char* how_to_write_number = ": write a whole number from 1 to 2147483647, in quotes";

/// The requirements that have been read so far, and the first error, which is a message for users.
struct ParseState {
  std::vector<Requirement> requirements;
  std::optional<std::string> error;
  std::size_t of_labels = 0;  // how many requirements come from labels or scheduling gates; they are first

  /// Keeps only the first error.
  void refuse(std::string why) {
    if (!error) error = std::move(why);
  }
  /// Returns whether a requirement names the same primitive.
  [[nodiscard]] bool has(const Requirement& requirement) const {
    return std::ranges::any_of(requirements, [&](const auto& other) {
      return other.kind == requirement.kind && other.ns == requirement.ns && other.primitive == requirement.primitive;
    });
  }
};

std::optional<std::int64_t> parse_number(std::string_view text) {
  // An empty optional is less than any number, so text that is no number gives nothing too.
  const auto number = parse_integer(text);
  return number > 0 ? number : std::nullopt;
}

std::optional<std::int64_t> parse_units(std::string_view text, const Workload& workload) {
  if (text != one_for_each_pod) return parse_number(text);
  return workload.type->pods.count.product.empty() ? std::nullopt : std::optional(workload.pods);
}

std::string how_to_write_units(const Workload& workload) {
  if (workload.type->is_pod()) return how_to_write_number;
  if (!workload.type->pods.count.product.empty()) return fmt::format("{}, or \"pods\"", how_to_write_number);
  return fmt::format("{}. Konductor cannot count the Pods of a {}", how_to_write_number, workload.type->kind);
}

std::string names_of(Kinds kinds) {
  std::vector<std::string> names;
  names.reserve(kinds.size());
  for (const auto& kind : kinds) names.push_back(kind.display_name());
  return fmt::to_string(fmt::join(names, ", "));
}

const KindDeclaration* find_kind(std::string_view name, Kinds kinds) {
  const auto found = std::ranges::find_if(
      kinds, [name](const auto& kind) { return std::ranges::contains(label_names_of(kind), name); });
  return found == kinds.end() ? nullptr : &*found;
}

/// Returns the key of the label that the workload has for this kind, or else the usual one.
std::string label_for(const Workload& workload, const KindDeclaration& kind) {
  for (const auto& name : label_names_of(kind))
    if (workload.labels.contains(prefix + name)) return prefix + name;
  return prefix + kind.display_name();
}

std::optional<std::string> find_holding_problem(const KindDeclaration& kind, const Workload& workload) {
  // Only a kind that offers spec.lifetime has claims that last until they are released.
  if (kind.mode != core::Mode::granted || kind.offers_lifetime()) return std::nullopt;
  return fmt::format("a {} cannot hold the kind {}: its plugin has no claims that last until they are released",
                     workload.type->noun(), kind.names.singular);
}

void add(const Workload& workload, ParseState& state, const std::string& where, Requirement requirement) {
  if (const auto problem = kube::find_dns_label_problem(requirement.primitive))
    return state.refuse(fmt::format("{}: the name of the {} {}", where, requirement.kind->names.singular, *problem));
  if (const auto problem = find_holding_problem(*requirement.kind, workload))
    return state.refuse(fmt::format("{}: {}", where, *problem));
  if (state.has(requirement)) return state.refuse(fmt::format("{} names {} twice", where, to_string(requirement)));
  requirement.is_irrevocable = workload.type->is_pod();
  state.requirements.push_back(std::move(requirement));
}

/// Ignoring such a label would change what the workload asks for.
void refuse_as_label(const Workload& workload, const std::string& name, ParseState& state) {
  if (workload.labels.contains(name) && !workload.annotations.contains(name))
    state.refuse(name + " must be an annotation, not a label");
}

void add_with_units(const Workload& workload, ParseState& state, const std::string& where, Requirement requirement) {
  const std::string key = prefix + requirement.kind->units_field;
  refuse_as_label(workload, key, state);
  if (workload.has_annotation(key)) {
    const auto units = parse_units(workload.annotation(key), workload);
    if (!units)
      return state.refuse(fmt::format("annotation {} is {}{}", key, kube::quoted(workload.annotation(key)),
                                      how_to_write_units(workload)));
    requirement.units = *units;
  }
  add(workload, state, where, std::move(requirement));
}

void read_labels(const Workload& workload, Kinds kinds, ParseState& state) {
  for (const auto& kind : kinds) {
    const std::string name = label_for(workload, kind);
    const auto label = workload.labels.find(name);
    if (label == workload.labels.end()) {
      // Otherwise the workload would stay suspended, and nothing would say why.
      if (workload.suspended && workload.annotations.contains(name))
        state.refuse(name + " must be a label, not an annotation");
      continue;
    }
    add_with_units(workload, state, fmt::format("label {} is {}", name, kube::quoted(label->second)),
                   {.kind = &kind, .primitive = label->second});
  }
}

/// A Pod's requirements come from its gates. Its labels may be meant for its Job, which can inherit them.
void read_gates(const Workload& pod, Kinds kinds, ParseState& state) {
  for (const std::string& gate : pod.scheduling_gates) {
    const auto parts = parse_gate_name(gate);
    // read_lists() handles the wait marker.
    if (!parts || gate == wait_gate) continue;
    if (gate == malformed_label_gate) return state.refuse(explain_malformed_label(pod));
    const auto* kind = find_kind(parts->kind, kinds);
    if (kind == nullptr)
      return state.refuse(fmt::format(
          "scheduling gate {} names no kind that `konductor pods` has loaded. Write KIND.{}NAME. The kinds are: {}. {}",
          gate, prefix, names_of(kinds), gates_are_final));
    add_with_units(pod, state, "scheduling gate " + gate, {.kind = kind, .primitive = std::string(parts->name)});
  }
  for (const char* key : input_annotations) refuse_as_label(pod, key, state);
  for (const char* key : {until_annotation, ready_timeout_annotation}) refuse_as_label(pod, key, state);
}

/// Without this check, a workload with a misspelled label would stay suspended silently, or start too early.
void refuse_misspelled_labels(const Workload& workload, Kinds kinds, ParseState& state) {
  for (const auto& [key, value] : workload.labels) {
    if (key == run_label) continue;  // a copy of a started workload has it
    const auto slash = key.find('/');
    const auto name = key.substr(slash + 1);
    const bool is_known = prefix + name == wait_label || find_kind(name, kinds) != nullptr;
    const bool has_prefix = key.starts_with(prefix);
    const bool domain_looks_like_ours = slash != std::string::npos && key.find("konductor") < slash;
    if (std::ranges::contains(input_annotations, key))
      refuse_as_label(workload, key, state);
    else if (has_prefix && !is_known && !workload.annotations.contains(key))
      state.refuse(fmt::format("label {} names no kind that `konductor jobs` has loaded. The kinds are: {}", key,
                               names_of(kinds)));
    else if (const auto gate = parse_gate_name(key); gate && !has_prefix && state.requirements.empty())
      state.refuse(fmt::format("label {} is spelled like a scheduling gate: write {}{}: {}", key, prefix, gate->kind,
                               gate->name));
    else if (!has_prefix && is_known && domain_looks_like_ours)
      state.refuse(fmt::format("label {} must be called {}{}", key, prefix, name));
  }
}

/// Reads "NAME" or "NAMESPACE/NAME", the part after "KIND/". Returns an error message if it is invalid.
std::optional<std::string> read_path(std::string_view path, const Workload& workload, Requirement& requirement) {
  const auto slash = path.find('/');
  requirement.primitive = std::string(slash == std::string_view::npos ? path : path.substr(slash + 1));
  if (slash == std::string_view::npos) return std::nullopt;
  const std::string ns(path.substr(0, slash));
  if (ns == workload.name.ns) return std::nullopt;
  if (!requirement.kind->can_be_shared())
    return fmt::format("the {} must be in the {}'s own namespace, because other namespaces cannot use this kind",
                       requirement.kind->names.singular, workload.type->noun());
  if (const auto problem = kube::find_dns_label_problem(ns)) return "the namespace " + *problem;
  requirement.ns = ns;
  return std::nullopt;
}

std::string advice_on_item(std::string_view item, const Workload& workload, Kinds kinds) {
  // The item has "=" before any "/", or has neither character. So it looks like an option, such as "key=a".
  if (item.find('=') <= item.find('/')) return "An option must follow the KIND/NAME that it is for";
  std::string advice;
  for (const auto& kind : kinds)
    if (!kind.for_job.word.empty() && workload.has_annotation(for_annotation))  // else the list is a rule's
      advice = fmt::format("To wait for a Job or another object, move it to the annotation {}{}. ", prefix,
                           kind.for_job.word);
  return fmt::format("{}For another kind, give its plugin to `konductor {}`", advice, workload.type->program());
}

/// `source` begins each message.
void read_item(std::string_view source, core::ListedClaim item, const Workload& workload, Kinds kinds,
               ParseState& state) {
  const std::string where = fmt::format("{}{}", source, kube::quoted(item.text));
  const auto* kind = item.kind;
  if (kind == nullptr)
    return state.refuse(fmt::format("{} is not KIND/NAME of a primitive. {}. The kinds are: {}", where,
                                    advice_on_item(item.text, workload, kinds), names_of(kinds)));
  Requirement requirement{.kind = kind, .primitive = {}, .units = 1};
  if (const auto problem = read_path(item.path, workload, requirement))
    return state.refuse(fmt::format("{}: {}", where, *problem));
  for (const auto& option : item.options) {
    const std::string with = fmt::format("{} with {}: ", where, kube::quoted(option.text));
    const bool is_units = option.field.name == kube::in_lower_case(kind->units_field);
    const auto field = item_field(option.field, *kind);
    if (!is_units && !field) return state.refuse(with + field.error().detail);
    const bool is_repeated = is_units ? item.units.has_value() : requirement.fields.contains(field->first);
    if (is_repeated) return state.refuse(fmt::format("{}{} has one already", with, to_string(requirement)));
    if (is_units)
      item.units = option.field.value.value_or("");
    else
      requirement.fields.insert(*field);
  }
  if (item.units) {
    if (kind->units_field.empty()) return state.refuse(where + ": this kind has no units");
    const auto units = parse_units(*item.units, workload);
    if (!units) return state.refuse(where + how_to_write_units(workload));
    requirement.units = *units;
    return add(workload, state, where, std::move(requirement));
  }
  // If a label uses the annotation with the units, that annotation does not apply to list items.
  const bool is_for_label =
      std::ranges::any_of(std::span(state.requirements).first(state.of_labels),
                          [kind](const Requirement& other) { return other.kind->units_field == kind->units_field; });
  if (is_for_label) return add(workload, state, where, std::move(requirement));
  add_with_units(workload, state, where, std::move(requirement));
}

std::string wait_marker(const Workload& workload) {
  return workload.type->is_pod() ? fmt::format("scheduling gate {}", wait_gate) : fmt::format("label {}", wait_label);
}

bool has_wait_marker(const Workload& workload) {
  if (workload.type->is_pod()) return std::ranges::contains(workload.scheduling_gates, wait_gate);
  return workload.labels.contains(wait_label);
}

bool has_a_label(const Workload& workload, Kinds kinds) {
  const auto is_named = [&](const auto& kind) { return workload.labels.contains(label_for(workload, kind)); };
  return workload.labels.contains(wait_label) || std::ranges::any_of(kinds, is_named);
}

/// Returns the items of a list in an annotation. The list applies only if the workload also `has_label`.
std::vector<std::string> items_of(const Workload& workload, const std::string& key, bool has_label, ParseState& state) {
  if (!workload.has_annotation(key)) return {};
  auto items = split_list(workload.annotation(key));
  if (!has_label) {
    if (workload.suspended)
      state.refuse(fmt::format("it has the annotation {}, but no {}", key, wait_marker(workload)));
  } else if (items.empty()) {
    state.refuse(
        fmt::format("annotation {} is empty: list what the {} waits for, as KIND/NAME", key, workload.type->noun()));
  } else if (items.size() > max_items) {
    state.refuse(fmt::format("annotation {} has {} items, and the limit is {}", key, items.size(), max_items));
  } else {
    return items;
  }
  return {};
}

/// An own primitive remembers that an item was met, so the workload could start after the item's primitive has closed
/// again. So an item that only names a primitive of a kind that `closes` is read like an item of the for_annotation.
/// Returns whether the item is of that sort.
bool read_closing_item(const std::string& key, const std::string& text, const Workload& workload, Kinds kinds,
                       ParseState& state) {
  const auto slash = text.find('/');
  if (slash == std::string::npos || text.find_first_of("=:@{") != std::string::npos) return false;
  std::string type = kube::in_lower_case(text.substr(0, slash));
  // As in kubectl, the type may be written KIND.VERSION.GROUP.
  constexpr std::string_view version = ".v1";
  if (const auto at = type.find(fmt::format("{}.", version)); at != std::string::npos) type.erase(at, version.size());
  const auto* kind = core::kind_named(kinds, type);
  if (kind == nullptr || !kind->closes) return false;
  const std::string where = fmt::format("annotation {}: {}", key, kube::quoted(text));
  Requirement requirement{.kind = kind, .primitive = {}};
  if (const auto problem = read_path(std::string_view(text).substr(slash + 1), workload, requirement))
    state.refuse(fmt::format("{}: {}", where, *problem));
  else if (!state.has(requirement))
    add(workload, state, where, std::move(requirement));
  return true;
}

void read_lists(const Workload& workload, Kinds kinds, bool has_label, ParseState& state) {
  std::vector<std::string> keys = {for_annotation};
  state.of_labels = state.requirements.size();
  const auto for_items = items_of(workload, for_annotation, has_label, state);
  for (auto& item : core::parse_claim_list(for_items, kinds))
    read_item(fmt::format("annotation {}: ", for_annotation), std::move(item), workload, kinds, state);
  for (const auto& kind : kinds) {
    if (kind.for_job.word.empty()) continue;
    const auto& key = keys.emplace_back(prefix + kind.for_job.word);
    refuse_as_label(workload, key, state);
    std::vector<std::string> items;
    for (std::string& item : items_of(workload, key, has_label, state))
      if (!read_closing_item(key, item, workload, kinds, state)) items.push_back(std::move(item));
    if (!items.empty())
      state.requirements.push_back({.kind = &kind,
                                    .primitive = name_of_own_primitive(workload),
                                    .items = std::move(items),
                                    .spec_changes = workload.spec_changes});
  }
  const bool has_list = std::ranges::any_of(keys, [&](const auto& key) { return workload.has_annotation(key); });
  if (has_wait_marker(workload) && !has_list)
    state.refuse(fmt::format("it has the {}, but no annotation {}", wait_marker(workload), fmt::join(keys, " or ")));
}

void read_rounds(const Workload& workload, ParseState& state) {
  for (auto& requirement : state.requirements) {
    const auto& field = requirement.kind->wait.round_field;
    if (field.empty()) continue;
    refuse_as_label(workload, prefix + field, state);
    const auto text = workload.annotations.find(prefix + field);
    if (text == workload.annotations.end()) continue;
    const auto round = parse_number(text->second);
    if (!round)
      return state.refuse(
          fmt::format("annotation {} is {}{}", text->first, kube::quoted(text->second), how_to_write_number));
    requirement.round = *round;
  }
}

void read_grants(const Workload& workload, ParseState& state) {
  std::vector<const KindDeclaration*> named;
  for (const auto& requirement : state.requirements)
    if (!std::ranges::contains(named, requirement.kind)) named.push_back(requirement.kind);
  for (auto& requirement : state.requirements) {
    const auto& kind = *requirement.kind;
    auto fields = fields_of(workload, requirement, named);
    if (!fields) return state.refuse(fields.error().detail);
    // At this point `requirement.fields` has only the options of its list item, and `fields` also has the annotations.
    requirement.shares_identity =
        fields->contains(kind.identity_field) && !requirement.fields.contains(kind.identity_field);
    requirement.fields = std::move(*fields);
    const auto conflicts = [&](const Requirement& other) {
      return &other != &requirement && ((kind.holders_report && other.kind->holders_report) ||
                                        (!kind.given_word.empty() && kind.given_word == other.kind->given_word));
    };
    if (const auto rival = std::ranges::find_if(state.requirements, conflicts); rival != state.requirements.end())
      return state.refuse(
          fmt::format("it names {} and {}, but can have only one of them", to_string(requirement), to_string(*rival)));
    if (const auto problem = find_pod_annotation_problem(workload);
        problem && !kind.given_word.empty() && workload.suspended)
      state.refuse(fmt::format("its Pods cannot be told which {} {} grants, because {}", kind.given_word,
                               to_string(requirement), *problem));
  }
}

}  // namespace

bool Requirement::is_current() const {
  if (watched == nullptr) return false;
  if (!is_own()) return true;
  const bool has_same_items = watched->state.items == fingerprint(items_text());
  return has_same_items && watched->state.spec_changes == spec_changes;
}

std::string Requirement::items_text() const {
  return fmt::to_string(fmt::join(items, ", "));
}

std::string Requirement::spec_version() const {
  return watched == nullptr ? "" : fmt::format("{}/{}", watched->state.uid, watched->state.observed_generation);
}

bool is_decided_on_claim(const Requirement& requirement) {
  const auto mode = requirement.kind->mode;
  return mode == core::Mode::granted || (mode == core::Mode::counted && !requirement.ns.empty());
}

bool must_be_open(const KindDeclaration& kind) {
  return kind.mode != core::Mode::granted || kind.closes;
}

bool is_read_across_namespaces(const KindDeclaration& kind) {
  return (kind.mode == core::Mode::observed || kind.closes) && kind.can_be_shared();
}

bool is_watched(const KindDeclaration& kind, const WorkloadType& type) {
  // `konductor pods` also watches primitives that grant, to see changes of their specs. A Pod cannot hold a kind with
  // `holders_report`, so that kind needs no watch.
  return must_be_open(kind) || (type.is_pod() && !kind.holders_report);
}

std::vector<std::string> label_names_of(const KindDeclaration& kind) {
  if (kind.yields_name || kind.group == core::api_group) return {kind.display_name()};
  return {kind.display_name(), kind.full_name()};
}

std::string to_string(const Requirement& requirement) {
  if (requirement.ns.empty()) return fmt::format("{} {}", requirement.kind->display_name(), requirement.primitive);
  return fmt::format("{} {}/{}", requirement.kind->display_name(), requirement.ns, requirement.primitive);
}

Result<std::vector<Requirement>> parse_requirement_list(std::span<const std::string> items, const Workload& workload,
                                                        Kinds kinds) {
  if (items.empty() || items.size() > max_items)
    return std::unexpected(Error{
        Errc::invalid, fmt::format("the list has {} items: write 1 to {}, as KIND/NAME", items.size(), max_items)});
  ParseState state;
  for (auto& item : core::parse_claim_list(items, kinds))
    read_item(/*source=*/"", std::move(item), workload, kinds, state);
  if (state.error) return std::unexpected(Error{Errc::invalid, *state.error});
  return std::move(state.requirements);
}

void sort_for_acquisition(std::vector<Requirement>& requirements, const Workload& workload) {
  std::ranges::sort(requirements, {}, [&workload](const Requirement& requirement) {
    const auto& ns = requirement.namespace_for(workload);
    return std::pair(!requirement.is_own(), core::acquisition_rank(*requirement.kind, ns, requirement.primitive));
  });
}

Requirements requirements_of(const Workload& workload, Kinds kinds) {
  if (is_gated_by_rule(workload)) return requirements_under_rules(workload, kinds);
  const bool is_pod = workload.type->is_pod();
  // The claims of a child belong to its parent workload.
  if (auto idle = is_pod ? requirements_of_idle_pod(workload) : std::nullopt) return std::move(*idle);
  if (workload.has_annotation(stop_annotation) || workload.is_child()) return {};
  if (workload.too_large)
    return {
        {}, core::PlanEvent{/*warning=*/true, invalid_request, *workload.too_large}, wait_options_of(workload).options};
  const bool has_label = is_pod || has_a_label(workload, kinds);
  if (auto idle = requirements_left_to_kueue(workload, has_label)) return std::move(*idle);
  ParseState state;
  if (is_pod)
    read_gates(workload, kinds, state);
  else
    read_labels(workload, kinds, state);
  read_lists(workload, kinds, has_label, state);
  read_rounds(workload, state);
  read_grants(workload, state);
  if (workload.suspended && !is_pod) refuse_misspelled_labels(workload, kinds, state);
  if (const auto reason = find_reason_not_to_wait(workload); reason && !state.requirements.empty())
    state.refuse(*reason);
  const auto [options, error] = has_label ? wait_options_of(workload) : ParsedWaitOptions{};
  if (error) state.refuse(*error);
  const auto problem = is_pod ? find_pod_requirement_problem(workload, state.requirements, options)
                              : find_on_close_problem(state.requirements, options);
  if (problem) state.refuse(*problem);
  if (state.error) return {{}, core::PlanEvent{/*warning=*/true, invalid_request, *state.error}, options};
  if (auto event = other_gates_event(workload)) return {{}, std::move(event), options};
  if (!state.requirements.empty() && !workload.wants_pods)
    return {{},
            core::PlanEvent{/*warning=*/false, core::waiting_reason,
                            "it runs no Pods, because its parallelism or its completions are 0"},
            options};
  sort_for_acquisition(state.requirements, workload);
  Requirements result{std::move(state.requirements), {}, options};
  result.ignored = ignored_annotations(workload, kinds, result.all);
  result.nothing_taken = find_nothing_taken_warning(result.all, kinds);
  return result;
}

}  // namespace konductor::jobs
