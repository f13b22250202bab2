#pragma once

#include "kondctl/commands/command_description.hpp"
#include "kondctl/commands/options.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// What the shell can offer at the cursor. `candidates` are known without I/O, such as commands and flags. `lookup`
/// tells the caller which names to add from the API server, and the fields after it describe that query.
struct Completion {
  struct Candidate {
    std::string text;
    std::string help;
    auto operator<=>(const Candidate&) const = default;
  };
  enum class Lookup {
    nothing,
    files,  // the shell finds them itself
    namespaces,
    service_accounts,
    primitives,     // of `kind`
    claims,         // of `kind`
    objects,        // of `type`, for `kondctl why`
    objects_to_try  // of `type`, if `kondctl check --try` accepts that type
  };
  std::vector<Candidate> candidates;
  Lookup lookup = Lookup::nothing;
  const core::KindDeclaration* kind = nullptr;  // the kind of the command; null for a built-in command
  std::string type;                             // the "job" of "job/re"; empty: the user is still typing the type
  std::string prefix;                           // the "re" of "job/re": candidates must begin with it
  std::string before;                           // the "job/" of "job/re", or "--claim=": prepended to each candidate
  GlobalOptions global;                         // namespace, context and kubeconfig, if they were given
};

/// `words` are the arguments up to the cursor. The last one is incomplete, and may be empty.
[[nodiscard]] Completion complete(const CommandDescription& root, std::span<const std::string> words);

/// Returns the shell's completion script, or an empty string for an unknown shell. At each TAB the script calls
/// `kondctl __complete -- WORDS`, so completion always knows the installed plugins.
[[nodiscard]] std::string completion_script(std::string_view shell);

}  // namespace konductor::kondctl
