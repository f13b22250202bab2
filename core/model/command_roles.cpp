#include "core/model/command_roles.hpp"

#include <algorithm>

namespace konductor::core {

const CommandDeclaration* command_for(const KindDeclaration& kind, Action action) {
  const auto found = std::ranges::find(kind.commands, action, &CommandDeclaration::action);
  return found == kind.commands.end() ? nullptr : &*found;
}

bool asks_for_no_units(const KindDeclaration& kind, const CommandDeclaration& command) {
  if (command.action != Action::acquire || !kind.consumes() || kind.units_field.empty()) return false;
  const std::string units = "spec." + kind.units_field;
  const bool is_first_acquire = command_for(kind, Action::acquire) == &command;
  const bool sets_units =
      command.flag_for(units) != nullptr || std::ranges::contains(command.fixed, units, &FixedValue::path);
  return !is_first_acquire && !sets_units;
}

const FlagDeclaration* spent_units_flag(const KindDeclaration& kind, const CommandDeclaration& command) {
  if (!asks_for_no_units(kind, command)) return nullptr;
  const auto flag = std::ranges::find(command.flags, kind.units_field, &FlagDeclaration::name);
  return flag == command.flags.end() ? nullptr : &*flag;
}

}  // namespace konductor::core
