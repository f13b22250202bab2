#include "core/loader/declaration_check.hpp"

#include "core/loader/schema_check.hpp"
#include "core/model/reserved_keys.hpp"
#include "kube/values/json_text.hpp"
#include "kube/values/names.hpp"
#include "kube/values/text.hpp"

#include <konductor/plugin.h>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <set>
#include <vector>

// A message names the member of the ABI's struct, whose name can differ from that in KindDeclaration: `role` is
// "place", and several flags are "traits".
namespace konductor::core {
namespace {

std::string item_prefix(const char* list, std::size_t index, const char* member) {
  return fmt::format("{}[{}].{}: ", list, index, member);
}

Result<void> check_resource_names(const Names& names, const std::string& member) {
  if (!kube::is_kind_name(names.kind))
    return std::unexpected(bad_declaration(fmt::format("{}.kind: \"{}\" is not a CamelCase word", member, names.kind)));
  for (const auto& [which, word] : {std::pair{"plural", names.plural}, std::pair{"singular", names.singular}})
    if (!kube::is_resource_name(word))
      return std::unexpected(bad_declaration(
          fmt::format("{}.{}: \"{}\" is not a lower-case DNS label that starts with a letter", member, which, word)));
  if (!names.short_name.empty() && !kube::is_resource_name(names.short_name))
    return std::unexpected(bad_declaration(fmt::format(
        "{}.short_name: \"{}\" is not a lower-case DNS label that starts with a letter", member, names.short_name)));
  return {};
}

Result<void> check_claim_names(const KindDeclaration& kind) {
  if (kind.mode != Mode::observed) {
    if (auto checked = check_resource_names(kind.claim, "claim"); !checked) return checked;
    if (!kube::is_field_name(kind.primitive_field))
      return std::unexpected(
          bad_declaration(fmt::format("primitive_field: \"{}\" is not a camelCase field name", kind.primitive_field)));
    if (!kind.units_field.empty() && !kube::is_field_name(kind.units_field))
      return std::unexpected(
          bad_declaration(fmt::format("units_field: \"{}\" is not a camelCase field name", kind.units_field)));
    static constexpr std::array host_names = {"pod",      "holder",      "ttl",       "namespace",
                                              "priority", "requestedAt", "renewTime", "wait"};
    const auto taken = [](const std::string& name) { return std::ranges::contains(host_names, name); };
    if (taken(kind.primitive_field))
      return std::unexpected(
          bad_declaration(fmt::format("primitive_field: \"{}\" is reserved by the host", kind.primitive_field)));
    if (taken(kind.units_field))
      return std::unexpected(
          bad_declaration(fmt::format("units_field: \"{}\" is reserved by the host", kind.units_field)));
    if (kind.units_field == kind.primitive_field)
      return std::unexpected(bad_declaration("units_field: is the same as primitive_field"));
    if (kind.claim_description.empty()) return std::unexpected(bad_declaration("claim_description: is missing"));
    return {};
  }
  const auto& claim = kind.claim;
  const bool has_no_names =
      claim.kind.empty() && claim.plural.empty() && claim.singular.empty() && claim.short_name.empty();
  if (!has_no_names)
    return std::unexpected(bad_declaration("claim: a kind of mode KONDUCTOR_MODE_OBSERVED has no claims"));
  if (!kind.claim_fields.empty())
    return std::unexpected(bad_declaration("claim_fields: a kind without claims has none"));
  return {};
}

Result<void> check_participant_field(const KindDeclaration& kind) {
  if (kind.participant_field.empty() || kind.mode == Mode::counted) return {};
  return std::unexpected(bad_declaration(
      "participant_field: only claims of a kind of mode KONDUCTOR_MODE_COUNTED stand for participants"));
}

Result<void> check_wait_declaration(const KindDeclaration& kind) {
  const auto& wait = kind.wait;
  const std::array rounds = {wait.rounds_field, wait.round_field, wait.served_round_field};
  const auto round_field_count = std::ranges::count_if(rounds, [](const auto& name) { return !name.empty(); });
  if (wait.open_phase.empty() && wait.failed_phase.empty() && round_field_count == 0) return {};
  const auto not_camel_case = [](const char* member, const std::string& phase) {
    return bad_declaration(fmt::format("wait.{}: \"{}\" is not a CamelCase word", member, phase));
  };
  if (!kube::is_reason_name(wait.open_phase)) return std::unexpected(not_camel_case("open_phase", wait.open_phase));
  if (!wait.failed_phase.empty() && !kube::is_reason_name(wait.failed_phase))
    return std::unexpected(not_camel_case("failed_phase", wait.failed_phase));
  if (wait.open_phase == wait.failed_phase)
    return std::unexpected(bad_declaration("wait.failed_phase: is the same as open_phase"));
  if (round_field_count != 0 && round_field_count != std::ssize(rounds))
    return std::unexpected(
        bad_declaration("wait: rounds_field, round_field and served_round_field are given together, or none of them"));
  return {};
}

Result<void> check_rules(const KindDeclaration& kind) {
  for (std::size_t i = 0; i < kind.rules.size(); ++i) {
    const auto& rule = kind.rules[i];
    if (rule.rule.empty()) return std::unexpected(bad_declaration(item_prefix("rules", i, "rule") + "is empty"));
    if (rule.message.empty() || rule.message.contains('\n'))
      return std::unexpected(
          bad_declaration(item_prefix("rules", i, "message") + "must be one line that says which values are valid"));
    if (rule.role == ResourceRole::claim && kind.mode == Mode::observed)
      return std::unexpected(
          bad_declaration(item_prefix("rules", i, "place") + "a kind without claims has no rules for them"));
  }
  return {};
}

Result<void> check_columns(const KindDeclaration& kind) {
  static constexpr std::array types = {"integer", "number", "string", "boolean", "date"};
  std::set<std::pair<ResourceRole, std::string>> seen;
  for (std::size_t i = 0; i < kind.columns.size(); ++i) {
    const auto& column = kind.columns[i];
    if (column.name.empty()) return std::unexpected(bad_declaration(item_prefix("columns", i, "name") + "is empty"));
    if (!seen.emplace(column.role, column.name).second)
      return std::unexpected(
          bad_declaration(fmt::format("{}{} is declared twice", item_prefix("columns", i, "name"), column.name)));
    if (!std::ranges::contains(types, column.type))
      return std::unexpected(bad_declaration(fmt::format("{}\"{}\" is none of integer, number, string, boolean, date",
                                                         item_prefix("columns", i, "type"), column.type)));
    if (!column.json_path.starts_with('.'))
      return std::unexpected(bad_declaration(
          fmt::format("{}\"{}\" does not begin with a dot", item_prefix("columns", i, "json_path"), column.json_path)));
    if (column.priority < 0)
      return std::unexpected(bad_declaration(item_prefix("columns", i, "priority") + "is negative"));
    if (column.role == ResourceRole::claim && kind.mode == Mode::observed)
      return std::unexpected(
          bad_declaration(item_prefix("columns", i, "place") + "a kind without claims has no columns for them"));
  }
  return {};
}

bool is_about_grants(Action action) {
  switch (action) {
    case Action::acquire:
    case Action::run:
    case Action::hold:
    case Action::renew:
    case Action::hand_over:
    case Action::step_down: return true;
    default: return false;
  }
}

bool is_about_claims(Action action) {
  return is_about_grants(action) || action == Action::release || action == Action::report;
}

Result<void> check_action(const KindDeclaration& kind, Action action) {
  const bool joins = action == Action::join;
  if (kind.mode == Mode::observed && (is_about_claims(action) || joins))
    return std::unexpected(bad_declaration("its action needs claims, which this kind does not have"));
  if (joins && kind.mode != Mode::counted)
    return std::unexpected(bad_declaration("its action is for claims that are only counted (KONDUCTOR_MODE_COUNTED)"));
  if (kind.mode == Mode::counted && is_about_grants(action))
    return std::unexpected(bad_declaration("its action is for claims that are granted (KONDUCTOR_MODE_GRANTED)"));
  if (action == Action::reset && kind.since_field.empty())
    return std::unexpected(bad_declaration("its action needs the declaration `since_field`"));
  if ((action == Action::pause || action == Action::resume) && !kind.pauses)
    return std::unexpected(bad_declaration("its action needs the trait KONDUCTOR_PAUSES"));
  const bool evaluates = action == Action::evaluate;
  if (evaluates && kind.mode != Mode::observed)
    return std::unexpected(bad_declaration("its action is for kinds without claims (KONDUCTOR_MODE_OBSERVED)"));
  if ((joins || evaluates || action == Action::wait_for_phase) && kind.wait.open_phase.empty())
    return std::unexpected(
        bad_declaration("its action needs the declaration `wait`, with the phase that it waits for"));
  return {};
}

/// A flag's path is dotted. One field may end with "[]": each value of the flag then adds an element to that list.
bool is_flag_path(std::string path) {
  constexpr std::string_view element = "[]";
  const auto at = path.find(element);
  if (at == std::string::npos) return kube::is_dotted_path(path);
  path.erase(at, element.size());
  return (at == path.size() || path[at] == '.') && kube::is_dotted_path(path);
}

Result<void> check_short_flags(const CommandDeclaration& command) {
  std::string unused_letters = "abcdefgijklmprstuxyzBCDEFGHIJKLMNOPQRSTUVWXYZ";  // kondctl uses the others
  for (const auto& flag : command.flags) {
    if (flag.letter.empty()) continue;
    const auto at = flag.letter.size() == 1 ? unused_letters.find(flag.letter) : std::string::npos;
    if (at == std::string::npos)
      return std::unexpected(bad_declaration(fmt::format(
          "short_flags: -{} is not one letter, or is reserved by the host, or is declared twice", flag.letter)));
    unused_letters.erase(at, 1);
  }
  return {};
}

Result<void> check_flags(const CommandDeclaration& command) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < command.flags.size(); ++i) {
    const auto& flag = command.flags[i];
    if (!kube::is_command_name(flag.name))
      return std::unexpected(bad_declaration(
          fmt::format("{}\"{}\" is not a lower-case word", item_prefix("flags", i, "name"), flag.name)));
    if (is_host_flag(command.action, flag.name))
      return std::unexpected(
          bad_declaration(fmt::format("{}--{} is reserved by the host", item_prefix("flags", i, "name"), flag.name)));
    if (!seen.insert(flag.name).second)
      return std::unexpected(
          bad_declaration(fmt::format("{}--{} is declared twice", item_prefix("flags", i, "name"), flag.name)));
    if (!is_flag_path(flag.path))
      return std::unexpected(
          bad_declaration(fmt::format("{}\"{}\" is not a dotted path", item_prefix("flags", i, "path"), flag.path)));
    if (flag.minimum > flag.maximum)
      return std::unexpected(bad_declaration(item_prefix("flags", i, "minimum") + "is above the maximum"));
    if (flag.help.empty()) return std::unexpected(bad_declaration(item_prefix("flags", i, "help") + "is empty"));
  }
  for (std::size_t i = 0; i < command.fixed.size(); ++i) {
    const auto& fixed = command.fixed[i];
    if (!kube::is_dotted_path(fixed.path))
      return std::unexpected(
          bad_declaration(fmt::format("{}\"{}\" is not a dotted path", item_prefix("fixed", i, "path"), fixed.path)));
    if (!kube::parse_object("{\"value\":" + fixed.json + "}", /*max_bytes=*/4096))
      return std::unexpected(bad_declaration(item_prefix("fixed", i, "json") + "is not a JSON value"));
  }
  return {};
}

