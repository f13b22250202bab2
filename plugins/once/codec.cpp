#include "once/codec.hpp"

#include <konductor/digest.hpp>
#include <konductor/json.hpp>
#include <konductor/text.hpp>
#include <konductor/time.hpp>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

namespace konductor::once {
namespace {

using plugin::JsonObject;
using plugin::JsonWriter;

/// Returns an empty string if `since` is absent, and nothing if it is not a string.
std::optional<std::string> since_of(const JsonObject& object) {
  return object.raw("since").empty() ? std::string() : object.string("since");
}

constexpr std::size_t digest_digits = 24;  // hexadecimal digits of an OlderSuccess
constexpr std::size_t time_digits = 8;
constexpr std::string_view base64_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Reads the list `name` into `to`, with the JsonObject function `read`. Returns false if the list is invalid.
template <class Value>
bool read_list(const JsonObject& object, std::string_view name,
               std::optional<std::vector<Value>> (JsonObject::*read)(std::string_view) const, std::vector<Value>& to) {
  if (object.raw(name).empty()) return true;  // an absent list is empty
  auto values = (object.*read)(name);
  if (values) to = std::move(*values);
  return values.has_value();
}

/// The older successes are stored in one string: the digest and the time of each, in hexadecimal.
bool read_older(const JsonObject& object, std::vector<OlderSuccess>& older) {
  if (object.raw("older").empty()) return true;
  constexpr std::size_t size = digest_digits + time_digits;
  const auto text = object.string("older");
  if (!text || text->size() % size != 0) return false;
  for (std::size_t begin = 0; begin < text->size(); begin += size) {
    const auto at =
        plugin::parse_hex<std::uint32_t>(std::string_view(*text).substr(begin + digest_digits, time_digits));
    if (!at) return false;
    older.push_back({text->substr(begin, digest_digits), *at});
  }
  return true;
}

/// The dense form is an object in place of that string. A plugin that lacks this form therefore refuses the state. It
/// would ignore a new field, and let all these keys run again.
bool read_dense(const JsonObject& older, std::string& dense) {
  const auto text = older.string("digests");
  if (!text || text->size() % dense_digest_size != 0) return false;
  dense = *text;
  return dense.find_first_not_of(base64_digits) == std::string::npos;
}

}  // namespace

std::string digest_of(std::string_view key) {
  __extension__ using Wide = unsigned __int128;
  constexpr Wide prime = (Wide{1} << 88U) + 0x13BU;                      // the prime of 128-bit FNV
  Wide hash = (Wide{0x6C62272E07BB0142U} << 64U) + 0x62B821756295C58DU;  // the offset basis of 128-bit FNV
  for (const char byte : key) hash = (hash ^ static_cast<unsigned char>(byte)) * prime;
  std::string text;
  plugin::append_hex(text, hash, /*least_digits=*/32);
  return text;
}

std::string_view short_digest(std::string_view digest) {
  return digest.substr(digest.size() - std::min(digest.size(), digest_digits));
}

std::string dense_digest(std::string_view digest) {
  // Three hexadecimal digits become two digits of Base64. parse_state() accepts any string as a digest.
  constexpr std::size_t hex_digits = dense_digest_size / 2 * 3;
  std::string hex(digest.substr(digest.size() - std::min(digest.size(), hex_digits)));
  hex.resize(hex_digits, '0');
  std::string dense;
  for (std::size_t begin = 0; begin < hex_digits; begin += 3) {
    const std::size_t bits = plugin::parse_hex<std::size_t>(std::string_view(hex).substr(begin, 3)).value_or(0);
    dense += base64_digits[bits / 64];
    dense += base64_digits[bits % 64];
  }
  return dense;
}

OlderSuccess without_key(const Success& success) {
  const std::int64_t seconds = plugin::parse_time(success.at).value_or(0) / 1'000'000;
  const auto at = std::clamp<std::int64_t>(seconds, 0, std::numeric_limits<std::uint32_t>::max());
  OlderSuccess older{std::string(short_digest(success.digest)), static_cast<std::uint32_t>(at)};
  // read_older() relies on a fixed width, and parse_state() accepts a stored digest of any length.
  older.digest.resize(digest_digits, '0');
  return older;
}

std::string shown_key(std::string_view key) {
  constexpr std::size_t max_bytes = 80;  // the digest of an image fits
  return plugin::one_line(std::string(key), max_bytes);
}

std::optional<Spec> parse_spec(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  const auto since = since_of(*object);
  const std::int64_t parallel = object->raw("parallel").empty() ? 1 : object->integer("parallel").value_or(0);
  std::vector<JsonObject> resets;
  if (!since || parallel < 1 || parallel > max_parallel) return std::nullopt;
  if (!read_list(*object, "resets", &JsonObject::objects, resets) || resets.size() > max_resets) return std::nullopt;
  Spec spec{*since, parallel, {}};
  for (const JsonObject& reset : resets) {
    auto key = reset.string("key");
    auto time = reset.string("since");
    if (!key || !time) return std::nullopt;
    spec.resets.push_back({std::move(*key), std::move(*time)});
  }
  return spec;
}

std::optional<State> parse_state(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  const auto since = since_of(*object);
  const std::int64_t token = object->raw("token").empty() ? 0 : object->integer("token").value_or(-1);
  if (!since || token < 0) return std::nullopt;
  State state{*since, {}, token};
  std::vector<JsonObject> entries;
  if (!read_list(*object, "successes", &JsonObject::objects, entries)) return std::nullopt;
  const auto dense = object->object("older");
  const bool is_older_valid = dense ? read_dense(*dense, state.dense) : read_older(*object, state.older);
  if (!is_older_valid) return std::nullopt;
  if (!read_list(*object, "running", &JsonObject::integers, state.running)) return std::nullopt;
  if (!read_list(*object, "resets", &JsonObject::strings, state.resets)) return std::nullopt;
  for (const JsonObject& entry : entries) {
    auto digest = entry.string("digest");
    auto at = entry.string("at");
    if (!digest || !at) return std::nullopt;
    state.successes.push_back({std::move(*digest), shown_key(entry.string("key").value_or("")), std::move(*at)});
  }
  return state;
}

std::string to_json(const State& state) {
  std::vector<std::string> entries;
  entries.reserve(state.successes.size());
  for (const Success& success : state.successes)
    entries.push_back(
        JsonWriter().string("at", success.at).string("digest", success.digest).string("key", success.key).text());
  std::string older;
  for (const OlderSuccess& success : state.older) {
    older += success.digest;
    plugin::append_hex(older, success.at, time_digits);
  }
  std::vector<std::string> resets(state.resets.size());
  std::ranges::transform(state.resets, resets.begin(), JsonWriter::quoted);
  std::vector<std::string> running(state.running.size());
  std::ranges::transform(state.running, running.begin(), [](std::int64_t token) { return std::to_string(token); });

  JsonWriter json;
  if (!older.empty()) json.string("older", older);
  if (!state.dense.empty()) json.json("older", JsonWriter().string("digests", state.dense).text());
  if (!resets.empty()) json.json("resets", JsonWriter::list(resets));
  if (!running.empty()) json.json("running", JsonWriter::list(running));
  json.string("since", state.since).json("successes", JsonWriter::list(entries));
  return json.integer("token", state.token).text();
}

}  // namespace konductor::once
