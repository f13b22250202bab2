#include "core/loader/declarations.hpp"

#include "core/loader/abi_struct.hpp"
#include "core/loader/declaration_check.hpp"
#include "core/loader/facts_sink.hpp"
#include "core/manifests/host_fields.hpp"
#include "kube/values/names.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <sstream>
#include <utility>

// The functions read_* copy a plugin's C structs into a KindDeclaration, and check that they can be read. A Reader
// keeps the first error, so the functions continue after an error, and the caller checks once. check_kind_declaration()
// then validates the content.
namespace konductor::core {
namespace {

constexpr std::size_t max_kinds = 64;
constexpr std::size_t max_items = 256;
constexpr std::size_t max_text = std::size_t{256} << 10U;

/// Copies strings and lists out of the ABI's structs, and remembers the first error. `member` names the struct member.
class Reader {
 public:
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }
  void fail(std::string what) {
    if (!failure_) failure_ = std::move(what);
  }

  std::string text(konductor_str from, std::string_view member) {
    if (from.size == 0) return {};
    if (from.data == nullptr) {
      fail(std::string(member) + ": is a null pointer with a length");
      return {};
    }
    if (from.size > max_text) {
      fail(fmt::format("{}: has {} bytes, more than {}", member, from.size, max_text));
      return {};
    }
    std::string copy(from.data, from.size);
    if (!kube::is_text(copy)) fail(std::string(member) + ": is not UTF-8 text");
    return copy;
  }

  /// Returns how many items of a list may be read: `size`, or 0 if the list is invalid.
  std::size_t count(const void* items, std::size_t size, std::string_view member, std::size_t max_count = max_items) {
    if (size == 0) return 0;
    if (size > max_count) {
      fail(fmt::format("{}: has {} items, more than {}", member, size, max_count));
      return 0;
    }
    if (items == nullptr) {
      fail(fmt::format("{}: is a null pointer, but should have {} items", member, size));
      return 0;
    }
    return size;
  }

  /// Fails if the plugin sets a member that only a newer host knows, because this host would silently ignore it.
  void reject_if_set(bool is_used, const std::string& member) {
    if (is_used)
      fail(member +
           ": a reserved or unknown field is not zero; set it to zero, or state the minor version that has it");
  }

  Names names(const konductor_names& from, const std::string& member) {
    return {text(from.kind, member + ".kind"), text(from.plural, member + ".plural"),
            text(from.singular, member + ".singular"), text(from.short_name, member + ".short_name")};
  }

  ValueType type(konductor_value_type from, const std::string& member) {
    switch (from) {
      case KONDUCTOR_STRING: return ValueType::string;
      case KONDUCTOR_INTEGER: return ValueType::integer;
      case KONDUCTOR_BOOLEAN: return ValueType::boolean;
      case KONDUCTOR_DURATION: return ValueType::duration;
      default: fail(fmt::format("{}: {} is no known type", member, from)); return {};
    }
  }

  ResourceRole place(konductor_place from, const std::string& member) {
    if (from != KONDUCTOR_OF_PRIMITIVE && from != KONDUCTOR_OF_CLAIM)
      fail(fmt::format("{}: {} is no known place", member, from));
    return from == KONDUCTOR_OF_CLAIM ? ResourceRole::claim : ResourceRole::primitive;
  }