Result<void> check_commands(const KindDeclaration& kind) {
  std::set<std::string> verbs;
  for (const auto& command : kind.commands) {
    const std::string where = fmt::format("command \"{}\": ", command.verb);
    if (!kube::is_command_name(command.verb))
      return std::unexpected(bad_declaration(where + "the verb is not a lower-case word"));
    if (!verbs.insert(command.verb).second)
      return std::unexpected(bad_declaration(where + "the verb is declared twice"));
    if (command.summary.empty() || command.summary.contains('\n'))
      return std::unexpected(bad_declaration(where + "the summary must be one line"));
    if (const auto checked = check_action(kind, command.action); !checked)
      return std::unexpected(prefixed(where, checked.error()));
    if (const auto checked = check_flags(command); !checked) return std::unexpected(prefixed(where, checked.error()));
    if (const auto checked = check_short_flags(command); !checked)
      return std::unexpected(prefixed(where, checked.error()));
  }
  return {};
}

Result<void> check_observed_types(const KindDeclaration& kind) {
  for (std::size_t i = 0; i < kind.observes.size(); ++i) {
    const auto& [group, plural] = kind.observes[i];
    const auto where = fmt::format("observes[{}]: ", i);
    if (!group.empty() && !kube::is_dns_name(group))
      return std::unexpected(bad_declaration(fmt::format("{}\"{}\" is not a valid API group", where, group)));
    if (!kube::is_dns_label(plural))
      return std::unexpected(
          bad_declaration(fmt::format("{}\"{}\" is not the plural name of a resource", where, plural)));
  }
  return {};
}

