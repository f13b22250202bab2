// This file validates the values of the declared flags, and appends them to ActionOptions::fields.
#include "kondctl/commands/declared_flags.hpp"

#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::Action;

constexpr std::int64_t first_round = 1;

bool writes_primitive(Action action) {
  return action == Action::create || action == Action::set;
}

Result<void> take_choices(const RawCommandLine& raw, const std::string& schema, ActionOptions& options) {
  std::map<std::string, std::string> chosen;  // field path to flag name
  for (const core::FlagDeclaration& flag : options.command->flags) {
    const std::string choice = raw.has_declared(flag.name) ? choice_of(schema, flag) : std::string{};
    if (choice.empty()) continue;
    const auto is_on = parse_declared_flag(flag, raw.declared(flag.name));
    if (!is_on) return std::unexpected(is_on.error());
    if (*is_on != "true") continue;
    if (const auto [other, is_first] = chosen.emplace(flag.path, flag.name); !is_first)
      return std::unexpected(
          Error{Errc::bad_config, fmt::format("--{} and --{} exclude each other", other->second, flag.name)});
    options.fields.push_back({flag.path, kube::quoted(choice)});
  }
  return {};
}

Result<void> take_identity(const core::FlagDeclaration& flag, const std::string& text, ActionOptions& options) {
  const auto identity = parse_identity(flag.name, text);
  if (!identity) return std::unexpected(identity.error());
  const auto value = parse_declared_flag(flag, *identity);
  if (!value) return std::unexpected(value.error());
  options.claim.identity = *identity;
  options.fields.push_back({flag.path, *value});
  return {};
}

Result<void> take_values(const core::FlagDeclaration& flag, const std::vector<std::string>& texts, bool sets_claim_spec,
                         ActionOptions& options) {
  const std::string& schema = sets_claim_spec ? options.kind->claim_spec_schema : options.kind->spec_schema;
  for (const std::string& text : texts) {
    const auto value = parse_flag_of(*options.command, flag, enum_spelling(schema, flag, text));
    if (!value) return std::unexpected(value.error());
    if (sets_claim_spec) {
      if (const auto ok = check_length(*options.kind, flag, "--" + flag.name, text); !ok) return ok;
    }
    options.fields.push_back({flag.path, *value});
  }
  return {};
}

Result<void> take_retry_after(const RawCommandLine& raw, const core::FlagDeclaration* flag, ActionOptions& options) {
  if (flag == nullptr) return {};
  // flag_for() returns the first flag of the field, and retry_after_flag() has made sure that this is the other flag.
  const std::string& other = options.command->flag_for(flag->path)->name;
  if (raw.has_declared(other) == raw.has_declared(flag->name))
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("give either --{} or --{} (see --help)", other, flag->name)});
  if (raw.has_declared(flag->name)) options.claim.retry_after = raw.declared(flag->name);
  return {};
}

Result<void> take_spec_fields(const RawCommandLine& raw, ActionOptions& options) {
  if (options.command == nullptr) return {};
  options.fields = options.command->fixed;
  const bool sets_claim_spec = !core::sets_primitive_spec(options.action);
  const std::string& schema = sets_claim_spec ? options.kind->claim_spec_schema : options.kind->spec_schema;
  const core::FlagDeclaration* retry_after = retry_after_flag(*options.kind, *options.command);
  if (const auto ok = take_retry_after(raw, retry_after, options); !ok) return ok;
  for (const core::FlagDeclaration& flag : options.command->flags) {
    const auto given = raw.declared_flags.find(flag.name);
    if (given == raw.declared_flags.end()) continue;
    if (&flag == retry_after || !choice_of(schema, flag).empty()) continue;  // see take_retry_after(), take_choices()
    const std::vector<std::string>& texts = given->second;
    const bool is_identity = sets_claim_spec && flag.path == "spec." + options.kind->identity_field;
    const auto ok =
        is_identity ? take_identity(flag, texts.front(), options) : take_values(flag, texts, sets_claim_spec, options);
    if (!ok) return ok;
  }
  return take_choices(raw, schema, options);
}