 private:
  std::optional<std::string> failure_;
};

std::string item_member(const char* list, std::size_t index, const char* member) {
  return fmt::format("{}[{}].{}", list, index, member);
}

Mode mode_of(konductor_mode from, Reader& reader) {
  switch (from) {
    case KONDUCTOR_MODE_GRANTED: return Mode::granted;
    case KONDUCTOR_MODE_COUNTED: return Mode::counted;
    case KONDUCTOR_MODE_OBSERVED: return Mode::observed;
    case 0:
      reader.fail(
          "mode: is missing, expected KONDUCTOR_MODE_GRANTED, KONDUCTOR_MODE_COUNTED or KONDUCTOR_MODE_OBSERVED");
      return {};
    default: reader.fail("mode: this host does not know mode " + std::to_string(from)); return {};
  }
}

ClaimOwner claim_owner_of(const konductor_kind& from, Reader& reader) {
  switch (from.claim_lifetime) {
    case KONDUCTOR_WITH_POD: return ClaimOwner::pod;
    case KONDUCTOR_WITH_PRIMITIVE: return ClaimOwner::primitive;
    default:
      if (from.mode == KONDUCTOR_MODE_OBSERVED) return {};
      if (from.claim_lifetime == 0) {
        reader.fail("claim_lifetime: is missing, expected KONDUCTOR_WITH_POD or KONDUCTOR_WITH_PRIMITIVE");
      } else {
        reader.fail(fmt::format("claim_lifetime: this host does not know {}", from.claim_lifetime));
      }
      return {};
  }
}

void read_claim_visibility(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  kind.sees_each_partition = from.sight == KONDUCTOR_SEES_FIRST_OF_EACH;
  kind.sees_first = from.sight == KONDUCTOR_SEES_FIRST || kind.sees_each_partition;
  if (kind.sees_each_partition && kind.min_host_minor < 7)
    reader.fail("sight: KONDUCTOR_SEES_FIRST_OF_EACH needs plugin ABI 1.7: raise the plugin's min_host_minor");
  if (!kind.sees_first && from.sight != KONDUCTOR_SEES_ALL)
    reader.fail("sight: this host does not know " + std::to_string(from.sight));
  if (kind.sees_first && from.mode != KONDUCTOR_MODE_GRANTED)
    reader.fail("sight: KONDUCTOR_SEES_FIRST is only for claims that are granted");
}

// Bounds of 0 and 0 mean that the plugin gives none.
FlagDeclaration flag_of(const konductor_flag& from, std::size_t i, Reader& reader) {
  FlagDeclaration flag;
  flag.name = reader.text(from.name, item_member("flags", i, "name"));
  flag.placeholder = reader.text(from.placeholder, item_member("flags", i, "placeholder"));
  flag.help = reader.text(from.help, item_member("flags", i, "help"));
  flag.path = reader.text(from.path, item_member("flags", i, "path"));
  flag.type = reader.type(from.type, item_member("flags", i, "type"));
  flag.required = from.required != 0;
  if (from.minimum != 0 || from.maximum != 0) {
    flag.minimum = from.minimum;
    flag.maximum = from.maximum;
  }
  return flag;
}

/// Returns the ABI minor that introduced an action, or nothing if this host lacks the action.
std::optional<std::uint32_t> minor_of_action(konductor_action action) {
  switch (action) {
    case KONDUCTOR_ACQUIRE:
    case KONDUCTOR_RUN:
    case KONDUCTOR_HOLD:
    case KONDUCTOR_RENEW:
    case KONDUCTOR_RELEASE:
    case KONDUCTOR_WAIT_FOR_PHASE:
    case KONDUCTOR_SHOW:
    case KONDUCTOR_LIST:
    case KONDUCTOR_CREATE:
    case KONDUCTOR_DELETE:
    case KONDUCTOR_SET:
    case KONDUCTOR_JOIN: return 0;
    case KONDUCTOR_HAND_OVER:
    case KONDUCTOR_EVALUATE:
    case KONDUCTOR_STEP_DOWN: return 1;
    case KONDUCTOR_RESET: return 3;
    case KONDUCTOR_PAUSE:
    case KONDUCTOR_RESUME: return 7;
    default: return std::nullopt;
  }
}

void read_short_flags(const konductor_command& from, std::size_t i, CommandDeclaration& command, Reader& reader) {
  const std::string member = item_member("commands", i, "short_flags");
  const auto count = reader.count(from.short_flags, from.short_flag_count, member);
  for (std::size_t f = 0; f < count; ++f) {
    const std::string name = reader.text(from.short_flags[f].name, member);
    const auto flag = std::ranges::find(command.flags, name, &FlagDeclaration::name);
    if (flag == command.flags.end()) return reader.fail(fmt::format("{}: the command has no flag --{}", member, name));
    flag->letter = reader.text(from.short_flags[f].letter, member);
  }
}

CommandDeclaration command_of(const konductor_command& from, std::size_t i, Reader& reader) {
  CommandDeclaration command;
  command.action = static_cast<Action>(from.action);
  command.verb = reader.text(from.verb, item_member("commands", i, "verb"));
  command.summary = reader.text(from.summary, item_member("commands", i, "summary"));
  const auto flags = reader.count(from.flags, from.flag_count, item_member("commands", i, "flags"));
  for (std::size_t f = 0; f < flags; ++f) command.flags.push_back(flag_of(from.flags[f], f, reader));
  read_short_flags(from, i, command, reader);
  const auto fixed = reader.count(from.fixed, from.fixed_count, item_member("commands", i, "fixed"));
  for (std::size_t f = 0; f < fixed; ++f)
    command.fixed.push_back({reader.text(from.fixed[f].path, item_member("fixed", f, "path")),
                             reader.text(from.fixed[f].json, item_member("fixed", f, "json"))});
  return command;
}

void read_command(const konductor_command* given, std::size_t i, KindDeclaration& kind, Reader& reader) {
  if (given == nullptr) return reader.fail(fmt::format("commands[{}]: is a null pointer", i));
  const auto from = copy_growing(given);
  if (!member_present(from.struct_size, offsetof(konductor_command, fixed_count), sizeof(from.fixed_count)))
    return reader.fail(fmt::format("{}: {} is too small", item_member("commands", i, "struct_size"), from.struct_size));
  reader.reject_if_set(has_unknown_tail(given), fmt::format("commands[{}]", i));
  const auto first_minor = minor_of_action(from.action);
  if (first_minor && *first_minor <= kind.min_host_minor) {
    kind.commands.push_back(command_of(from, i, reader));
  } else if (kind.min_host_minor == 0) {
    kind.dropped_verbs.push_back(reader.text(from.verb, item_member("commands", i, "verb")));
  } else if (first_minor) {
    reader.fail(
        fmt::format("{}: action {} needs plugin ABI 1.{}, but the plugin declares 1.{}: raise its min_host_minor",
                    item_member("commands", i, "action"), from.action, *first_minor, kind.min_host_minor));
  } else {
    reader.fail(fmt::format("{}: this host has no action {}", item_member("commands", i, "action"), from.action));
  }
}

void read_basics(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  kind.mode = mode_of(from.mode, reader);
  kind.claim_owner = claim_owner_of(from, reader);
  read_claim_visibility(from, kind, reader);
  kind.description = reader.text(from.description, "description");
  kind.claim_description = reader.text(from.claim_description, "claim_description");
  kind.names = reader.names(from.names, "names");
  kind.claim = reader.names(from.claim, "claim");
  kind.spec_schema = reader.text(from.spec_schema, "spec_schema");
  kind.status_schema = reader.text(from.status_schema, "status_schema");
  kind.claim_spec_schema = reader.text(from.claim_spec_schema, "claim_spec_schema");
  kind.claim_status_schema = reader.text(from.claim_status_schema, "claim_status_schema");
  kind.primitive_field = reader.text(from.primitive_field, "primitive_field");
  kind.units_field = reader.text(from.units_field, "units_field");
  kind.scale.spec = reader.text(from.scale_spec_path, "scale_spec_path");
  kind.scale.status = reader.text(from.scale_status_path, "scale_status_path");
  kind.participant_field = reader.text(from.participant_field, "participant_field");
  kind.since_field = reader.text(from.since_field, "since_field");
}

void read_group_and_traits(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  if (from.group.size > 0) kind.group = reader.text(from.group, "group");
  kind.identity_field = reader.text(from.identity_field, "identity_field");
  kind.given_word = reader.text(from.given_word, "given_word");
  kind.use_within = from.use_within;
  kind.holders_report = (from.traits & KONDUCTOR_HOLDERS_REPORT) != 0;
  kind.always_waits = (from.traits & KONDUCTOR_ALWAYS_WAITS) != 0;
  kind.reports_unused_grants = (from.traits & KONDUCTOR_HEARS_UNUSED) != 0;
  kind.orders_work = (from.traits & KONDUCTOR_ORDERS_WORK) != 0;
  kind.limits_starts = (from.traits & KONDUCTOR_LIMITS_STARTS) != 0;
  kind.closes = (from.traits & KONDUCTOR_CLOSES) != 0;
  kind.can_yield_name = (from.traits & KONDUCTOR_YIELDS_NAME) != 0;
  kind.counts_failures = (from.traits & KONDUCTOR_COUNTS_FAILURES) != 0;
  kind.pauses = (from.traits & KONDUCTOR_PAUSES) != 0;
  if (from.traits >= 2 * std::uint64_t{KONDUCTOR_PAUSES})  // the highest bit that this host knows
    reader.fail("traits: this host does not know " + std::to_string(from.traits));
}

void read_for_job(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  if (from.for_job == nullptr) return;
  const auto for_job = copy_growing(from.for_job);
  reader.reject_if_set(for_job.reserved != 0 || has_unknown_tail(from.for_job), "for_job");
  kind.for_job = {reader.text(for_job.word, "for_job.word"), reader.text(for_job.list_field, "for_job.list_field"),
                  reader.text(for_job.item_field, "for_job.item_field"),
                  reader.text(for_job.job_field, "for_job.job_field")};
  if (kind.for_job.word.empty()) reader.fail("for_job.word: is missing");
}

void read_wait(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  if (from.wait == nullptr) return;
  const auto wait = copy_growing(from.wait);
  if (!member_present(wait.struct_size, offsetof(konductor_wait, served_round_field), sizeof(konductor_str)))
    return reader.fail(fmt::format("wait.struct_size: {} is too small", wait.struct_size));
  reader.reject_if_set(wait.reserved != 0 || has_unknown_tail(from.wait), "wait");
  kind.wait.open_phase = reader.text(wait.open_phase, "wait.open_phase");
  kind.wait.failed_phase = reader.text(wait.failed_phase, "wait.failed_phase");
  kind.wait.rounds_field = reader.text(wait.rounds_field, "wait.rounds_field");
  kind.wait.round_field = reader.text(wait.round_field, "wait.round_field");
  kind.wait.served_round_field = reader.text(wait.served_round_field, "wait.served_round_field");
  kind.wait.follows_spec = kind.mode == Mode::observed || kind.closes;
}

void read_lists(const konductor_kind& from, KindDeclaration& kind, Reader& reader) {
  const auto fields = reader.count(from.claim_fields, from.claim_field_count, "claim_fields");
  for (std::size_t i = 0; i < fields; ++i) {
    const auto& field = from.claim_fields[i];
    reader.reject_if_set(field.reserved != 0, item_member("claim_fields", i, "reserved"));
    kind.claim_fields.push_back({reader.text(field.path, item_member("claim_fields", i, "path")),
                                 reader.type(field.type, item_member("claim_fields", i, "type"))});
  }
  const auto rules = reader.count(from.rules, from.rule_count, "rules");
  for (std::size_t i = 0; i < rules; ++i) {
    const auto& rule = from.rules[i];
    reader.reject_if_set(rule.reserved != 0, item_member("rules", i, "reserved"));
    kind.rules.push_back({reader.place(rule.place, item_member("rules", i, "place")),
                          reader.text(rule.rule, item_member("rules", i, "rule")),
                          reader.text(rule.message, item_member("rules", i, "message"))});
  }
  const auto columns = reader.count(from.columns, from.column_count, "columns");
  for (std::size_t i = 0; i < columns; ++i) {
    const auto& column = from.columns[i];
    kind.columns.push_back({reader.place(column.place, item_member("columns", i, "place")), column.priority,
                            reader.text(column.name, item_member("columns", i, "name")),
                            reader.text(column.type, item_member("columns", i, "type")),
                            reader.text(column.json_path, item_member("columns", i, "json_path")),
                            reader.text(column.description, item_member("columns", i, "description"))});
  }
  const auto types = reader.count(from.observes, from.observe_count, "observes");
  for (std::size_t i = 0; i < types; ++i)
    kind.observes.push_back({reader.text(from.observes[i].group, item_member("observes", i, "group")),
                             reader.text(from.observes[i].plural, item_member("observes", i, "plural"))});
  const auto commands = reader.count(static_cast<const void*>(from.commands), from.command_count, "commands");
  for (std::size_t i = 0; i < commands; ++i) read_command(from.commands[i], i, kind, reader);
}

void read_hints(const konductor_hints& from, KindDeclaration& kind, Reader& reader) {
  std::istringstream synonyms(reader.text(from.synonyms, "hints.synonyms"));
  for (std::string word; synonyms >> word;) kind.hints.synonyms.push_back(word);
  const auto count = reader.count(from.flags, from.flag_count, "hints.flags", KONDUCTOR_MOST_HINTS);
  for (std::size_t i = 0; i < count; ++i)
    kind.hints.flags.push_back({reader.text(from.flags[i].flag, item_member("hints.flags", i, "flag")),
                                reader.text(from.flags[i].advice, item_member("hints.flags", i, "advice"))});
}

void read_extensions(const konductor_kind& from, const std::string& subject, KindDeclaration& kind, Reader& reader) {
  const auto count = reader.count(from.extensions, from.extension_count, "extensions");
  for (std::size_t i = 0; i < count; ++i) {
    const std::string member = item_member("extensions", i, "name");
    if (reader.text(from.extensions[i].name, member).empty()) reader.fail(member + ": is missing");
    if (from.extensions[i].data == nullptr) reader.fail(item_member("extensions", i, "data") + ": is a null pointer");
  }
  // find_extension() and facts_extension() read the list without checks, so the list must be valid.
  if (reader.failure()) return;
  if (const void* hints = find_extension(from, KONDUCTOR_HINTS))
    read_hints(*static_cast<const konductor_hints*>(hints), kind, reader);
  const auto* const given = facts_extension(from);
  if (given == nullptr) return;
  const auto facts = copy_growing(given);
  reader.reject_if_set(facts.reserved != 0 || has_unknown_tail(given), "facts");
  if (facts.describe == nullptr) return reader.fail("facts.describe: is a null pointer");
  kind.facts.describe = adapt_describe(std::bind_front(collect_facts, facts.describe), kind, subject);
  kind.facts.phases = reader.text(facts.phases, "facts.phases");
  kind.facts.value_word = reader.text(facts.value_word, "facts.value_word");
  if (facts.limit_word.size > 0) kind.facts.limit_word = reader.text(facts.limit_word, "facts.limit_word");
}

Error refused(std::string_view subject, const std::string& why) {
  return Error{Errc::plugin_incompatible, std::string(subject) + ": " + why};
}

}  // namespace