Result<void> check_for_job(const KindDeclaration& kind) {
  const auto& [word, list_field, item_field, job_field] = kind.for_job;
  if (word.empty()) return {};
  if (kind.mode != Mode::observed || kind.wait.open_phase.empty())
    return std::unexpected(
        bad_declaration("for_job: is for kinds without claims (KONDUCTOR_MODE_OBSERVED) that declare `wait`"));
  if (!kube::is_command_name(word))
    return std::unexpected(bad_declaration(fmt::format("for_job.word: \"{}\" is not a lower-case word", word)));
  if (is_reserved_key(word))
    return std::unexpected(bad_declaration(fmt::format("for_job.word: \"{}\" is reserved by the host", word)));
  if (list_field.empty() || item_field.empty() || job_field.empty())
    return std::unexpected(bad_declaration("for_job: list_field, item_field or job_field is missing"));
  return {};
}

Result<void> check_hints(const HintsDeclaration& hints) {
  if (hints.synonyms.size() > KONDUCTOR_MOST_HINTS)
    return std::unexpected(bad_declaration(
        fmt::format("hints.synonyms: has {} words, more than {}", hints.synonyms.size(), KONDUCTOR_MOST_HINTS)));
  for (const std::string& word : hints.synonyms)
    if (!kube::is_command_name(word))
      return std::unexpected(
          bad_declaration(fmt::format("hints.synonyms: {} is not a lower-case word", kube::quoted(word))));
  std::set<std::string> seen;
  for (std::size_t i = 0; i < hints.flags.size(); ++i) {
    const auto& [flag, advice] = hints.flags[i];
    if (!kube::is_command_name(flag))
      return std::unexpected(bad_declaration(
          fmt::format("hints.flags[{}].flag: {} is not a lower-case word without the dashes", i, kube::quoted(flag))));
    if (!seen.insert(flag).second)
      return std::unexpected(bad_declaration(fmt::format("hints.flags[{}].flag: --{} is declared twice", i, flag)));
    if (kube::trimmed(advice).empty())
      return std::unexpected(bad_declaration(fmt::format("hints.flags[{}].advice: is empty", i)));
    if (advice.size() > KONDUCTOR_MOST_ADVICE_BYTES)
      return std::unexpected(bad_declaration(fmt::format("hints.flags[{}].advice: has {} bytes, more than {}", i,
                                                         advice.size(), KONDUCTOR_MOST_ADVICE_BYTES)));
    if (advice.find_first_of("\n\t") != std::string::npos || kube::visible(advice) != advice)
      return std::unexpected(
          bad_declaration(fmt::format("hints.flags[{}].advice: must be one line without control characters", i)));
  }
  return {};
}

