#pragma once

#include "core/decision/holder_liveness.hpp"
#include "core/model/reasons.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <string>
#include <string_view>
#include <vector>

/// Defines which conditions mean that a primitive of any kind has a problem, for the column PHASE and for the metrics.
namespace konductor::core {

struct ProblemCondition {
  std::string_view type;
  std::string_view status;  // the status that means a problem
  bool is_named_by_reason;  // whether users see the condition's reason or its type
};

/// In the order of severity, the worst first.
inline constexpr std::array<ProblemCondition, 8> problem_conditions{{{"Ready", "False", true},
                                                                     {"Stalled", "True", true},
                                                                     {holder_unreachable, "True", false},
                                                                     {controller_silent, "True", false},
                                                                     {status_stored, "False", true},
                                                                     {paused_condition, "True", false},
                                                                     {holders_failing, "True", false},
                                                                     {holder_asked_back, "True", false}}};

struct Problem {
  std::string_view type;  // refers to problem_conditions
  std::string reason;
  std::string label;  // what users see: the type or the reason

  bool operator==(const Problem&) const = default;
};

/// Returns the problems in the stored status, the worst first. Ready=False hides Stalled, which has the same cause.
[[nodiscard]] std::vector<Problem> problems_of(const nlohmann::json& primitive);

/// Returns the column PHASE of kondctl's tables. It also shows problems that an older operator omits from `notReady`.
[[nodiscard]] std::string phase_column(const nlohmann::json& primitive, const KindDeclaration& kind);

/// Sets the field notReady of `shown` to a problem that neither this field nor the phase shows yet. Call it after
/// explain_readiness(), when `shown` has all its conditions.
void show_problem(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive);

}  // namespace konductor::core
