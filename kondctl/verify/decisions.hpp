#pragma once

#include "core/model/kind.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

namespace konductor::kondctl::verify {

/// The result of a kind's decisions on generated worlds.
struct DecisionReport {
  std::size_t worlds = 0;  // whose spec the plugin has understood; 0: nothing was checked
  std::size_t decisions = 0;
  bool has_usage = false;  // the kind grants, and its facts have said how much is in use
  std::string fault;       // the first rule that was broken; empty: none was
  std::string input;       // of the decision that broke it, in words
  std::string refusal;     // the plugin's words for the last spec that it did not understand
};

/// Lets `kind.decide` serve generated claims, and checks the rules of docs/plugins.md: the same answer twice, no more
/// grants after its own result, none beyond its stated limit, a state and a status that come to rest, a status that
/// fits its schema, and no value of the wrong type taken for a valid one. `spec` is a JSON object; if it is empty,
/// specs are generated from the schema. The same seed gives the same worlds.
[[nodiscard]] DecisionReport check_decisions(const core::KindDeclaration& kind, std::uint64_t seed,
                                             const std::string& spec = {});

}  // namespace konductor::kondctl::verify
