#pragma once

#include "kondctl/commands/options.hpp"
#include "kondctl/protocol/hold/serve_lines.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Parses the command lines of `kondctl serve`.
class ServedCommands {
 public:
  /// `parent` is 0 if it is unknown. `participant` is that of parse_command_line().
  ServedCommands(std::span<const core::KindDeclaration> kinds, int parent, std::string participant);

  /// The result is always an action, and refers to this object's kinds. Fails for all but the verbs that hold, take
  /// units, or wait.
  [[nodiscard]] Result<Invocation> parse(const BeginCall& call);
  /// All kinds that grant have the verb `hold` here.
  [[nodiscard]] std::span<const core::KindDeclaration> kinds() const { return kinds_; }

 private:
  Result<Invocation> parse_one(const std::vector<std::string>& args);

  std::vector<core::KindDeclaration> kinds_;
  int parent_;
  std::string participant_;
  // A parse takes longer than all else that a call needs of the processor, and programs repeat their calls.
  std::map<std::vector<std::string>, Invocation> known_;
};

}  // namespace konductor::kondctl
