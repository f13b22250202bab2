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
#include <limits>
#include <optional>
#include <system_error>

namespace konductor::kondctl {

namespace {

constexpr IntegerRange unlimited{};

Error wrong(std::string_view flag, const std::string& rest) {
  return {Errc::bad_config, "--" + std::string(flag) + " " + rest, 0};
}

std::string number(std::int64_t value) {
  return std::to_string(value);
}
std::string duration(std::int64_t value) {
  return kube::to_string(kube::Duration{value});
}

// Returns the allowed range in words, or an empty text if `value` is in it.
std::string out_of_range(std::int64_t value, IntegerRange range, std::string (*text)(std::int64_t)) {
  if (value >= range.minimum && value <= range.maximum) return {};
  if (range.maximum == unlimited.maximum) return "must be at least " + text(range.minimum);
  if (range.minimum == unlimited.minimum) return "must be at most " + text(range.maximum);
  return "must be from " + text(range.minimum) + " to " + text(range.maximum);
}

}  // namespace

Result<std::int64_t> parse_integer_flag(std::string_view flag, std::string_view text, IntegerRange range) {
  std::string_view digits = text;
  if (digits.size() > 1 && digits.front() == '+') digits.remove_prefix(1);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  const bool whole = end == digits.data() + digits.size() && !digits.empty();
  if (error == std::errc::result_out_of_range && whole) {
    value = digits.front() == '-' ? unlimited.minimum : unlimited.maximum;
    const std::string why = out_of_range(value, range, number);
    return wrong(flag, (why.empty() ? "is too large a number" : why) + ", not " + kube::one_line(text, 40));
  }
  if (error != std::errc{} || !whole) return wrong(flag, "must be a whole number, not " + kube::quoted(text));
  const std::string why = out_of_range(value, range, number);
  if (!why.empty()) return wrong(flag, why + ", not " + kube::one_line(text, 40));
  return value;
}

Result<kube::Duration> parse_duration_flag(std::string_view flag, std::string_view text, IntegerRange range) {
  const auto value = kube::parse_duration_with_days(kube::trimmed(text));
  // The usual advice, "0s", would be refused too.
  if (!value && kube::trimmed(text) == "0" && range.minimum > 0)
    return wrong(flag, "\"0\" has no unit, and " + out_of_range(0, range, duration));
  if (!value) return wrong(flag, kube::quoted(text) + ": " + value.error().detail);
  const std::string why = out_of_range(value->count(), range, duration);
  if (!why.empty()) return wrong(flag, why + ", not " + kube::one_line(text, 40));
  return *value;
}

bool may_repeat(const core::FlagDeclaration& flag) {
  return flag.path.find("[]") != std::string::npos;
}

std::string as_listed(const std::string& spec_schema, const core::FlagDeclaration& flag, const std::string& text) {
  if (flag.type != core::ValueType::string) return text;
  const auto schema = nlohmann::json::parse(spec_schema, nullptr, false);
  const auto* field = field_schema(schema, flag.path);
  const auto* listed = field == nullptr ? nullptr : kube::find_field(*field, "enum");
  if (listed == nullptr) return text;
  const auto same = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  std::string typed = text;
  std::erase_if(typed, [](char c) { return c == '-' || c == '_'; });
  for (const auto& value : *listed) {
    const auto* word = value.get_ptr<const std::string*>();
    if (word != nullptr && (std::ranges::equal(*word, text, same) || std::ranges::equal(*word, typed, same)))
      return *word;
  }
  return text;
}

std::string choice_of(const std::string& spec_schema, const core::FlagDeclaration& flag) {
  if (flag.type != core::ValueType::boolean) return {};
  const auto schema = nlohmann::json::parse(spec_schema, nullptr, false);
  const auto* field = field_schema(schema, flag.path);
  if (field == nullptr || kube::text_at(*field, "type") != "string") return {};
  auto as_text = flag;
  as_text.type = core::ValueType::string;
  return as_listed(spec_schema, as_text, flag.name);
}

Result<std::string> parse_identity(std::string_view flag, std::string_view text) {
  const std::string_view value = kube::trimmed(text);
  if (const auto why = core::why_not_identity(core::stored_text(value)); !why.empty()) return wrong(flag, why);
  // After an unset variable without quotes, the next flag becomes the value.
  if (value == "--wait" || value == "--timeout") return wrong(flag, "has no value before " + std::string(value));
  return std::string(value);
}

Result<std::string> parse_declared_flag(const core::FlagDeclaration& flag, std::string_view text) {
  const IntegerRange range{flag.minimum, flag.maximum};
  switch (flag.type) {
    case core::ValueType::integer: {
      const auto value = parse_integer_flag(flag.name, text, range);
      if (!value) return value.error();
      return std::to_string(*value);
    }
    case core::ValueType::duration: {
      const auto value = parse_duration_flag(flag.name, text, range);
      if (!value) return value.error();
      return nlohmann::json(kube::to_string(*value)).dump();
    }
    case core::ValueType::boolean:
      if (text != "true" && text != "false")
        return wrong(flag.name, "must be true or false, not " + kube::quoted(text));
      return std::string(text);
    case core::ValueType::string: break;
  }
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<std::string> parse_flag_of(const core::CommandDeclaration& command, const core::FlagDeclaration& flag,
                                  std::string_view text) {
  if (&flag == reset_flag(command)) {
    const auto identity = parse_identity(flag.name, text);
    return identity ? parse_declared_flag(flag, core::stored_text(*identity)) : identity;
  }
  if (const std::string why = why_no_rate(command, flag.name, text); !why.empty())
    return Error{Errc::bad_config, why, 0};
  return parse_declared_flag(flag, text);
}

Result<void> check_length(const core::KindDeclaration& kind, const core::FlagDeclaration& flag, const std::string& word,
                          std::string_view text) {
  if (flag.type != core::ValueType::string) return {};
  const auto schema = nlohmann::json::parse(kind.claim_spec_schema, nullptr, false);
  const auto* field = field_schema(schema, flag.path);
  const auto most = field == nullptr ? std::nullopt : kube::integer_at(*field, "maxLength");
  // Count characters, like the API server: each begins with a byte that does not continue another one.
  const auto characters =
      std::count_if(text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; });
  if (!most || characters <= *most) return {};
  return Error{Errc::bad_config,
               word + " must have at most " + number(*most) + " characters, not " + number(characters), 0};
}

}  // namespace konductor::kondctl
