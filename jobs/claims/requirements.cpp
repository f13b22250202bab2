#include "jobs/claims/requirements.hpp"

#include "core/model/acquisition_order.hpp"
#include "core/model/claim_list.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/eligibility.hpp"
#include "jobs/claims/ignored_annotations.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

namespace konductor::jobs {
namespace {

using core::KindDeclaration;
using Kinds = std::span<const KindDeclaration>;

constexpr std::size_t most_items = 1000;  // of a list in an annotation
constexpr const char* how_to_write_number = ": write a whole number from 1 to 2147483647, in quotes";

/// A reader that stops at the first mistake. Its text is the message for people.
struct Reading {
  std::vector<Requirement> needs;
  std::string error;
  std::size_t of_labels = 0;  // the first needs; those of a Pod come from its scheduling gates

  void refuse(std::string why) {
    if (error.empty()) error = std::move(why);
  }
};

std::optional<std::int64_t> parse_number(std::string_view text) {
  const auto number = parse_integer(text);
  return number > 0 ? number : std::nullopt;
}

std::optional<std::int64_t> parse_units(std::string_view text, const Workload& job) {
  if (text != one_for_each_pod) return parse_number(text);
  return job.type->pods.count.product.empty() ? std::nullopt : std::optional(job.pods);
}

std::string how_to_write_units(const Workload& job) {
  if (job.type->is_pod()) return how_to_write_number;
  if (!job.type->pods.count.product.empty()) return how_to_write_number + std::string(", or \"pods\"");
  return fmt::format("{}. Konductor cannot count the Pods of a {}", how_to_write_number, job.type->kind);
}

std::string names_of(Kinds kinds) {
  std::string names;
  for (const auto& kind : kinds) names += (names.empty() ? "" : ", ") + kind.display_name();
  return names;
}

const KindDeclaration* kind_called(std::string_view word, Kinds kinds) {
  const auto found =
      std::ranges::find_if(kinds, [word](const auto& kind) { return std::ranges::count(words_of(kind), word) > 0; });
  return found == kinds.end() ? nullptr : &*found;
}

/// Returns the key of the label that the Job has for this kind, or else the usual one.
std::string label_for(const Workload& job, const KindDeclaration& kind) {
  for (const auto& word : words_of(kind))
    if (job.labels.contains(prefix + word)) return prefix + word;
  return prefix + kind.display_name();
}

/// Returns why a claim of this kind could end while the Job still runs. Empty if it cannot.
std::string why_not_kept(const KindDeclaration& kind, const Workload& job) {
  if (kind.mode != core::Mode::granted || kind.offers_lifetime()) return {};
  return fmt::format("a {} cannot hold the kind {}: its plugin has no claims that last until they are released",
                     job.type->noun(), kind.names.singular);
}

void add(const Workload& job, Reading& reading, const std::string& where, Requirement need) {
  if (const auto why = kube::why_not_dns_label(need.primitive); !why.empty())
    return reading.refuse(where + ": the name of the " + need.kind->names.singular + " " + why);
  if (const auto why = why_not_kept(*need.kind, job); !why.empty()) return reading.refuse(where + ": " + why);
  const bool is_double = std::ranges::any_of(reading.needs, [&need](const Requirement& other) {
    return other.kind == need.kind && other.ns == need.ns && other.primitive == need.primitive;
  });
  if (is_double) return reading.refuse(where + " names " + to_string(need) + " twice");
  need.is_irrevocable = job.type->is_pod();
  reading.needs.push_back(std::move(need));
}

/// Refuses a label where only an annotation counts: the Job would ask for something else than its author meant.
void refuse_as_label(const Workload& job, const std::string& name, Reading& reading) {
  if (job.labels.contains(name) && !job.annotations.contains(name))
    reading.refuse(name + " must be an annotation, not a label");
}

/// Adds the need of a label or a scheduling gate. An annotation has its units.
void add_with_units(const Workload& job, Reading& reading, const std::string& where, Requirement need) {
  const std::string key = prefix + need.kind->units_field;
  refuse_as_label(job, key, reading);
  if (job.has_annotation(key)) {
    const auto units = parse_units(job.annotation(key), job);
    if (!units)
      return reading.refuse("annotation " + key + " is " + kube::quoted(job.annotation(key)) + how_to_write_units(job));
    need.units = *units;
  }
  add(job, reading, where, std::move(need));
}

void read_labels(const Workload& job, Kinds kinds, Reading& reading) {
  for (const auto& kind : kinds) {
    const std::string name = label_for(job, kind);
    const auto label = job.labels.find(name);
    if (label == job.labels.end()) {
      // Otherwise the Job would stay suspended, and nothing would say why.
      if (job.suspended && job.annotations.contains(name)) reading.refuse(name + " must be a label, not an annotation");
      continue;
    }
    add_with_units(job, reading, "label " + name + " is " + kube::quoted(label->second),
                   {.kind = &kind, .primitive = label->second});
  }
}

/// A Pod's labels name no needs: a Job without labels inherits those of its template.
void read_gates(const Workload& pod, Kinds kinds, Reading& reading) {
  for (const std::string& gate : pod.scheduling_gates) {
    const auto parts = parse_gate_name(gate);
    if (!parts || gate == wait_gate) continue;
    const auto* kind = kind_called(parts->kind, kinds);
    if (kind == nullptr) {
      return reading.refuse(fmt::format(
          "scheduling gate {} names no kind that `konductor pods` has loaded. Write KIND.{}NAME. The kinds are: {}. {}",
          gate, prefix, names_of(kinds), gates_are_final));
    }
    add_with_units(pod, reading, "scheduling gate " + gate, {.kind = kind, .primitive = std::string(parts->name)});
  }
  for (const char* key : input_annotations) refuse_as_label(pod, key, reading);
  for (const char* key : {until_annotation, ready_timeout_annotation}) refuse_as_label(pod, key, reading);
}

/// Refuses a label of Konductor that names nothing. The Job would stay suspended without a word, or start too early.
void refuse_misspelt_labels(const Workload& job, Kinds kinds, Reading& reading) {
  for (const auto& [key, value] : job.labels) {
    if (key == run_label) continue;  // a copy of a started Job has it
    const auto slash = key.find('/');
    const auto name = key.substr(slash + 1);
    const bool is_known = prefix + name == wait_label || kind_called(name, kinds) != nullptr;
    const bool has_prefix = key.starts_with(prefix);
    if (std::ranges::count(input_annotations, key) > 0) {
      refuse_as_label(job, key, reading);
    } else if (has_prefix && !is_known && !job.annotations.contains(key)) {
      reading.refuse("label " + key +
                     " names no kind that `konductor jobs` has loaded. The kinds are: " + names_of(kinds));
    } else if (const auto gate = parse_gate_name(key); gate && !has_prefix && reading.needs.empty()) {
      reading.refuse(fmt::format("label {} is spelled like a scheduling gate: write {}{}: {}", key, prefix, gate->kind,
                                 gate->name));
    } else if (!has_prefix && is_known && slash != std::string::npos && key.find("konductor") < slash) {
      reading.refuse("label " + key + " must be called " + prefix + name);
    }
  }
}

/// Reads the part behind "KIND/": "NAME" or "NAMESPACE/NAME". Returns why the Job cannot ask for that, or an empty
/// text.
std::string read_path(std::string_view path, const Workload& job, Requirement& need) {
  const auto slash = path.find('/');
  if (slash == std::string_view::npos) {
    need.primitive = std::string(path);
    return {};
  }
  const std::string ns(path.substr(0, slash));
  need.primitive = std::string(path.substr(slash + 1));
  if (ns == job.name.ns) return {};
  if (!need.kind->can_be_shared())
    return fmt::format("the {} must be in the {}'s own namespace, because other namespaces cannot use this kind",
                       need.kind->names.singular, job.type->noun());
  if (auto why = kube::why_not_dns_label(ns); !why.empty()) return "the namespace " + why;
  need.ns = ns;
  return {};
}

/// Returns what to write instead of an item that names no kind.
std::string advice_on_item(std::string_view item, const Workload& job, Kinds kinds) {
  if (item.find('=') <= item.find('/')) return "An option must follow the KIND/NAME that it is for";
  std::string advice;
  for (const auto& kind : kinds)
    if (!kind.for_job.word.empty())
      advice = fmt::format("To wait for a Job or another object, move it to the annotation {}{}. ", prefix,
                           kind.for_job.word);
  return fmt::format("{}For another kind, give its plugin to `konductor {}`", advice, job.type->program());
}

void read_item(core::ListedClaim item, const Workload& job, Kinds kinds, Reading& reading) {
  const std::string where = fmt::format("annotation {}: {}", for_annotation, kube::quoted(item.text));
  const auto* kind = item.kind;
  if (kind == nullptr)
    return reading.refuse(fmt::format("{} is not KIND/NAME of a primitive. {}. The kinds are: {}", where,
                                      advice_on_item(item.text, job, kinds), names_of(kinds)));
  Requirement need{.kind = kind, .primitive = {}, .units = 1};
  if (const auto why = read_path(item.path, job, need); !why.empty()) return reading.refuse(where + ": " + why);
  for (const auto& option : item.options) {
    const std::string with = fmt::format("{} with {}: ", where, kube::quoted(option.text));
    const bool is_units = option.field.name == kube::in_lower_case(kind->units_field);
    const auto field = item_field(option.field, *kind);
    if (!is_units && !field) return reading.refuse(with + field.error().detail);
    if (is_units ? item.units.has_value() : !need.fields.insert(*field).second)
      return reading.refuse(with + to_string(need) + " has one already");
    if (is_units) item.units = option.field.value.value_or("");
  }
  if (item.units) {
    const auto units = parse_units(*item.units, job);
    if (!units || kind->units_field.empty())
      return reading.refuse(where + (kind->units_field.empty() ? ": this kind has no units" : how_to_write_units(job)));
    need.units = *units;
    return add(job, reading, where, std::move(need));
  }
  // The annotation with the units belongs to a label that reads it. Without such a label it can only mean the list.
  const bool is_for_label =
      std::ranges::any_of(std::span(reading.needs).first(reading.of_labels),
                          [kind](const Requirement& one) { return one.kind->units_field == kind->units_field; });
  (is_for_label ? add : add_with_units)(job, reading, where, std::move(need));
}

/// Returns what makes a workload wait for the lists in its annotations, for messages.
std::string wait_sign(const Workload& job) {
  return job.type->is_pod() ? fmt::format("scheduling gate {}", wait_gate) : fmt::format("label {}", wait_label);
}

bool has_wait_sign(const Workload& job) {
  return job.type->is_pod() ? std::ranges::count(job.scheduling_gates, wait_gate) > 0 : job.labels.contains(wait_label);
}

bool has_a_label(const Workload& job, Kinds kinds) {
  return job.labels.contains(wait_label) ||
         std::ranges::any_of(kinds, [&job](const auto& kind) { return job.labels.contains(label_for(job, kind)); });
}

/// Returns the items of an annotation, which count only beside a label.
std::vector<std::string> items_of(const Workload& job, const std::string& key, bool has_label, Reading& reading) {
  if (!job.has_annotation(key)) return {};
  auto items = split_list(job.annotation(key));
  if (!has_label) {
    if (job.suspended) reading.refuse(fmt::format("it has the annotation {}, but no {}", key, wait_sign(job)));
  } else if (items.empty()) {
    reading.refuse(
        fmt::format("annotation {} is empty: list what the {} waits for, as KIND/NAME", key, job.type->noun()));
  } else if (items.size() > most_items) {
    reading.refuse(fmt::format("annotation {} has {} items, and the limit is {}", key, items.size(), most_items));
  } else {
    return items;
  }
  return {};
}

void read_lists(const Workload& job, Kinds kinds, bool has_label, Reading& reading) {
  std::vector<std::string> keys = {for_annotation};
  reading.of_labels = reading.needs.size();
  for (auto& item : core::parse_claim_list(items_of(job, for_annotation, has_wait_sign(job), reading), kinds))
    read_item(std::move(item), job, kinds, reading);
  for (const auto& kind : kinds) {
    if (kind.for_job.word.empty()) continue;
    const auto& key = keys.emplace_back(prefix + kind.for_job.word);
    refuse_as_label(job, key, reading);
    auto items = items_of(job, key, has_label, reading);
    if (!items.empty())
      reading.needs.push_back({.kind = &kind, .primitive = name_of_own_primitive(job), .items = std::move(items)});
  }
  const bool has_list = std::ranges::any_of(keys, [&job](const auto& key) { return job.has_annotation(key); });
  if (has_wait_sign(job) && !has_list)
    reading.refuse(fmt::format("it has the {}, but no annotation {}", wait_sign(job), joined(keys, " or ")));
}

/// Kinds with rounds serve a claim in the round that it names.
void read_rounds(const Workload& job, Reading& reading) {
  for (auto& need : reading.needs) {
    const auto& field = need.kind->wait.round_field;
    if (field.empty()) continue;
    refuse_as_label(job, prefix + field, reading);
    const auto text = job.annotations.find(prefix + field);
    if (text == job.annotations.end()) continue;
    const auto round = parse_number(text->second);
    if (!round)
      return reading.refuse("annotation " + text->first + " is " + kube::quoted(text->second) + how_to_write_number);
    need.round = *round;
  }
}

/// Reads the fields of the Job's claims, and refuses grants that this Job could not use.
void read_grants(const Workload& job, Reading& reading) {
  const auto& needs = reading.needs;
  for (auto& need : reading.needs) {
    const auto& kind = *need.kind;
    auto fields = fields_of(job, kind);
    if (!fields) return reading.refuse(fields.error().detail);
    need.shares_identity = fields->contains(kind.identity_field) && !need.fields.contains(kind.identity_field);
    for (const auto& [name, value] : need.fields) {
      fields->erase(name);
      if (!value.empty()) fields->emplace(name, value);
    }
    need.fields = std::move(*fields);
    const auto is_rival = [&](const Requirement& other) {
      return &other != &need && ((kind.holders_report && other.kind->holders_report) ||
                                 (!kind.given_word.empty() && kind.given_word == other.kind->given_word));
    };
    if (const auto rival = std::ranges::find_if(needs, is_rival); rival != needs.end())
      return reading.refuse(
          fmt::format("it names {} and {}, but can have only one of them", to_string(need), to_string(*rival)));
    if (const auto why = why_pods_cannot_be_told(job); !kind.given_word.empty() && job.suspended && !why.empty())
      reading.refuse(
          fmt::format("its Pods cannot be told which {} {} grants, because {}", kind.given_word, to_string(need), why));
  }
}

}  // namespace

bool Requirement::is_current() const {
  return watched != nullptr && (!is_own() || watched->state.items == fingerprint(joined(items)));
}

std::string Requirement::spec_version() const {
  return watched == nullptr ? "" : fmt::format("{}/{}", watched->state.uid, watched->state.observed_generation);
}

bool is_answered_on_claim(const Requirement& need) {
  const auto mode = need.kind->mode;
  return mode == core::Mode::granted || (mode == core::Mode::counted && !need.ns.empty());
}

bool is_seen_elsewhere(const KindDeclaration& kind) {
  return kind.mode == core::Mode::observed && kind.can_be_shared();
}

bool is_watched(const KindDeclaration& kind, const WorkloadType& type) {
  return kind.mode != core::Mode::granted || (type.is_pod() && !kind.holders_report);
}

std::vector<std::string> words_of(const KindDeclaration& kind) {
  if (kind.yields_name || kind.group == core::api_group) return {kind.display_name()};
  return {kind.display_name(), kind.full_name()};
}

std::string to_string(const Requirement& need) {
  return need.kind->display_name() + " " + (need.ns.empty() ? "" : need.ns + "/") + need.primitive;
}

Requirements requirements_of(const Workload& job, Kinds kinds) {
  const bool is_pod = job.type->is_pod();
  if (auto settled = is_pod ? needs_of_idle_pod(job) : std::nullopt) return std::move(*settled);
  if (job.has_annotation(stop_annotation) || job.is_child()) return {};
  if (!job.too_large.empty()) return {{}, {true, invalid_request, job.too_large}, wait_options_of(job).options};
  const bool has_label = is_pod || has_a_label(job, kinds);
  if (auto event = kueue_event(job, has_label)) return {{}, std::move(*event)};
  Reading reading;
  (is_pod ? read_gates : read_labels)(job, kinds, reading);
  read_lists(job, kinds, has_label, reading);
  read_rounds(job, reading);
  read_grants(job, reading);
  if (job.suspended && !is_pod) refuse_misspelt_labels(job, kinds, reading);
  if (const auto why = why_it_cannot_wait(job); !reading.needs.empty() && !why.empty()) reading.refuse(why);
  const auto [options, error] = has_label ? wait_options_of(job) : ReadTerms{};
  reading.refuse(error);
  if (is_pod) reading.refuse(why_pod_cannot_have(job, reading.needs, options));
  if (!reading.error.empty()) return {{}, {true, invalid_request, reading.error}, options};
  if (auto event = other_gates_event(job)) return {{}, std::move(*event), options};
  if (!reading.needs.empty() && !job.wants_pods)
    return {{}, {false, waiting_reason, "it runs no Pods, because its parallelism or its completions are 0"}, options};
  const auto rank = [&job](const Requirement& need) {
    return std::pair(!need.is_own(),
                     core::acquisition_rank(*need.kind, need.ns.empty() ? job.name.ns : need.ns, need.primitive));
  };
  std::ranges::sort(reading.needs, {}, rank);
  auto idle = idle_annotations(job, kinds, reading.needs);
  auto not_taken = why_nothing_is_taken(reading.needs, kinds);
  return {std::move(reading.needs), {}, options, std::move(idle), std::move(not_taken)};
}

}  // namespace konductor::jobs