Result<void> check_group(const std::string& group) {
  const auto is_below = [dotted = "." + group](std::string_view domain) { return dotted.ends_with(domain); };
  const std::string what = "group: " + kube::quoted(group);
  if (!kube::is_dns_subdomain(group))
    return std::unexpected(bad_declaration(what + " is not a domain in lower case, such as locks.example.com"));
  if (!group.contains('.') || is_below(".k8s.io") || is_below(".kubernetes.io"))
    return std::unexpected(bad_declaration(what + " is reserved for Kubernetes itself; use a domain that you control"));
  return {};
}

Result<void> check_given_word(const std::string& word) {
  if (word.empty()) return {};
  if (!std::ranges::all_of(word, [](char c) { return c >= 'a' && c <= 'z'; }))
    return std::unexpected(
        bad_declaration(fmt::format("given_word: \"{}\" is not a word of lower-case letters", word)));
  if (is_set_for_every_grant(word) || is_reserved_key(word))
    return std::unexpected(bad_declaration(fmt::format("given_word: \"{}\" is reserved by the host", word)));
  return {};
}

Result<void> check_grants(const KindDeclaration& kind) {
  constexpr std::int64_t second = 1'000'000;
  const bool uses_grant_features = !kind.identity_field.empty() || !kind.given_word.empty() || kind.use_within != 0 ||
                                   kind.has_outcome_field() || kind.always_waits || kind.limits_starts;
  if (uses_grant_features && kind.mode != Mode::granted)
    return std::unexpected(bad_declaration(
        "identity_field, given_word, use_within and traits are for kinds of mode KONDUCTOR_MODE_GRANTED"));
  if (kind.use_within != 0 && (kind.use_within < 2 * second || kind.use_within > 3600 * second))
    return std::unexpected(bad_declaration("use_within: must be from 2 s to an hour, in microseconds"));
  if (kind.closes && (!kind.consumes() || kind.wait.open_phase.empty()))
    return std::unexpected(
        bad_declaration("traits: KONDUCTOR_CLOSES needs use_within, and the declaration `wait` with the open phase"));
  if (kind.closes && (!kind.wait.failed_phase.empty() || !kind.wait.rounds_field.empty()))
    return std::unexpected(bad_declaration("traits: a kind with KONDUCTOR_CLOSES has no failed phase and no rounds"));
  if (kind.pauses && !kind.counts_failures)
    return std::unexpected(bad_declaration("traits: KONDUCTOR_PAUSES needs KONDUCTOR_COUNTS_FAILURES"));
  if (kind.consumes() && kind.has_outcome_field())
    return std::unexpected(bad_declaration("traits: consumed grants have no holder that could report"));
  if (kind.reports_unused_grants && kind.sees_first)
    return std::unexpected(
        bad_declaration("traits: KONDUCTOR_HEARS_UNUSED needs KONDUCTOR_SEES_ALL, because the report is on a holder"));
  if (kind.orders_work && (kind.identity_field.empty() || kind.consumes()))
    return std::unexpected(
        bad_declaration("traits: KONDUCTOR_ORDERS_WORK needs an identity_field, and grants that are held"));
  return check_given_word(kind.given_word);
}

