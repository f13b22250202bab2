#pragma once

#include <konductor/detail/json_scanner.hpp>

#include <charconv>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// A minimal JSON reader and writer for specs, states and statuses. A plugin may use any JSON library instead.
namespace konductor::plugin {

/// The members of one JSON object. Views the text that it was parsed from, which must outlive it.
class JsonObject {
 public:
  /// Empty where the text is not exactly one JSON object (RFC 8259), or nests deeper than 64.
  static std::optional<JsonObject> parse(std::string_view text);

  /// These return nothing if the member is absent, null, of another type, or an integer beyond 64 bits.
  [[nodiscard]] std::optional<std::int64_t> integer(std::string_view name) const;
  [[nodiscard]] std::optional<bool> boolean(std::string_view name) const;
  [[nodiscard]] std::optional<std::string> string(std::string_view name) const;
  [[nodiscard]] std::optional<JsonObject> object(std::string_view name) const;

  /// The elements of a list. Empty also if one element is of another type.
  [[nodiscard]] std::optional<std::vector<std::string>> strings(std::string_view name) const;
  [[nodiscard]] std::optional<std::vector<std::int64_t>> integers(std::string_view name) const;
  [[nodiscard]] std::optional<std::vector<JsonObject>> objects(std::string_view name) const;
  /// The raw JSON of each element of a list, whatever its type.
  [[nodiscard]] std::optional<std::vector<std::string_view>> list(std::string_view name) const;

  /// The names of the members that are not null, sorted, each once.
  [[nodiscard]] std::vector<std::string> names() const;

  /// The member's raw JSON; empty if it is absent or null. If a name comes twice, the last counts.
  [[nodiscard]] std::string_view raw(std::string_view name) const;

 private:
  std::vector<std::pair<std::string, std::string_view>> members_;
};

/// Builds one JSON object: JsonWriter().integer("inUse", 3).string("phase", "Ready").text().
class JsonWriter {
 public:
  JsonWriter& integer(std::string_view name, std::int64_t value) { return json(name, std::to_string(value)); }
  JsonWriter& boolean(std::string_view name, bool value) { return json(name, value ? "true" : "false"); }
  JsonWriter& string(std::string_view name, std::string_view value) { return json(name, quoted(value)); }
  /// `value` is JSON text already: "null", an array, the text of another writer.
  JsonWriter& json(std::string_view name, std::string_view value);
  [[nodiscard]] std::string text() const { return members_ + '}'; }

  static std::string quoted(std::string_view value);
  /// A JSON array. Each element is JSON text already: quoted(), or the text of a writer.
  static std::string list(const std::vector<std::string>& elements);

 private:
  std::string members_ = "{";
};

// ---------------------------------------------------------------- implementation

namespace detail {

inline constexpr int deepest_json = 64;

inline std::optional<std::int64_t> json_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

inline std::optional<std::string> json_string(std::string_view text) {
  JsonScanner scanner(text);
  std::string value;
  if (!scanner.string(value)) return std::nullopt;
  return value;
}

template <class Value>
std::optional<std::vector<Value>> json_elements(const std::optional<std::vector<std::string_view>>& texts,
                                                std::optional<Value> (*read)(std::string_view)) {
  if (!texts) return std::nullopt;
  std::vector<Value> values;
  values.reserve(texts->size());
  for (const std::string_view text : *texts) {
    auto value = read(text);
    if (!value) return std::nullopt;
    values.push_back(std::move(*value));
  }
  return values;
}

}  // namespace detail

inline std::optional<JsonObject> JsonObject::parse(std::string_view text) {
  JsonObject object;
  detail::JsonScanner scanner(text);
  scanner.space();
  const auto keep = [&object](const std::string& name, std::string_view value) {
    object.members_.emplace_back(name, value);
  };
  if (!scanner.object(detail::deepest_json - 1, keep)) return std::nullopt;
  scanner.space();
  if (!scanner.rest().empty()) return std::nullopt;
  return object;
}

inline std::string_view JsonObject::raw(std::string_view name) const {
  for (auto member = members_.rbegin(); member != members_.rend(); ++member) {
    if (member->first == name) return member->second == "null" ? std::string_view() : member->second;
  }
  return {};
}

inline std::optional<std::int64_t> JsonObject::integer(std::string_view name) const {
  return detail::json_integer(raw(name));
}

inline std::optional<bool> JsonObject::boolean(std::string_view name) const {
  const std::string_view text = raw(name);
  if (text != "true" && text != "false") return std::nullopt;
  return text == "true";
}

inline std::optional<std::string> JsonObject::string(std::string_view name) const {
  return detail::json_string(raw(name));
}

inline std::optional<JsonObject> JsonObject::object(std::string_view name) const {
  return parse(raw(name));
}

inline std::optional<std::vector<std::string_view>> JsonObject::list(std::string_view name) const {
  std::vector<std::string_view> texts;
  const auto keep = [&texts](std::string_view text) { texts.push_back(text); };
  if (!detail::JsonScanner(raw(name)).array(detail::deepest_json, keep)) return std::nullopt;
  return texts;
}

inline std::optional<std::vector<std::string>> JsonObject::strings(std::string_view name) const {
  return detail::json_elements(list(name), detail::json_string);
}

inline std::optional<std::vector<std::int64_t>> JsonObject::integers(std::string_view name) const {
  return detail::json_elements(list(name), detail::json_integer);
}

inline std::optional<std::vector<JsonObject>> JsonObject::objects(std::string_view name) const {
  return detail::json_elements(list(name), parse);
}

inline std::vector<std::string> JsonObject::names() const {
  std::map<std::string_view, bool> has_value;
  for (const auto& member : members_) has_value[member.first] = member.second != "null";
  std::vector<std::string> found;
  for (const auto& member : has_value) {
    if (member.second) found.emplace_back(member.first);
  }
  return found;
}

inline std::string JsonWriter::list(const std::vector<std::string>& elements) {
  std::string text = "[";
  for (const std::string& element : elements) text.append(text.size() > 1 ? "," : "").append(element);
  return text + ']';
}

inline JsonWriter& JsonWriter::json(std::string_view name, std::string_view value) {
  if (members_.size() > 1) members_ += ',';
  members_ += quoted(name);
  members_ += ':';
  members_ += value;
  return *this;
}

inline std::string JsonWriter::quoted(std::string_view value) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text = "\"";
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20) {
      text += "\\u00";
      text += digits[byte >> 4];
      text += digits[byte & 0xF];
      continue;
    }
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + '"';
}

}  // namespace konductor::plugin
