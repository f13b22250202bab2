#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/error.hpp"

#include <konductor/plugin.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

/// Implements konductor_sink::extension.
template <const konductor_amounts* Amounts, const konductor_schedules* Schedules>
const void* find_sink_extension(void* /*context*/, konductor_str given) noexcept {
  const auto name = given.data == nullptr ? std::string_view() : std::string_view(given.data, given.size);
  if (name == KONDUCTOR_SCHEDULES) return Schedules;
  return name == KONDUCTOR_AMOUNTS ? Amounts : nullptr;
}

/// Implements konductor_sink, to which a plugin's `decide` gives its output. It validates the output and collects it in
/// a Plan. It remembers the first *breach*, which is a violation of the ABI's contract, and the Plan must then not be
/// used. One Sink serves many decisions, to keep its buffers.
class Sink {
 public:
  explicit Sink(Mode mode);
  explicit Sink(const KindDeclaration& kind);
  Sink(const Sink&) = delete;  // the C struct points to its Sink
  Sink& operator=(const Sink&) = delete;

  void begin(const Observation& observation);  // starts a decision, which `observation` must outlive
  [[nodiscard]] const konductor_sink& c_sink() const { return c_sink_; }

  /// Returns how the plugin broke the contract, as a message without a subject.
  [[nodiscard]] const std::optional<std::string>& breach() const { return breach_; }
  /// Returns the message of the last condition, or else of the last event. It explains why a plugin has failed.
  [[nodiscard]] std::string last_message() const;
  Plan take_plan();

  // The functions of the C struct, as members. They copy their arguments.
  void verdict(std::size_t index, const konductor_verdict* given);
  void state(konductor_str json);
  void status(konductor_str json);
  void condition(konductor_str type, konductor_condition_status status, konductor_str reason, konductor_str message);
  void need(const konductor_need* given);
  void look_again_at(std::int64_t time);
  void event(konductor_event_type type, konductor_str reason, konductor_str message);
  void retry_after(std::int64_t duration);
  void remainder(std::int64_t units);
  void schedule(Schedule given);

 private:
  /// An amount, such as a remainder, belongs to the latest verdict. Returns that verdict, or null after a breach.
  Verdict* take_amount(std::int64_t amount, VerdictKind kind, std::string_view what);
  void fail(const std::string& what);
  /// A null pointer with a length is a breach. In all take_ functions, `what` names the string in the breach.
  std::string_view take_view(konductor_str text, std::string_view what);
  /// Truncates to `max_bytes`. A string that the API server would refuse is a breach.
  std::string take_string(konductor_str text, std::size_t max_bytes, std::string_view what);
  /// Returns a message on one line. A message may quote user input, so no content is a breach.
  std::string take_message(konductor_str text, std::string_view what);
  /// Returns a reason, which must be CamelCase, as conditions and Events require.
  std::string take_reason(konductor_str text, bool required, std::string_view what);
  std::string take_json(konductor_str json, std::string_view what, std::span<const char* const> host_fields = {});
  [[nodiscard]] std::optional<std::string> find_transition_problem(const ClaimFacts& claim, VerdictKind kind) const;
  [[nodiscard]] std::optional<std::string> find_report_problem(const ClaimFacts& claim, VerdictKind kind) const;
  std::string take_given(konductor_str text, VerdictKind kind);
  std::string take_dependency_text(konductor_str from, std::string_view what, std::optional<std::string>& malformed);

  Mode mode_;
  bool gives_ = false;
  bool consumes_ = false;
  bool holders_report_ = false;
  bool records_outcomes_ = false;
  bool offers_amounts_ = false;
  bool offers_schedules_ = false;
  konductor_sink c_sink_;
  const Observation* observation_ = nullptr;
  Plan plan_;
  std::optional<std::string> breach_;
  std::vector<bool> has_verdict_;  // by claim index
  std::uint32_t grants_ = 0;
  std::size_t verdicts_at_amount_ = 0;  // number of verdicts at the latest amount; each verdict takes only one
};

}  // namespace konductor::core
