// The libraries that most sources include. packaging/cmake/precompiled.cmake explains the unused functions.
#pragma once

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <deque>
#include <expected>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#ifdef __clang__
namespace konductor::precompiled {

using nlohmann::json;

template <class T>
bool copy_and_move(T& target, const T& source) {
  T copy = source;
  T moved = std::move(copy);
  target = source;
  target = std::move(moved);
  return T() == source;
}

template <class T>
bool use_vector(std::vector<T>& items, T item) {
  items = {item, item};
  items.reserve(items.size());
  items.push_back(item);
  items.push_back(std::move(item));
  items.insert(items.end(), items.begin(), items.end());
  items.erase(items.begin());
  items.erase(items.begin(), items.end());
  items.resize(1);
  return copy_and_move(items, {items.front(), items.back(), items[0]});
}

template <class T>
bool use_map(std::map<std::string, T>& map, const std::string& key, const T& value) {
  map[key] = map[std::string()] = std::as_const(map).at(key);
  map.emplace(key, value);
  map.erase(key);
  map.erase(map.find(key));
  return copy_and_move(map, {{key, value}}) && map.contains(key) && std::as_const(map).find(key) != map.cend();
}

inline bool use_strings(std::string text, const std::string& other, std::string_view view) {
  text = "a" + text + other + 'c' + "d" + std::string(view) + (other + "e") + (other + other) + std::to_string(1L);
  text += view;
  text = view;
  text.append(view).insert(0, other).erase(0, 1).replace(0, 1, other);
  std::optional<std::string> optional = text;
  optional = other;
  std::set<std::string> set{text, other};
  set.insert(other);
  set.insert(text.substr(text.find(view), text.rfind('a')));
  set.erase(other);
  std::vector<std::string> texts(set.begin(), set.end());
  texts.emplace_back(view);
  std::ranges::sort(texts);
  return copy_and_move(optional, {}) && copy_and_move(set, {}) && use_vector(texts, text) && set.contains(other) &&
         std::ranges::find(texts, other) != texts.end() && view.starts_with("a") && view.ends_with(other) &&
         view.substr(view.find_first_of("a"), view.find_last_not_of("a")) < optional.value_or("");
}

inline bool use_containers(const std::string& key, std::vector<std::size_t>& sizes, std::vector<json>& objects,
                           std::map<std::string, std::string>& texts, std::map<std::string, std::int64_t>& numbers) {
  return use_vector<std::size_t>(sizes, 0) && use_vector(objects, json()) && use_map(texts, key, key) &&
         use_map<std::int64_t>(numbers, key, 0);
}

inline std::string use_fmt(const std::string& text, std::string_view view, const std::vector<std::string>& texts) {
  return fmt::format("{}{}{}{}{}{}{}{}", text, view, 1, 1L, 1UL, 1.0, "a", fmt::join(texts, ","));
}

inline bool use_json(json& value, const json& other, std::string text, const std::string& key, std::string_view view) {
  value = {{"a", text}, {key, view}, {1, 1L, 1UL, 1.0, true, nullptr, other, value, std::string()}};
  value["a"][key][view][0] = json::array({json::object(), std::vector<std::string>(), std::vector<json>()});
  value = std::map<std::string, std::string>();
  value = json::parse(text, nullptr, false);
  value = json::parse(key, nullptr, false);
  value = json::parse(view, nullptr, false);
  value = json::parse(key.c_str());
  value = json::parse(std::string());
  value.merge_patch(other);
  value.update(other);
  value.push_back(other);
  value.push_back(json());
  value.erase(key);
  value.erase("a");
  value.erase(value.find(key));
  value[json::json_pointer(key)] = other[key]["a"][0].at("a").at(key).at(0).front();
  for (const auto& [name, item] : other.items()) value[name] = item;
  for (const auto& [name, item] : value.items()) item = name;
  for (json& item : value) item = other.get<std::string>() + other.get_ref<const std::string&>();
  for (const json& item : other) value = item.get<std::int64_t>() + item.value("a", 0);
  text = other.dump() + other.value("a", "") + other.value(key, text) + std::make_shared<const json>(other)->dump();
  return copy_and_move(value, other.value("a", json())) && other.contains("a") && other.contains(key) &&
         other.find(view) != other.end() && other.find(key)->empty() && other.find("a")->get<bool>() && other == "a" &&
         other == key && other == 1 && other < value && other.get<double>() > 0;
}

// Each length of a literal is a type of its own.
template <std::size_t Size>
inline constexpr char literal[Size] = {};

template <std::size_t... Length>
json use_literals(std::index_sequence<Length...>) {
  return {literal<Length + 1>...};
}

template <class... T>
bool use_optionals(std::optional<T>... value) {
  return ((copy_and_move(value, std::optional<T>(T())) && (value = *value).value_or(T()) == T()) && ...);
}

inline bool use_scalars() {
  using namespace std::chrono;
  return use_literals(std::make_index_sequence<20>()).empty() &&
         use_optionals<int, std::int64_t, std::size_t, milliseconds, microseconds, steady_clock::time_point,
                       sys_time<microseconds>>({}, {}, {}, {}, {}, {}, {});
}

}  // namespace konductor::precompiled
#endif
