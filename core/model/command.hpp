#pragma once

#include "core/model/plan.hpp"

#include <algorithm>
#include <limits>
#include <string>
#include <vector>

namespace konductor::core {

/// Selects the built-in kondctl code that runs for a plugin's command. The values are those of the ABI, and
/// plugin-api/include/konductor/abi/commands.h says what each action does.
enum class Action {
  acquire = 1,
  run,
  hold,
  renew,
  release,
  report,
  hand_over,
  wait_for_phase,
  show,
  list,
  create,
  delete_,
  set,
  evaluate,
  join,
  step_down,
  reset,
  pause,
  resume
};

/// Returns whether the flags of a command with this action are fields of the primitive's spec, and not of a claim's.
[[nodiscard]] constexpr bool sets_primitive_spec(Action action) {
  return action == Action::create || action == Action::set || action == Action::evaluate || action == Action::reset;
}

/// A flag of a command. Its value goes into the object's field `path`, such as "spec.size".
struct FlagDeclaration {
  std::string name;
  std::string placeholder;
  std::string help;
  std::string path;
  ValueType type = ValueType::string;
  bool required = false;
  std::int64_t minimum = std::numeric_limits<std::int64_t>::min();
  std::int64_t maximum = std::numeric_limits<std::int64_t>::max();
  std::string letter = {};  // the short flag, without the dash; empty: none
};

/// A field that the command always sets to the same JSON value.
struct FixedValue {
  std::string path;
  std::string json;
};

/// A command `kondctl KIND VERB`, as a plugin declares it.
struct CommandDeclaration {
  Action action = Action::show;
  std::string verb;
  std::string summary;
  std::vector<FlagDeclaration> flags;
  std::vector<FixedValue> fixed;

  [[nodiscard]] const FlagDeclaration* flag_for(const std::string& path) const {
    const auto found = std::ranges::find(flags, path, &FlagDeclaration::path);
    return found == flags.end() ? nullptr : &*found;
  }
};

}  // namespace konductor::core
