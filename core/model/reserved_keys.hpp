#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace konductor::core {

/// Returns whether "sync.konductor.io/NAME" is a built-in label or annotation of workloads. Plugins cannot use it.
[[nodiscard]] constexpr bool is_reserved_key(std::string_view name) {
  constexpr auto reserved = std::to_array<std::string_view>(
      {"wait", "for", "stop", "priority", "timeout", "on-failure", "on-replace", "pod-replacement-policy", "started",
       "running", "waiting", "gave-back", "token", "run-uid", "pending-timeout", "on-close", "used-timeout"});
  return std::ranges::contains(reserved, name);
}

// A kind's `given_word` also names an environment variable: the word "item" names KONDUCTOR_ITEM. The next two
// functions list the words whose variables kondctl needs itself. "participant" is not among them: users set that
// variable too, so a kind may assign the name under which a command later takes part in something else.

/// Returns whether kondctl sets the variable of this word for every grant. The host refuses a plugin with such a word.
[[nodiscard]] constexpr bool is_set_for_every_grant(std::string_view word) {
  return word == "claim" || word == "primitive" || word == "namespace";
}

/// Returns whether kondctl passes its own state in the variable of this word. Released hosts load a plugin with such a
/// word, so the host still loads it, but kondctl does not put the value of a grant into that variable.
[[nodiscard]] constexpr bool is_internal_to_kondctl(std::string_view word) {
  return word == "held" || word == "guard";
}

}  // namespace konductor::core
