#include "kondctl/commands/flag_value.hpp"

#include "core/model/identity.hpp"
#include "kondctl/commands/rate_hint.hpp"
#include "kondctl/edits/field_schema.hpp"
#include "kondctl/edits/value_reset.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <system_error>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_echoed_value_bytes = 40;
constexpr IntegerRange unlimited{};

Error flag_error(std::string_view flag, const std::string& rest) {
  return {Errc::bad_config, fmt::format("--{} {}", flag, rest)};
}

std::string format_number(std::int64_t value) {
  return std::to_string(value);
}
std::string format_duration(std::int64_t value) {
  return kube::to_string(kube::Duration{value});
}

std::optional<std::string> find_range_problem(std::int64_t value, IntegerRange range,
                                              std::string (*format_bound)(std::int64_t)) {
  if (value >= range.minimum && value <= range.maximum) return std::nullopt;
  if (range.maximum == unlimited.maximum) return "must be at least " + format_bound(range.minimum);
  if (range.minimum == unlimited.minimum) return "must be at most " + format_bound(range.maximum);
  return fmt::format("must be from {} to {}", format_bound(range.minimum), format_bound(range.maximum));
}

}  // namespace

Result<std::int64_t> parse_integer_flag(std::string_view flag, std::string_view text, IntegerRange range) {
  std::string_view digits = text;
  // std::from_chars() accepts a minus sign, but no plus sign.
  if (digits.starts_with('+') && !digits.starts_with("+-")) digits.remove_prefix(1);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  const bool is_complete = end == digits.data() + digits.size() && !digits.empty();
  if (error == std::errc::result_out_of_range && is_complete) {
    // The number does not fit into 64 bits. The nearest one that fits selects the message about the range.
    value = digits.front() == '-' ? unlimited.minimum : unlimited.maximum;
    const std::string problem = find_range_problem(value, range, format_number).value_or("is too large a number");
    return std::unexpected(
        flag_error(flag, fmt::format("{}, not {}", problem, kube::one_line(text, max_echoed_value_bytes))));
  }
  if (error != std::errc{} || !is_complete)
    return std::unexpected(flag_error(flag, "must be a whole number, not " + kube::quoted(text)));
  if (const auto problem = find_range_problem(value, range, format_number))
    return std::unexpected(
        flag_error(flag, fmt::format("{}, not {}", *problem, kube::one_line(text, max_echoed_value_bytes))));
  return value;
}

Result<kube::Duration> parse_duration_flag(std::string_view flag, std::string_view text, IntegerRange range) {
  const auto value = kube::parse_duration_with_days(kube::trimmed(text));
  // For a bare "0" the parser would advise "0s", which is out of range too.
  if (!value && kube::trimmed(text) == "0" && range.minimum > 0)
    return std::unexpected(
        flag_error(flag, "\"0\" has no unit, and " + *find_range_problem(0, range, format_duration)));
  if (!value) return std::unexpected(flag_error(flag, kube::quoted(text) + ": " + value.error().detail));
  if (const auto problem = find_range_problem(value->count(), range, format_duration))
    return std::unexpected(
        flag_error(flag, fmt::format("{}, not {}", *problem, kube::one_line(text, max_echoed_value_bytes))));
  return *value;
}

bool is_zero_duration(std::string_view text) {
  const auto value = kube::parse_duration_with_days(kube::trimmed(text));
  return value ? *value == kube::Duration{0} : kube::trimmed(text) == "0";
}

bool may_repeat(const core::FlagDeclaration& flag) {
  return flag.path.contains("[]");
}

