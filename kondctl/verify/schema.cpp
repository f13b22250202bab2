#include "kondctl/verify/schema.hpp"

#include "core/manifests/crd.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <limits>
#include <utility>

namespace konductor::kondctl::verify {
namespace {

using nlohmann::json;

constexpr std::size_t max_quoted = 60;  // bytes of a name or a value in a message

bool keeps_unknown(const json& schema) {
  return schema.empty() || kube::find_field(schema, "x-kubernetes-preserve-unknown-fields") != nullptr;
}

const json* property_schema(const json& schema, std::string_view name) {
  static const json anything = json::object();
  const json* properties = kube::find_field(schema, "properties");
  const json* known = properties == nullptr ? nullptr : kube::find_field(*properties, name);
  if (known != nullptr) return known;
  if (const json* values = kube::find_field(schema, "additionalProperties")) return values;
  return keeps_unknown(schema) ? &anything : nullptr;
}

// Returns the length of the name that a path begins with. A backslash escapes a dot.
std::size_t name_length(std::string_view path) {
  std::size_t end = 0;
  while (end < path.size() && path[end] != '.' && path[end] != '[') end += path[end] == '\\' ? 2U : 1U;
  return std::min(end, path.size());
}

// `inside` is the text between two brackets: an index or a filter of a list, or a name in quotes.
const json* bracket_schema(const json& schema, std::string_view inside) {
  if (const json* items = kube::find_field(schema, "items")) return items;
  if (inside.size() > 2 && inside.front() == '\'') inside = inside.substr(1, inside.size() - 2);
  return property_schema(schema, inside);
}

bool has_type(const json& value, const std::string& type) {
  if (type == "string") return value.is_string();
  if (type == "integer") return value.is_number_integer();
  if (type == "number") return value.is_number();
  if (type == "boolean") return value.is_boolean();
  if (type == "array") return value.is_array();
  return type != "object" || value.is_object();
}

bool is_listed(const json& schema, const char* list, const json& value) {
  const json* values = kube::find_field(schema, list);
  return values != nullptr && std::ranges::contains(*values, value);
}

std::pair<std::int64_t, std::int64_t> integer_range(const json& schema) {
  const bool narrow = kube::text_at(schema, "format") == "int32";
  const std::int64_t type_max =
      narrow ? std::numeric_limits<std::int32_t>::max() : std::numeric_limits<std::int64_t>::max();
  return {kube::integer_at(schema, "minimum").value_or(-type_max - 1),
          kube::integer_at(schema, "maximum").value_or(type_max)};
}

// Returns the constraint that the value violates, such as "at least 1", if there is one.
std::optional<std::string> find_broken_limit(const json& value, const json& schema) {
  if (schema.contains("enum") && !is_listed(schema, "enum", value)) return "one of " + schema["enum"].dump();
  if (value.is_number_integer()) {
    const auto [lowest, highest] = integer_range(schema);
    const auto number = value.get<std::int64_t>();
    if (number < lowest) return fmt::format("at least {}", lowest);
    if (number > highest) return fmt::format("at most {}", highest);
  }
  const auto max_items = kube::integer_at(schema, "maxItems");
  if (max_items && std::cmp_greater(value.size(), *max_items)) return fmt::format("at most {} items", *max_items);
  if (!value.is_string()) return std::nullopt;
  const auto& text = value.get_ref<const std::string&>();
  if (kube::text_at(schema, "format") == "date-time" && !kube::parse_rfc3339(text)) return "a time in RFC 3339";
  const auto begins_character = [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; };  // UTF-8
  const auto max_length = kube::integer_at(schema, "maxLength");
  if (!max_length || std::ranges::count_if(text, begins_character) <= *max_length) return std::nullopt;
  return fmt::format("at most {} characters", *max_length);
}

std::optional<std::string> find_field_violation(const json& object, const json& schema, const std::string& path) {
  for (const auto& [name, value] : object.items()) {
    if (value.is_null()) continue;
    const std::string inner = fmt::format("{}.{}", path, kube::one_line(name, max_quoted));
    const json* known = property_schema(schema, name);
    if (known == nullptr) return "the schema has no field " + inner;
    if (auto violation = find_schema_violation(value, *known, inner)) return violation;
  }
  return std::nullopt;
}

json random_integer(const json& schema, RandomSource& random) {
  const auto [lowest, highest] = integer_range(schema);
  if (schema.contains("maximum") && random.percent(10)) return highest;
  if (schema.contains("minimum") && random.percent(10)) return lowest;
  return std::min(std::max(random.from_to(1, 4), lowest), highest);  // small, so that a few claims reach a limit
}

json random_string(const json& schema, RandomSource& random) {
  static constexpr std::array durations = {"1s", "5s", "1m", "1h"};
  const std::string& format = kube::text_at(schema, "format");
  if (format == "date-time") return "2026-01-01T00:00:00Z";
  const json* rules = kube::find_field(schema, "x-kubernetes-validations");
  if (format == "duration" || (rules != nullptr && rules->dump().contains("duration(")))
    return durations[random.below(durations.size())];
  const auto length = std::clamp<std::int64_t>(kube::integer_at(schema, "minLength").value_or(1), 1, 1000);
  return std::string(static_cast<std::size_t>(length), static_cast<char>('a' + random.below(4)));
}

// Returns a list without duplicates, because the schema may declare the list as a set.
json random_list(const json& schema, RandomSource& random, std::size_t optional_percent) {
  constexpr int tries = 100;
  json list = json::array();
  const json* items = kube::find_field(schema, "items");
  const std::int64_t min_items = kube::integer_at(schema, "minItems").value_or(0);
  const std::int64_t max_items = kube::integer_at(schema, "maxItems").value_or(tries);
  const std::int64_t count = std::min(std::max(random.from_to(0, 3), min_items), max_items);
  for (int i = 0; items != nullptr && i < tries && std::cmp_less(list.size(), count); ++i) {
    json item = generate(*items, random, optional_percent);
    if (!std::ranges::contains(list, item)) list.push_back(std::move(item));
  }
  return list;
}

json random_object(const json& schema, RandomSource& random, std::size_t optional_percent) {
  json object = json::object();
  const json* properties = kube::find_field(schema, "properties");
  if (properties == nullptr) return object;
  for (const auto& [name, field] : properties->items()) {
    if (is_listed(schema, "required", name) || random.percent(optional_percent)) {
      object[name] = generate(field, random, optional_percent);
    } else if (const json* preset = kube::find_field(field, "default")) {
      object[name] = *preset;
    }
  }
  return object;
}

}  // namespace

std::size_t RandomSource::below(std::size_t count) {
  state_ += 0x9e3779b97f4a7c15U;
  std::uint64_t mixed = (state_ ^ (state_ >> 30U)) * 0xbf58476d1ce4e5b9U;
  mixed = (mixed ^ (mixed >> 27U)) * 0x94d049bb133111ebU;
  return (mixed ^ (mixed >> 31U)) % count;
}

std::int64_t RandomSource::from_to(std::int64_t lowest, std::int64_t highest) {
  return lowest + static_cast<std::int64_t>(below(static_cast<std::size_t>(highest - lowest) + 1));
}

json object_schema(const core::KindDeclaration& kind, core::ResourceRole place) {
  const bool of_claim = place == core::ResourceRole::claim;
  if (of_claim && kind.mode == core::Mode::observed) return {{"type", "object"}};
  json crd = of_claim ? core::claim_crd(kind) : core::primitive_crd(kind);
  json schema = std::move(crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]);
  schema["properties"]["metadata"] = json::object();  // the API server knows these fields
  return schema;
}