Result<KindDeclaration> declare_kind(const konductor_kind& given, std::string_view subject, const MonoClock& clock,
                                     std::uint32_t min_host_minor) {
  const auto from = copy_growing(&given);
  if (!member_present(from.struct_size, offsetof(konductor_kind, decide), sizeof(from.decide)))
    return std::unexpected(
        refused(subject, fmt::format("kind: struct_size {} is too small, expected at least {}", from.struct_size,
                                     offsetof(konductor_kind, decide) + sizeof(from.decide))));
  KindDeclaration kind;
  kind.min_host_minor = min_host_minor;
  Reader reader;
  reader.reject_if_set(from.reserved != 0 || has_unknown_tail(&given), "kind");
  read_basics(from, kind, reader);
  read_group_and_traits(from, kind, reader);
  const std::string kind_name = kind.names.kind.empty() ? "without a name" : kind.names.kind;
  const std::string where = fmt::format("{}: kind {}", subject, kind_name);
  read_lists(from, kind, reader);
  read_wait(from, kind, reader);
  read_for_job(from, kind, reader);
  read_extensions(from, where, kind, reader);
  if (from.decide == nullptr) reader.fail("decide: is a null pointer");
  if (reader.failure()) return std::unexpected(refused(where, *reader.failure()));
  note_own_fields(kind);
  if (const auto checked = check_kind_declaration(kind); !checked)
    return std::unexpected(refused(where, checked.error().detail));
  kind.decide = adapt_decide(from.decide, kind, where, clock);
  return kind;
}