Result<void> take_primitive_flags(ActionOptions& options) {
  if (!writes_primitive(options.action)) return {};
  if (options.claim.ttl) options.fields.push_back({"spec.ttl", kube::quoted(kube::to_string(*options.claim.ttl))});
  if (options.claim.priority) options.fields.push_back({"spec.priority", std::to_string(*options.claim.priority)});
  if (const auto lifetime = to_string(options.claim.lifetime); !lifetime.empty())
    options.fields.push_back({"spec.lifetime", kube::quoted(lifetime)});
  if (options.action == Action::create) {
    const auto missing = find_missing_flag(*options.kind, *options.command, options.fields);
    if (missing) return std::unexpected(Error{Errc::bad_config, missing->sentence});
    return {};
  }
  if (!options.fields.empty()) return {};
  std::vector<std::string> flags;
  flags.reserve(options.command->flags.size());
  for (const core::FlagDeclaration& flag : options.command->flags) flags.push_back("--" + flag.name);
  for (const std::string& field : host_fields(*options.kind))
    if (!std::ranges::contains(flags, "--" + field)) flags.push_back("--" + field);
  return std::unexpected(
      Error{Errc::bad_config, fmt::format("nothing to set: give at least one of {}", fmt::join(flags, ", "))});
}

const core::FlagDeclaration* flag_for_field(const ActionOptions& options, const std::string& field) {
  if (options.command == nullptr || field.empty()) return nullptr;
  return options.command->flag_for("spec." + field);
}

Result<void> take_participant(const RawCommandLine& raw, const std::string& from_environment, ActionOptions& options) {
  const core::FlagDeclaration* flag = flag_for_field(options, options.kind->participant_field);
  const bool has_participant = options.action == Action::join || options.action == Action::release;
  if (!has_participant || flag == nullptr) return {};
  options.claim.participant_flag = "--" + flag->name;
  if (raw.has_declared(flag->name)) {
    options.claim.participant = raw.declared(flag->name);  // take_spec_fields() has already added the field
    if (!options.claim.participant.empty()) return {};
    return std::unexpected(Error{Errc::bad_config, fmt::format("--{} must not be empty", flag->name)});
  }
  if (from_environment.empty()) return {};
  const auto value = parse_declared_flag(*flag, from_environment);
  if (!value) return std::unexpected(value.error());
  if (const auto ok = check_length(*options.kind, *flag, participant_variable, from_environment); !ok) return ok;
  options.claim.participant = from_environment;
  options.fields.push_back({flag->path, *value});
  return {};
}

Result<void> take_round(const RawCommandLine& raw, ActionOptions& options) {
  const core::FlagDeclaration* flag = flag_for_field(options, options.kind->wait.round_field);
  if (flag == nullptr || !raw.has_declared(flag->name)) return {};
  const auto round =
      parse_integer_flag(flag->name, raw.declared(flag->name), {std::max(flag->minimum, first_round), flag->maximum});
  if (!round) return std::unexpected(round.error());
  options.claim.round = *round;
  return {};
}

}  // namespace

Result<void> check_name_or_conditions(const RawCommandLine& raw, const ActionOptions& options) {
  if (options.action != Action::evaluate) return {};
  const std::string& kind = options.kind->names.singular;
  std::vector<std::string> missing;
  for (const core::FlagDeclaration& flag : options.command->flags) {
    const bool given = raw.has_declared(flag.name);
    if (given && !raw.name.empty())
      return std::unexpected(
          Error{Errc::bad_config,
                fmt::format("--{} cannot be used with a name: the {} {} has its own conditions. If {} is not a {}, "
                            "put it into --{} (see --help)",
                            flag.name, kind, raw.name, raw.name, kind, flag.name)});
    if (flag.required && !given) missing.push_back("--" + flag.name);
  }
  if (!raw.name.empty()) return {};
  if (missing.empty() && !raw.declared_flags.empty()) return {};
  std::string message = fmt::format("give the name of a {}, or say with flags what to wait for", kind);
  if (!missing.empty()) message += fmt::format(": {}", fmt::join(missing, ", "));
  return std::unexpected(Error{Errc::bad_config, std::move(message)});
}

Result<void> take_declared_flags(const RawCommandLine& raw, const std::string& participant, ActionOptions& options) {
  if (const auto ok = take_spec_fields(raw, options); !ok) return ok;
  if (const auto ok = take_primitive_flags(options); !ok) return ok;
  if (const auto ok = take_round(raw, options); !ok) return ok;
  return take_participant(raw, participant, options);
}

}  // namespace konductor::kondctl