std::vector<const Names*> resources(const KindDeclaration& kind) {
  std::vector<const Names*> all = {&kind.names};
  if (kind.mode != Mode::observed) all.push_back(&kind.claim);
  return all;
}

// Returns a name that both resources use, if there is one. Within an API group, plurals, singulars and short names must
// all differ, and so must kinds and list kinds.
std::optional<std::string> find_shared_name(const Names& a, const Names& b) {
  for (const auto* lhs : {&a.plural, &a.singular, &a.short_name})
    for (const auto* rhs : {&b.plural, &b.singular, &b.short_name})
      if (!lhs->empty() && *lhs == *rhs) return *lhs;
  if (a.kind == b.kind || a.kind == b.kind + "List") return a.kind;
  if (a.kind + "List" == b.kind) return b.kind;
  return std::nullopt;
}

}  // namespace

bool is_host_flag(Action action, std::string_view name) {
  static constexpr std::array everywhere = {"help",  "namespace",  "context",          "kubeconfig", "output",
                                            "quiet", "plugin-dir", "trust-plugin-dir", "verbose",    "version"};
  static constexpr std::array waiting = {"wait", "timeout"};
  static constexpr std::array joining = {"holder", "as"};
  static constexpr std::array claiming = {"ttl", "priority", "conflict-exit-code", "claim"};
  static constexpr std::array handing_over = {"to"};
  static constexpr std::array holding = {"stop-grace", "ready-file", "probe-address", "keep"};
  static constexpr std::array viewing = {"watch", "all-namespaces"};
  const auto is_among = [&](const auto& names) { return std::ranges::contains(names, name); };
  // The next three groups of actions are nested: an action on claims also takes the flags for joining and waiting.
  const bool claims = is_about_claims(action);
  const bool joins = claims || action == Action::join;
  const bool waits = joins || action == Action::wait_for_phase || action == Action::evaluate;
  const bool holds = action == Action::run || action == Action::hold;
  const bool views = action == Action::show || action == Action::list;
  if (is_among(waiting)) return waits;
  if (is_among(joining)) return joins;
  if (is_among(claiming)) return claims;
  if (is_among(handing_over)) return action == Action::hand_over;
  if (is_among(holding)) return holds;
  if (is_among(viewing)) return views;
  return is_among(everywhere);
}

