#pragma once

#include "gate/type_table.hpp"
#include "gate/types.hpp"

#include <konductor/plugin.h>

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::gate {

// JSONPaths that a Gate observes in addition to the path of a check.
inline constexpr std::string_view controller_kind_path = "{.metadata.ownerReferences[?(@.controller==true)].kind}";
inline constexpr std::string_view condition_types_path = "{.status.conditions[*].type}";

/// An entry of status.conditions. All fields are empty for a condition that the object lacks.
struct StatusCondition {
  std::string type;
  std::string status;
  std::string reason;
  std::string message;
  std::string since;        // lastTransitionTime
  bool is_stale = false;    // its own observedGeneration is below the object's generation
  bool is_current = false;  // its own observedGeneration is present, and is up to date

  [[nodiscard]] bool is_true() const { return equals_ignore_case(status, "True"); }
};

/// A read-only view of an observed object. It has only the fields that request_observation() has requested. A field of
/// an unexpected type counts as absent.
class Object {
 public:
  /// `seen` and `wanted` must outlive the Object. `shows_values` says whether messages may quote field values. It is
  /// false for a stored Gate, whose readers may lack permission to read this object. Secrets are never quoted.
  Object(const konductor_observed& seen, const Condition& wanted, bool shows_values);
  ~Object();
  Object(const Object&) = delete;
  Object& operator=(const Object&) = delete;

  [[nodiscard]] const konductor_observed& seen() const { return seen_; }
  [[nodiscard]] std::string_view group() const { return group_; }
  [[nodiscard]] std::string_view kind() const { return kind_; }
  /// Returns whether the object has this API group and one of `kinds`, a space-separated list.
  [[nodiscard]] bool is(std::string_view group, std::string_view kinds) const;
  /// Returns the readiness rules of a well-known custom type, or null for any other type.
  [[nodiscard]] const TypeRow* row() const { return row_; }
  [[nodiscard]] bool runs_to_completion() const { return row_ != nullptr && row_->is_run; }

  [[nodiscard]] bool has(std::string_view field) const;  // whether the host has passed this field
  /// Returns a field, or the first value that a JSONPath matches. It is null if there is none.
  [[nodiscard]] const nlohmann::json& value(std::string_view field) const;
  [[nodiscard]] std::string text(std::string_view field) const;  // `field` is a dotted path
  [[nodiscard]] std::optional<std::int64_t> number(std::string_view field) const;
  [[nodiscard]] bool is_true(std::string_view field) const;
  /// Returns a field that is a list, or the values that a JSONPath matches. It is empty if there is none.
  [[nodiscard]] const nlohmann::json& list(std::string_view field) const;
  [[nodiscard]] std::vector<std::string> texts(std::string_view field) const;

  [[nodiscard]] std::vector<StatusCondition> conditions() const;
  /// Parses a list of conditions that is nested deeper in the status.
  [[nodiscard]] std::vector<StatusCondition> conditions_in(const nlohmann::json& entries) const;
  [[nodiscard]] StatusCondition condition(std::string_view type) const;  // ignores the letter case of `type`
  [[nodiscard]] bool is_deleting() const { return !text("metadata.deletionTimestamp").empty(); }
  /// Returns whether status.observedGeneration is below the object's generation.
  [[nodiscard]] bool is_stale() const;
  [[nodiscard]] bool is_finished_pod() const;  // a Pod whose phase is Succeeded or Failed

  /// Returns "; its conditions are A, B" for a message, which helps the user to find a typo.
  [[nodiscard]] std::string listed_conditions() const;
  /// Returns `quote` if messages may show field values, and otherwise an empty string.
  [[nodiscard]] std::string if_shown(const std::string& quote) const { return shows_values_ ? quote : std::string{}; }
  /// Returns ": REASON" for a message. The condition's own message follows if values may be shown.
  [[nodiscard]] std::string because(const StatusCondition& condition) const;

 private:
  const konductor_observed& seen_;
  std::string_view group_;
  std::string_view kind_;
  const TypeRow* row_;
  bool shows_values_;
  std::unique_ptr<const nlohmann::json> fields_;
};

/// Returns JSON null if `object` lacks the field, or is not an object.
[[nodiscard]] const nlohmann::json& field_of(const nlohmann::json& object, std::string_view name);

// `unmet` findings that all kinds of checks share.
[[nodiscard]] Finding stale_status(const Object& object);
[[nodiscard]] Finding being_deleted();

}  // namespace konductor::gate
