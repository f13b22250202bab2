#pragma once

#include "kondctl/commands/command_description.hpp"
#include "kondctl/commands/options.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// The words that can be at the cursor.
struct Completion {
  struct Word {
    std::string text;
    std::string help;
    auto operator<=>(const Word&) const = default;
  };
  enum class Also {
    nothing,
    files,       // the shell finds them itself
    namespaces,  // from the API server, like the next five
    service_accounts,
    primitives,
    claims,
    objects,        // of `type`
    objects_to_try  // likewise, if `check --try` takes that type
  };
  std::vector<Word> words;
  Also also = Also::nothing;
  const core::KindDeclaration* kind = nullptr;  // the kind whose primitives or claims can follow
  std::string type;                             // as it was typed; empty: `prefix` is the beginning of TYPE/NAME
  std::string prefix;                           // names must begin with it
  std::string before;                           // goes before each word, such as "--claim="
  GlobalOptions global;                         // namespace, context and kubeconfig, if they were typed
};

/// `words` are those after the program's name up to the cursor. The last one is not finished, and may be empty.
[[nodiscard]] Completion complete(const CommandDescription& root, std::span<const std::string> words);

/// Returns the script that a shell reads at its start, or an empty text for an unknown shell. At each TAB the script
/// calls `program __complete -- WORDS`. So completion always knows the plugins that are installed then.
[[nodiscard]] std::string completion_script(std::string_view shell);

}  // namespace konductor::kondctl
