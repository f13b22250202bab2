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

// JSONPaths that a Gate asks for, beside the one of a check.
inline constexpr std::string_view controller_kind_path = "{.metadata.ownerReferences[?(@.controller==true)].kind}";
inline constexpr std::string_view condition_types_path = "{.status.conditions[*].type}";

/// An entry of status.conditions. All members are empty for a condition that the object lacks.
struct StatusCondition {
  std::string type;
  std::string status;
  std::string reason;
  std::string message;
  std::string since;
  bool is_stale = false;    // its own observedGeneration is below the object's generation
  bool is_current = false;  // it has an observedGeneration, which is not below

  [[nodiscard]] bool is_true() const { return same_word(status, "True"); }
};

/// One object, with the fields that ask_for() has asked for. A field of another type than expected counts as absent.
class Object {
 public:
  /// `seen` and `wanted` must outlive it. `shows_values` is false for a stored Gate, whose readers may have no right to
  /// read this object. Messages never show values of a Secret.
  Object(const konductor_observed& seen, const Condition& wanted, bool shows_values);
  ~Object();
  Object(const Object&) = delete;
  Object& operator=(const Object&) = delete;

  [[nodiscard]] const konductor_observed& seen() const { return seen_; }
  [[nodiscard]] std::string_view group() const { return group_; }
  [[nodiscard]] std::string_view kind() const { return kind_; }
  /// Returns whether its type is of this group, and one of `kinds`, which have blanks between them.
  [[nodiscard]] bool is(std::string_view group, std::string_view kinds) const;
  /// Returns the row of its type, or null if that is not a well-known custom type.
  [[nodiscard]] const TypeRow* row() const { return row_; }
  [[nodiscard]] bool is_run() const { return row_ != nullptr && row_->is_run; }

  /// Returns whether the host's answer has this field.
  [[nodiscard]] bool has(std::string_view field) const;
  /// Returns a field, or the first value that a JSONPath matches. It is null if there is none.
  [[nodiscard]] const nlohmann::json& value(std::string_view field) const;
  /// `field` is a dotted path.
  [[nodiscard]] std::string text(std::string_view field) const;
  [[nodiscard]] std::optional<std::int64_t> number(std::string_view field) const;
  [[nodiscard]] bool is_true(std::string_view field) const;
  /// Returns a field that is a list, or the values that a JSONPath matches. It is empty if there is none.
  [[nodiscard]] const nlohmann::json& list(std::string_view field) const;
  /// Returns the texts in list().
  [[nodiscard]] std::vector<std::string> texts(std::string_view field) const;

  [[nodiscard]] std::vector<StatusCondition> conditions() const;
  /// Reads a list of conditions from another place in its status.
  [[nodiscard]] std::vector<StatusCondition> conditions_in(const nlohmann::json& entries) const;
  /// Finds a condition by its type, in any letter case.
  [[nodiscard]] StatusCondition condition(std::string_view type) const;
  [[nodiscard]] bool is_deleting() const { return !text("metadata.deletionTimestamp").empty(); }
  /// Returns whether status.observedGeneration is below the object's generation.
  [[nodiscard]] bool is_stale() const;
  /// Returns whether this is a Pod whose phase is final.
  [[nodiscard]] bool is_finished_pod() const;

  /// Returns the end of a message with the types of its conditions, which helps to find a typing mistake.
  [[nodiscard]] std::string listed_conditions() const;
  /// Returns `words` if messages may show the values of fields, and otherwise an empty text.
  [[nodiscard]] std::string if_shown(const std::string& words) const { return shows_values_ ? words : std::string{}; }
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

/// Returns null if `object` lacks the member, or is no object.
[[nodiscard]] const nlohmann::json& member_of(const nlohmann::json& object, std::string_view name);

// Findings whose `why` follows the name of the object.
[[nodiscard]] Finding of_a_former_spec(const Object& object);
[[nodiscard]] Finding being_deleted();

}  // namespace konductor::gate
