#pragma once

#include "core/decision/holder_liveness.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <string>
#include <string_view>
#include <vector>

/// The one definition of the conditions that say that something is wrong with a primitive. The column PHASE and the
/// metrics both use it. It holds for every kind: the host writes these conditions, or the ABI gives them their meaning.
namespace konductor::core {

struct ProblemCondition {
  std::string_view type;
  std::string_view status;  // the status that means a problem
  bool is_named_by_reason;  // false: its type says more to people than its reason
};

/// The most urgent comes first.
inline constexpr std::array<ProblemCondition, 6> problem_conditions{{{"Ready", "False", true},
                                                                     {"Stalled", "True", true},
                                                                     {holder_unreachable, "True", false},
                                                                     {controller_silent, "True", false},
                                                                     {"StatusStored", "False", true},
                                                                     {holder_asked_back, "True", false}}};

struct Problem {
  std::string_view type;  // refers to problem_conditions
  std::string reason;
  std::string word;  // names the problem to people: the type or the reason

  bool operator==(const Problem&) const = default;
};

/// Returns the problems in the stored status of a primitive, the most urgent first. One cause is one problem: Stalled
/// is left out beside a Ready that is False.
[[nodiscard]] std::vector<Problem> problems_of(const nlohmann::json& primitive);

/// Returns the text of the column PHASE in kondctl's tables. It also names a problem that `notReady` lacks, as it does
/// under the operator of a former release.
[[nodiscard]] std::string phase_column(const nlohmann::json& primitive, const KindDeclaration& kind);

/// Sets `notReady` of a status that will be written, if the primitive then has a problem that nothing else names. Call
/// it after explain_readiness(), when `shown` has all its conditions.
void show_problem(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive);

}  // namespace konductor::core