Result<PluginDeclaration> declare_plugin(const konductor_plugin& given, const MonoClock& clock) {
  const auto from = copy_growing(&given);
  if (!member_present(from.struct_size, offsetof(konductor_plugin, kind_count), sizeof(from.kind_count)))
    return std::unexpected(
        refused("plugin", fmt::format("struct_size {} is too small, expected at least {}", from.struct_size,
                                      offsetof(konductor_plugin, kind_count) + sizeof(from.kind_count))));
  Reader reader;
  reader.reject_if_set(from.reserved != 0 || has_unknown_tail(&given), "plugin");
  PluginDeclaration plugin{
      reader.text(from.name, "name"), reader.text(from.version, "version"), from.min_host_minor, {}};
  const std::string subject = "plugin " + (plugin.name.empty() ? "without a name" : plugin.name);
  if (!kube::is_resource_name(plugin.name)) reader.fail("name: is not a lower-case DNS label");
  if (!kube::is_semantic_version(plugin.version))
    reader.fail(fmt::format("version: \"{}\" is not of the form 1.2.3", plugin.version));
  if (from.kind_count == 0) reader.fail("kinds: there are none");
  const auto count = reader.count(static_cast<const void*>(from.kinds), from.kind_count, "kinds", max_kinds);
  if (reader.failure()) return std::unexpected(refused(subject, *reader.failure()));

  for (std::size_t i = 0; i < count; ++i) {
    if (from.kinds[i] == nullptr)
      return std::unexpected(refused(subject, fmt::format("kinds[{}]: is a null pointer", i)));
    auto kind = declare_kind(*from.kinds[i], subject, clock, plugin.min_host_minor);
    if (!kind) return std::unexpected(kind.error());
    kind->plugin_name = plugin.name;
    kind->plugin_version = plugin.version;
    if (const auto checked = check_name_collisions(plugin.kinds, *kind); !checked)
      return std::unexpected(refused(subject, checked.error().detail));
    plugin.kinds.push_back(std::move(*kind));
  }
  return plugin;
}

}  // namespace konductor::core
