#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::gate {

class Object;

/// A test on a status condition or a field. `subject` is a condition type, a dotted path, or a JSONPath in braces.
struct MatchRule {
  enum class Type {
    condition,  // the status condition `subject` has the status `values`
    part,       // like `condition`, for any parent, ancestor or listener of a Gateway API object
    reason,     // the status condition `subject` has one of the reasons `values`
    value       // the field is one of `values`
  };
  Type type = Type::value;
  std::string_view subject;
  std::string_view values = {};  // space-separated
};

/// A test that a MatchRule cannot express. Returns a message if it matches.
using CustomRule = std::optional<std::string> (*)(const Object&);

/// One row of the table of well-known custom types: when an object of the type is ready, and when it has failed. The
/// rules apply in the order of these fields.
struct TypeRow {
  std::string_view group;
  std::string_view kinds;                     // space-separated
  bool is_run = false;                        // it is a "run": it runs to completion, and `ready` means success
  CustomRule find_unseen_change = nullptr;    // the status is of a previous spec, despite its observedGeneration
  CustomRule find_busy_reason = nullptr;      // the object is neither ready nor failed
  std::vector<MatchRule> busy = {};           // neither ready nor failed, if any of these matches
  std::vector<MatchRule> ready = {};          // all of these must match
  std::vector<MatchRule> failed = {};         // any of these must match
  bool failure_wins = false;                  // `failed` applies before `ready`
  std::string_view recovered = {};            // a wait for this phase means `ready`, and ignores `failed`
  std::string_view any_end = {};              // a condition that is True after both success and failure
  std::string_view phase = "status.phase";    // the field that =PHASE reads
  std::string_view message = {};              // the field in which its controller explains the state
  std::vector<std::string_view> fields = {};  // the fields that `find_unseen_change` and `find_busy_reason` read
};

[[nodiscard]] const TypeRow* row_of(std::string_view group, std::string_view kind);  // null: the type has no row

}  // namespace konductor::gate