std::string enum_spelling(const std::string& spec_schema, const core::FlagDeclaration& flag, const std::string& text) {
  if (flag.type != core::ValueType::string) return text;
  const auto schema = nlohmann::json::parse(spec_schema, nullptr, /*allow_exceptions=*/false);
  const auto* field = field_schema(schema, flag.path);
  const auto* allowed = field == nullptr ? nullptr : kube::find_field(*field, "enum");
  if (allowed == nullptr) return text;
  const auto same_letter = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  std::string without_separators = text;
  std::erase_if(without_separators, [](char c) { return c == '-' || c == '_'; });
  for (const auto& value : *allowed) {
    const auto* word = value.get_ptr<const std::string*>();
    if (word == nullptr) continue;
    if (std::ranges::equal(*word, text, same_letter)) return *word;
    if (std::ranges::equal(*word, without_separators, same_letter)) return *word;
  }
  return text;
}

std::string choice_of(const std::string& spec_schema, const core::FlagDeclaration& flag) {
  if (flag.type != core::ValueType::boolean) return {};
  const auto schema = nlohmann::json::parse(spec_schema, nullptr, /*allow_exceptions=*/false);
  const auto* field = field_schema(schema, flag.path);
  if (field == nullptr || kube::text_at(*field, "type") != "string") return {};
  auto as_text = flag;
  as_text.type = core::ValueType::string;
  return enum_spelling(spec_schema, as_text, flag.name);
}

Result<std::string> parse_identity(std::string_view flag, std::string_view text) {
  const std::string_view value = kube::trimmed(text);
  // The result keeps the prefix "verbatim:", because normalize_names() needs to see it.
  if (const auto problem = core::find_identity_problem(core::stored_text(value)))
    return std::unexpected(flag_error(flag, *problem));
  // In `--key $UNSET --wait` the shell drops the value, and --wait would become the key.
  if (value == "--wait" || value == "--timeout")
    return std::unexpected(flag_error(flag, "has no value before " + std::string(value)));
  return std::string(value);
}

Result<std::string> parse_declared_flag(const core::FlagDeclaration& flag, std::string_view text) {
  const IntegerRange range{flag.minimum, flag.maximum};
  switch (flag.type) {
    case core::ValueType::integer: {
      const auto value = parse_integer_flag(flag.name, text, range);
      if (!value) return std::unexpected(value.error());
      return std::to_string(*value);
    }
    case core::ValueType::duration: {
      const auto value = parse_duration_flag(flag.name, text, range);
      if (!value) return std::unexpected(value.error());
      return nlohmann::json(kube::to_string(*value)).dump();
    }
    case core::ValueType::boolean:
      if (text != "true" && text != "false")
        return std::unexpected(flag_error(flag.name, "must be true or false, not " + kube::quoted(text)));
      return std::string(text);
    case core::ValueType::string: break;
  }
  return nlohmann::json(text).dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false,
                                   nlohmann::json::error_handler_t::replace);
}

Result<std::string> parse_flag_of(const core::CommandDeclaration& command, const core::FlagDeclaration& flag,
                                  std::string_view text) {
  // A key to reset is given in the form that a claim stores.
  if (&flag == reset_flag(command)) {
    const auto identity = parse_identity(flag.name, text);
    if (!identity) return std::unexpected(identity.error());
    return parse_declared_flag(flag, core::stored_text(*identity));
  }
  if (const auto error = find_rate_error(command, flag.name, text))
    return std::unexpected(Error{Errc::bad_config, *error});
  return parse_declared_flag(flag, text);
}

Result<void> check_length(const core::KindDeclaration& kind, const core::FlagDeclaration& flag, const std::string& word,
                          std::string_view text) {
  if (flag.type != core::ValueType::string) return {};
  const auto schema = nlohmann::json::parse(kind.claim_spec_schema, nullptr, /*allow_exceptions=*/false);
  const auto* field = field_schema(schema, flag.path);
  const auto max_length = field == nullptr ? std::nullopt : kube::integer_at(*field, "maxLength");
  // Count UTF-8 characters, as the API server does: all bytes except continuation bytes.
  const auto characters =
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; });
  if (!max_length || characters <= *max_length) return {};
  return std::unexpected(Error{Errc::bad_config, fmt::format("{} must have at most {} characters, not {}", word,
                                                             format_number(*max_length), format_number(characters))});
}

}  // namespace konductor::kondctl
