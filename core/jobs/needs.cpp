#include "jobs/needs.hpp"

#include "kube/text.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

namespace konductor::jobs {
namespace {

using runtime::KindDeclaration;
using Kinds = std::span<const KindDeclaration>;

constexpr const char* how_to_write_number = ": write a whole number from 1 to 2147483647, in quotes";
constexpr const char* how_to_write_units = ": write a whole number from 1 to 2147483647, in quotes, or \"pods\"";

/// A reader that stops at the first mistake. Its text is the message for people.
struct Reading {
  std::vector<Need> needs;
  std::string mistake;

  void refuse(std::string why) {
    if (mistake.empty()) mistake = std::move(why);
  }
};

std::string_view trimmed(std::string_view text) {
  constexpr const char* blanks = " \t\r\n";
  const auto first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::optional<std::int64_t> parse_number(std::string_view text) {
  std::int32_t number = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = problem == std::errc{} && end == text.data() + text.size();
  return whole && number > 0 ? std::optional<std::int64_t>{number} : std::nullopt;
}

std::optional<std::int64_t> parse_units(std::string_view text, const Job& job) {
  return text == one_for_each_pod ? job.pods : parse_number(text);
}

std::string names_of(Kinds kinds) {
  std::string names;
  for (const auto& kind : kinds) names += (names.empty() ? "" : ", ") + kind.names.singular;
  return names;
}

/// Returns why a claim of this kind could end while the Job still runs. Empty if it cannot.
std::string why_not_kept(const KindDeclaration& kind) {
  if (kind.mode != runtime::Mode::granted || kind.offers_lifetime()) return {};
  return "a Job cannot hold the kind " + kind.names.singular +
         ": its plugin has no claims that last until they are released";
}

void add(Reading& reading, const std::string& where, Need need) {
  if (const auto why = kube::why_not_dns_label(need.primitive); !why.empty())
    return reading.refuse(where + ": the name of the " + need.kind->names.singular + " " + why);
  if (const auto why = why_not_kept(*need.kind); !why.empty()) return reading.refuse(where + ": " + why);
  const bool is_double = std::ranges::any_of(reading.needs, [&need](const Need& other) {
    return other.kind == need.kind && other.ns == need.ns && other.primitive == need.primitive;
  });
  if (is_double) return reading.refuse(where + " names " + to_string(need) + " twice");
  reading.needs.push_back(std::move(need));
}

/// Refuses a label where only an annotation counts: the Job would ask for something else than its author meant.
void refuse_as_label(const Job& job, const std::string& name, Reading& reading) {
  if (job.labels.contains(name) && !job.annotations.contains(name))
    reading.refuse(name + " must be an annotation, not a label");
}

void read_labels(const Job& job, Kinds kinds, Reading& reading) {
  for (const auto& kind : kinds) {
    const std::string name = prefix + kind.names.singular;
    const auto label = job.labels.find(name);
    if (label == job.labels.end()) {
      // Otherwise the Job would stay suspended, and nothing would say why.
      if (job.suspended && job.annotations.contains(name)) reading.refuse(name + " must be a label, not an annotation");
      continue;
    }
    if (!kind.units_field.empty()) refuse_as_label(job, prefix + kind.units_field, reading);
    Need need{.kind = &kind, .primitive = label->second, .units = 1};
    const auto units =
        kind.units_field.empty() ? job.annotations.end() : job.annotations.find(prefix + kind.units_field);
    if (units != job.annotations.end()) {
      const auto count = parse_units(units->second, job);
      if (!count)
        return reading.refuse("annotation " + units->first + " is " + kube::quoted(units->second) + how_to_write_units);
      need.units = *count;
    }
    add(reading, "label " + label->first + " is " + kube::quoted(label->second), std::move(need));
  }
}

/// Refuses a label of Konductor that names nothing. The Job would stay suspended without a word, or start too early.
void refuse_misspelt_labels(const Job& job, Kinds kinds, Reading& reading) {
  for (const auto& [key, value] : job.labels) {
    const auto slash = key.find('/');
    const auto name = key.substr(slash + 1);
    const bool is_known = prefix + name == wait_label ||
                          std::ranges::any_of(kinds, [&name](const auto& kind) { return kind.names.singular == name; });
    const bool has_prefix = key.starts_with(prefix);
    if (has_prefix && !is_known && !job.annotations.contains(key)) {
      reading.refuse("label " + key +
                     " names no kind that `konductor jobs` has loaded. The kinds are: " + names_of(kinds));
    } else if (!has_prefix && is_known && slash != std::string::npos && key.find("konductor") < slash) {
      reading.refuse("label " + key + " must be called " + prefix + name);
    }
  }
}

/// Reads the part behind "KIND/": "NAME" or "NAMESPACE/NAME". Returns why the Job cannot ask for that, or an empty
/// text.
std::string read_path(std::string_view path, const Job& job, Need& need) {
  const auto slash = path.find('/');
  if (slash == std::string_view::npos) {
    need.primitive = std::string(path);
    return {};
  }
  const std::string ns(path.substr(0, slash));
  need.primitive = std::string(path.substr(slash + 1));
  if (ns == job.name.ns) return {};
  if (!need.kind->can_be_shared())
    return "the " + need.kind->names.singular +
           " must be in the Job's own namespace, because other namespaces cannot use this kind";
  if (auto why = kube::why_not_dns_label(ns); !why.empty()) return "the namespace " + why;
  need.ns = ns;
  return {};
}

/// Reads "KIND/NAME" or "KIND/NAMESPACE/NAME", perhaps with "=UNITS".
void read_item(std::string_view item, const Job& job, Kinds kinds, Reading& reading) {
  const std::string where = std::string("annotation ") + for_annotation + ": " + kube::quoted(item);
  const auto equals = item.find('=');
  const auto path = item.substr(0, equals);
  const auto slash = path.find('/');
  const auto kind = std::ranges::find(kinds, path.substr(0, slash),
                                      [](const auto& one) -> const std::string& { return one.names.singular; });
  if (slash == std::string_view::npos || kind == kinds.end()) {
    return reading.refuse(
        where + " is not KIND/NAME or KIND/NAMESPACE/NAME, perhaps with =UNITS. The kinds are: " + names_of(kinds));
  }
  Need need{.kind = &*kind, .primitive = {}, .units = 1};
  if (const auto why = read_path(path.substr(slash + 1), job, need); !why.empty())
    return reading.refuse(where + ": " + why);
  if (equals != std::string_view::npos) {
    const auto units = parse_units(item.substr(equals + 1), job);
    if (!units || kind->units_field.empty())
      return reading.refuse(where + (kind->units_field.empty() ? ": this kind has no units" : how_to_write_units));
    need.units = *units;
  }
  add(reading, where, std::move(need));
}

void read_list(const Job& job, Kinds kinds, Reading& reading) {
  const auto list = job.annotations.find(for_annotation);
  if (!job.labels.contains(wait_label)) {
    if (job.suspended && list != job.annotations.end())
      reading.refuse(std::string("it has the annotation ") + for_annotation + ", but no label " + wait_label);
    return;
  }
  if (list == job.annotations.end())
    return reading.refuse(std::string("it has the label ") + wait_label + ", but no annotation " + for_annotation);
  std::string_view rest = list->second;
  while (reading.mistake.empty()) {
    const auto comma = rest.find(',');
    read_item(trimmed(rest.substr(0, comma)), job, kinds, reading);
    if (comma == std::string_view::npos) return;
    rest.remove_prefix(comma + 1);
  }
}

/// Kinds with rounds serve a claim in the round that it names.
void read_rounds(const Job& job, Reading& reading) {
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

}  // namespace

bool is_answered_on_claim(const Need& need) {
  const auto mode = need.kind->mode;
  return mode == runtime::Mode::granted || (mode == runtime::Mode::counted && !need.ns.empty());
}

bool is_seen_elsewhere(const KindDeclaration& kind) {
  return kind.mode == runtime::Mode::observed && kind.can_be_shared();
}

std::string to_string(const Need& need) {
  return need.kind->names.singular + " " + (need.ns.empty() ? "" : need.ns + "/") + need.primitive;
}

Needs needs_of(const Job& job, Kinds kinds) {
  if (job.labels.contains(queue_label) || job.has_annotation(stop_annotation)) return {};
  Reading reading;
  read_labels(job, kinds, reading);
  read_list(job, kinds, reading);
  read_rounds(job, reading);
  if (job.suspended) refuse_misspelt_labels(job, kinds, reading);
  // The place of a Job is free when none of its Pods runs. Without their label nobody can tell.
  if (!reading.needs.empty() && job.own_selector)
    reading.refuse("it has spec.manualSelector: true, so its Pods cannot be found. Create it without that field");
  if (!reading.mistake.empty()) return {{}, {true, "InvalidRequest", reading.mistake}};
  if (!reading.needs.empty() && !job.wants_pods)
    return {{}, {false, waiting_reason, "it runs no Pods, because its parallelism or its completions are 0"}};
  // Two Jobs that hold one primitive each would wait for each other for ever if they asked in different orders.
  std::ranges::sort(reading.needs, {}, [&job](const Need& need) {
    return std::tie(need.kind->names.singular, need.ns.empty() ? job.name.ns : need.ns, need.primitive);
  });
  return {std::move(reading.needs), {}};
}

}  // namespace konductor::jobs