Result<void> check_kind_declaration(const KindDeclaration& kind) {
  if (auto checked = check_resource_names(kind.names, "names"); !checked) return checked;
  if (kind.description.empty()) return std::unexpected(bad_declaration("description: is missing"));
  if (auto checked = check_claim_names(kind); !checked) return checked;
  if (kind.mode != Mode::observed) {
    if (const auto name = find_shared_name(kind.names, kind.claim))
      return std::unexpected(bad_declaration(fmt::format("claim: shares the name \"{}\" with the primitive", *name)));
  }
  if (auto checked = check_group(kind.group); !checked) return checked;
  if (auto checked = check_grants(kind); !checked) return checked;
  if (auto checked = check_participant_field(kind); !checked) return checked;
  if (auto checked = check_wait_declaration(kind); !checked) return checked;
  if (auto checked = check_kind_schemas(kind); !checked) return checked;
  if (auto checked = check_rules(kind); !checked) return checked;
  if (auto checked = check_columns(kind); !checked) return checked;
  if (auto checked = check_observed_types(kind); !checked) return checked;
  if (auto checked = check_for_job(kind); !checked) return checked;
  if (auto checked = check_hints(kind.hints); !checked) return checked;
  return check_commands(kind);
}

Result<void> check_name_collisions(std::span<const KindDeclaration> kinds, const KindDeclaration& added) {
  for (const auto& kind : kinds) {
    if (!added.for_job.word.empty() && added.for_job.word == kind.for_job.word)
      return std::unexpected(bad_declaration(
          fmt::format("the word \"{}\" for Jobs is taken by plugin {}", added.for_job.word, kind.plugin_name)));
    if (kind.group != added.group) continue;
    for (const auto* new_names : resources(added)) {
      for (const auto* known_names : resources(kind)) {
        if (const auto name = find_shared_name(*new_names, *known_names))
          return std::unexpected(bad_declaration(fmt::format("the name \"{}\" of {} is taken by {} of plugin {}", *name,
                                                             new_names->kind, known_names->kind, kind.plugin_name)));
      }
    }
  }
  return {};
}

}  // namespace konductor::core
