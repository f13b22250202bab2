#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/error.hpp"

#include <konductor/plugin.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

/// konductor_sink::extension for a sink with these amounts.
template <const konductor_amounts* Amounts>
const void* find_sink_extension(void* /*context*/, konductor_str name) noexcept {
  return name.data != nullptr && std::string_view(name.data, name.size) == KONDUCTOR_AMOUNTS ? Amounts : nullptr;
}

/// Collects the output of one decide in a Plan. It notes the first breach of the contract, and ignores all later
/// output. It is reused for the next decide, to keep its buffers.
class Sink {
 public:
  explicit Sink(Mode mode);
  explicit Sink(const KindDeclaration& kind);
  Sink(const Sink&) = delete;  // the C struct points to its Sink
  Sink& operator=(const Sink&) = delete;

  /// Starts a decide. `observation` must outlive it.
  void begin(const Observation& observation);
  [[nodiscard]] const konductor_sink& c_sink() const { return c_sink_; }

  /// Says how the plugin broke its contract, as the rest of a sentence. Empty if it did not.
  [[nodiscard]] const std::string& breach() const { return breach_; }
  /// Returns the message of the last condition, or else of the last event, for a plugin that fails.
  [[nodiscard]] std::string last_words() const;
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

 private:
  /// Returns the latest verdict if it may get this amount, and null after a breach.
  Verdict* take_amount(std::int64_t amount, VerdictKind kind, std::string_view what);
  void fail(const std::string& what);
  /// Returns the text. A length without a pointer is a breach.
  std::string_view take_view(konductor_str text, std::string_view what);
  /// Returns the text, cut to `max_bytes`. Text that the API would refuse is a breach.
  std::string take_words(konductor_str text, std::size_t max_bytes, std::string_view what);
  /// Returns a message for people, on one line. It may quote a user's text, so nothing in it is a breach.
  std::string take_sentence(konductor_str text, std::string_view what);
  /// Returns a reason, which must be a CamelCase word for conditions and Events.
  std::string take_reason_word(konductor_str text, bool required, std::string_view what);
  std::string take_json(konductor_str json, std::string_view what, std::span<const char* const> host_fields = {});
  std::string check_transition(std::size_t index, VerdictKind kind) const;
  std::string check_report(const ClaimFacts& claim, VerdictKind kind) const;
  std::string take_given(konductor_str text, VerdictKind kind);
  std::string take_need_text(konductor_str from, std::string_view what, std::string& malformed);

  Mode mode_;
  bool gives_ = false;
  bool consumes_ = false;
  bool holders_report_ = false;
  bool has_outcomes_ = false;
  bool offers_amounts_ = false;
  konductor_sink c_sink_;
  const Observation* observation_ = nullptr;
  Plan plan_;
  std::string breach_;
  std::vector<bool> judged_;  // by claim index
  std::uint32_t grants_ = 0;
  std::size_t verdicts_at_amount_ = 0;  // how many verdicts there were at the latest amount
};

}  // namespace konductor::core