const json* schema_of(const json& root, std::string_view path) {
  const json* at = &root;
  while (at != nullptr && !path.empty()) {
    if (path.front() == '.') {
      path.remove_prefix(1);
    } else if (path.front() == '[') {
      const std::size_t end = path.find(']');
      if (end == std::string_view::npos) return nullptr;
      at = bracket_schema(*at, path.substr(1, end - 1));
      path.remove_prefix(end + 1);
    } else {
      const std::size_t end = name_length(path);
      at = property_schema(*at, path.substr(0, end));
      path.remove_prefix(end);
    }
  }
  return at;
}

std::optional<std::string> find_schema_violation(const json& value, const json& schema, const std::string& path) {
  const std::string& type = kube::text_at(schema, "type");
  const auto wanted = has_type(value, type) ? find_broken_limit(value, schema) : "the type " + type;
  if (wanted)
    return fmt::format("{} is {}, but the schema wants {}", path, kube::one_line(value.dump(), max_quoted), *wanted);
  if (value.is_object()) return find_field_violation(value, schema, path);
  const json* items = kube::find_field(schema, "items");
  for (std::size_t i = 0; items != nullptr && value.is_array() && i < value.size(); ++i)
    if (auto violation = find_schema_violation(value[i], *items, fmt::format("{}[{}]", path, i))) return violation;
  return std::nullopt;
}

json generate(const json& schema, RandomSource& random, std::size_t optional_percent) {
  const json* values = kube::find_field(schema, "enum");
  if (values != nullptr && values->is_array() && !values->empty()) return (*values)[random.below(values->size())];
  const std::string& type = kube::text_at(schema, "type");
  if (type == "boolean") return random.percent(50);
  if (type == "string") return random_string(schema, random);
  if (type == "array") return random_list(schema, random, optional_percent);
  if (type == "integer" || type == "number" || kube::find_field(schema, "x-kubernetes-int-or-string") != nullptr)
    return random_integer(schema, random);
  return random_object(schema, random, optional_percent);
}

}  // namespace konductor::kondctl::verify
