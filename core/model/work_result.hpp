#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>

namespace konductor::core {

struct Claim;
struct KindDeclaration;

/// How a holder's work has ended. Work that was cancelled, superseded or evicted is `unknown`.
enum class WorkResult : std::uint8_t { unknown, succeeded, failed };

/// With this annotation, a new claim promises that its owner reports every end but a success in spec.outcome. A success
/// then costs no write, because the deletion of the claim says it. The promise applies only if the operator accepts it
/// in status.takesOutcome, which an operator or CRD of 0.7.0 does not.
inline constexpr const char* reports_outcome_annotation = "sync.konductor.io/reports-outcome";

/// Returns the value for spec.outcome.
[[nodiscard]] const char* to_outcome(WorkResult result) noexcept;

/// Returns what a holder must write to spec.outcome, or null if it only deletes its claim.
[[nodiscard]] const char* outcome_to_report(const KindDeclaration& kind, bool takes_outcome,
                                            WorkResult result) noexcept;

[[nodiscard]] WorkResult reported_result(const Claim& claim) noexcept;
/// Takes the last state of a claim that was deleted.
[[nodiscard]] WorkResult result_of_deletion(const Claim& claim) noexcept;
[[nodiscard]] WorkResult result_of_pod(const nlohmann::json& pod);

}  // namespace konductor::core
