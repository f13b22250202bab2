#pragma once

#include "kondctl/commands/options.hpp"
#include "kondctl/protocol/hold/serve_lines.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Parses the command lines, or "calls", that an SDK sends to its child process `kondctl serve`.
class ServedCommands {
 public:
  /// `parent` is the parent's PID, or 0 if it is unknown. `participant` is $KONDUCTOR_PARTICIPANT.
  ServedCommands(std::span<const core::KindDeclaration> kinds, int parent, std::string participant);

  /// Returns an action that refers to this object's kinds. Fails unless the verb holds, takes units, joins or waits.
  [[nodiscard]] Result<Invocation> parse(const BeginCall& call);
  /// All kinds that grant have the verb `hold` here.
  [[nodiscard]] std::span<const core::KindDeclaration> kinds() const { return kinds_; }

 private:
  Result<Invocation> parse_one(const std::vector<std::string>& args);

  std::vector<core::KindDeclaration> kinds_;
  int parent_;
  std::string participant_;
  // Parsing takes most of a call's CPU time, and programs repeat the same calls.
  std::map<std::vector<std::string>, Invocation> cache_;
};

}  // namespace konductor::kondctl
