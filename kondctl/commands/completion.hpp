#pragma once

#include "kondctl/commands/command_description.hpp"
#include "kondctl/commands/options.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// The shell completions at the cursor: fixed candidates, and which names must be looked up in addition.
struct Completion {
  struct Candidate {
    std::string text;
    std::string help;
    auto operator<=>(const Candidate&) const = default;
  };
  enum class Lookup {
    nothing,
    files,       // the shell finds them itself
    namespaces,  // from the API server, like the next five
    service_accounts,
    primitives,
    claims,
    objects,        // of `type`
    objects_to_try  // of `type`, if `check --try` accepts that type
  };
  std::vector<Candidate> candidates;
  Lookup lookup = Lookup::nothing;
  const core::KindDeclaration* kind = nullptr;  // the kind whose primitives or claims can follow
  std::string type;                             // TYPE of TYPE/NAME; empty: `prefix` is the beginning of the type
  std::string prefix;                           // names must begin with it
  std::string before;                           // prepended to each candidate, such as "--claim="
  GlobalOptions global;                         // namespace, context and kubeconfig, if they were given
};

/// `words` are the arguments up to the cursor. The last one is incomplete, and may be empty.
[[nodiscard]] Completion complete(const CommandDescription& root, std::span<const std::string> words);

/// Returns the shell's completion script, or an empty string for an unknown shell. At each TAB the script calls
/// `kondctl __complete -- WORDS`, so completion always knows the installed plugins.
[[nodiscard]] std::string completion_script(std::string_view shell);

}  // namespace konductor::kondctl
