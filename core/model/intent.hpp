#pragma once

#include <nlohmann/json_fwd.hpp>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The annotations of a claim whose work needs several grants. See docs/internals/design.md#several-locks.
namespace konductor::core {

inline constexpr const char* intent_annotation = "sync.konductor.io/intent";
inline constexpr const char* work_annotation = "sync.konductor.io/work-created";
inline constexpr const char* overtaken_annotation = "sync.konductor.io/overtaken";  // by newer work with its key
/// Says that the claim's work cannot be stopped, as Konductor cannot stop a gated Pod that it has started.
inline constexpr const char* irrevocable_annotation = "sync.konductor.io/irrevocable";
/// The time from which a claim counts as waiting. It lets a workload keep its place when its claim is created late, or
/// again. Only users who may act for others can set it: see mandatory_guards().
inline constexpr const char* waiting_since_annotation = "sync.konductor.io/waiting-since";
/// Says that an opening has just let the claim's work continue, so other claims may be on their way. The operator
/// collects such claims for a moment before it decides on them. Otherwise the quickest request would win.
inline constexpr const char* after_opening_annotation = "sync.konductor.io/after-opening";

enum class Intent {
  acquire,  // the claim asks for its grant
  reserve,  // at the head of the queue, units are set aside for the claim, but not consumed
  announce  // the claim asks for nothing yet, but displaces the claims of older work
};

/// When a claim's work, such as a Job, was created, in microseconds. `sequence` orders work of the same second.
struct WorkAge {
  static constexpr std::int64_t no_sequence = -1;  // the order within the second is unknown
  std::int64_t created = 0;
  std::int64_t sequence = 0;  // higher is newer; 0: `created` is exact
  auto operator<=>(const WorkAge&) const = default;
};

/// Returns "TIME", "TIME #SEQUENCE" or "TIME #unknown": the value of the work_annotation.
[[nodiscard]] std::string to_string(const WorkAge& age);
[[nodiscard]] std::optional<WorkAge> parse_work_age(std::string_view text);

/// Parses the value of the intent_annotation, in any letter case.
[[nodiscard]] Intent parse_intent(std::string_view text);

/// Adds the intent_annotation and the work_annotation to a new claim, unless they have their default values.
void describe_work(nlohmann::json& claim, Intent intent, const WorkAge& age);

}  // namespace konductor::core
