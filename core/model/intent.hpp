#pragma once

#include <nlohmann/json_fwd.hpp>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The annotations by which a claim tells of work with several needs. docs/decisions/0035 has the reasons.
namespace konductor::core {

inline constexpr const char* intent_annotation = "sync.konductor.io/intent";
inline constexpr const char* work_annotation = "sync.konductor.io/work-created";
inline constexpr const char* overtaken_annotation = "sync.konductor.io/overtaken";
/// Says that nobody can end the claim's work. docs/decisions/0038 has the reasons.
inline constexpr const char* irrevocable_annotation = "sync.konductor.io/irrevocable";

enum class Intent {
  acquire,  // the claim asks for its grant
  reserve,  // at its turn the claim keeps its units, and uses none
  announce  // the claim only displaces older work
};

/// When the work of a claim was created. konductor_claim explains the members.
struct WorkAge {
  static constexpr std::int64_t no_sequence = -1;
  std::int64_t created = 0;
  std::int64_t sequence = 0;
  auto operator<=>(const WorkAge&) const = default;
};

/// Returns "TIME", "TIME #SEQUENCE" or "TIME #unknown": the value of the work_annotation.
[[nodiscard]] std::string to_string(const WorkAge& age);
[[nodiscard]] std::optional<WorkAge> parse_work_age(std::string_view text);

/// Takes the value of the intent_annotation, in any letter case.
[[nodiscard]] Intent parse_intent(std::string_view text);

/// Adds the annotations to a new claim. Leaves out those that say nothing.
void describe_work(nlohmann::json& claim, Intent intent, const WorkAge& age);

}  // namespace konductor::core
