#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

/// Reads OpenAPI schemas as the API server does, except for CEL rules and patterns.
namespace konductor::kondctl::verify {

/// Random numbers that are the same for a seed on every machine (SplitMix64).
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(seed) {}
  /// Returns a number from 0 to `count` - 1.
  std::size_t below(std::size_t count);
  std::int64_t from_to(std::int64_t lowest, std::int64_t highest);
  bool percent(std::size_t chance) { return below(100) < chance; }

 private:
  std::uint64_t state_;
};

/// Returns the schema of a whole primitive or claim, with the host's fields. It has no fields if there are no claims.
[[nodiscard]] nlohmann::json object_schema(const core::KindDeclaration& kind, core::ResourceRole place);

/// Returns the schema of a field such as "spec.parts[].weight" or "status.holders[0].holder", or null if there is no
/// such field. Below an object that keeps unknown fields, the result is a schema without a type.
[[nodiscard]] const nlohmann::json* schema_of(const nlohmann::json& root, std::string_view path);

/// Returns why the API server would refuse or drop something of `value`, or an empty text. `path` names the value in
/// that sentence. A member may be null or missing, as in a merge patch.
[[nodiscard]] std::string why_unfit(const nlohmann::json& value, const nlohmann::json& schema, const std::string& path);

/// Returns a value that fits the schema, most often a small one. `optional_percent` is the chance of each member that
/// is not required.
[[nodiscard]] nlohmann::json generate(const nlohmann::json& schema, Dice& dice, std::size_t optional_percent);

}  // namespace konductor::kondctl::verify
