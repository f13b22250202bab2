#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace konductor::kube {

/// The steps of a JsonPath.
namespace json_path {

struct All {};      // all fields of an object, or all elements of an array
struct Descent {};  // the value itself, and all objects and arrays in it at any depth
struct Field {
  std::string name;
};
/// The elements from `begin` up to the one before `end`, or up to the last one if `end` is absent. Negative numbers
/// count from the end.
struct Slice {
  std::int64_t begin = 0;
  std::optional<std::int64_t> end;
};
enum class Comparison { exists, equal, unequal, less, less_or_equal, greater, greater_or_equal };
using Constant = std::variant<std::string, double, bool>;
struct Step;
/// The elements of an array whose value at `path` compares with `constant` in this way.
struct Filter {
  std::vector<Step> path;
  Comparison comparison = Comparison::exists;
  Constant constant;
};
struct Step {
  std::variant<All, Descent, Field, Slice, Filter> what;
};

}  // namespace json_path

/// A JSONPath in the syntax of kubectl: "{.status.conditions[?(@.type=='Ready')].status}". It can have fields, quoted
/// keys, indexes (negative ones count from the end), slices, `*`, one `..`, and filters that compare one value with a
/// constant. parse() rejects several keys in one bracket, `range`, and text around the braces.
class JsonPath {
 public:
  static constexpr std::size_t max_length = 1024;  // bytes
  // find_all() adds no value to a list that has reached one of these limits.
  static constexpr std::size_t max_matches = 1000;
  static constexpr std::size_t max_bytes = std::size_t{1} << 20U;

  /// An error is Errc::invalid. Its detail names the position and what is wrong there.
  static Result<JsonPath> parse(std::string_view text);

  struct Matches {
    std::string json;     // an array, which is empty if nothing matches
    bool is_cut = false;  // more values match
  };
  /// Returns the values that match, in the object's order. Each step of the path visits a value at most once.
  [[nodiscard]] Matches find_all(const nlohmann::json& object) const;

 private:
  explicit JsonPath(std::vector<json_path::Step> steps);

  std::vector<json_path::Step> steps_;
};

}  // namespace konductor::kube
