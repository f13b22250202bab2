#pragma once

#include "core/model/kind.hpp"
#include "kondctl/verify/stored_state.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace konductor::kondctl::verify {

/// The result of check_decisions(). A world is one generated primitive with its claims.
struct DecisionReport {
  std::size_t worlds = 0;  // worlds whose spec the plugin understood; 0: nothing was checked
  std::size_t decisions = 0;
  std::size_t grants = 0;            // in all worlds; 0: the limit was not checked
  bool has_usage = false;            // the kind grants claims, and its plugin says how much of the limit is in use
  bool was_closed = false;           // the kind closes, and it has decided on a waiting claim while it was closed
  std::optional<std::string> fault;  // the first rule that was broken
  std::string input;                 // the input of the decision that broke that rule, as text
  std::string refusal;               // the plugin's message for the last spec that it did not understand
  /// An integer of the state that the API server would round. After a fault it is from the world of that fault.
  std::optional<RoundedInteger> rounded;
};

/// Runs `kind.decide` on random claims, and checks the rules of docs/write-a-plugin.md:
///  - the same input gives the same output, and deciding again grants nothing more;
///  - no grant exceeds the stated limit;
///  - a kind that closes grants only in its open phase;
///  - the state and the status converge, and the status fits its schema;
///  - a value of the wrong type is not accepted.
/// Time passes in random steps, and jumps to the times at which the plugin asks to decide again.
/// `spec` is a JSON object; if it is empty, specs are generated from the schema. The same seed gives the same worlds.
[[nodiscard]] DecisionReport check_decisions(const core::KindDeclaration& kind, std::uint64_t seed,
                                             const std::string& spec = {});

}  // namespace konductor::kondctl::verify
