#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace konductor::gate {

class Object;

/// One fact about an object. A `subject` that is no condition is a dotted path, or a JSONPath in braces.
struct Sign {
  enum class Is {
    condition,  // the status condition `subject` has the status `words`; see status_parts.hpp for nested conditions
    part,       // the same, for the condition of some parent, ancestor or listener
    reason,     // the status condition `subject` has one of the reasons `words`
    value       // the field is one of `words`
  };
  Is is = Is::value;
  std::string_view subject;
  std::string_view words = {};  // with blanks between them
};

/// A rule that needs more than a sign. Returns why it applies, or an empty text.
using Rule = std::string (*)(const Object&);

/// Says when the objects of a well-known custom type are ready. Rules and signs apply in this order.
struct TypeRow {
  std::string_view group;
  std::string_view kinds;           // with blanks between them
  bool is_run = false;              // it runs to an end, and `ready` means that it has succeeded
  Rule why_old = nullptr;           // the status is of a previous spec, whatever its observedGeneration says
  Rule why_busy = nullptr;          // it is neither ready nor has it failed
  std::vector<Sign> busy = {};      // any of these: the same
  std::vector<Sign> ready = {};     // all of these
  std::vector<Sign> failed = {};    // any of these
  bool failure_wins = false;        // `failed` applies before `ready`
  std::string_view recovered = {};  // a wait for this phase means `ready`, and continues after a failure
  std::string_view any_end = {};    // this condition is also True after a failure, and a wait for it means either end
  std::string_view phase = "status.phase";    // the field that =PHASE reads
  std::string_view message = {};              // the field in which its controller explains the state
  std::vector<std::string_view> fields = {};  // that the rules read
};

/// Returns the row of a type, or null.
[[nodiscard]] const TypeRow* row_of(std::string_view group, std::string_view kind);

}  // namespace konductor::gate
