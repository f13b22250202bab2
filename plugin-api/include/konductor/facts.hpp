#pragma once

#include <konductor/decide.hpp>
#include <konductor/json.hpp>
#include <konductor/plugin.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// C++17 wrappers for describe(), which reports a primitive's usage and availability (abi/facts.h). Needs ABI minor 4.
///     constexpr konductor_facts facts = described_by<describe>("Open Closed");
///     constexpr konductor_extension extensions[] = {extension(facts)};
///     Kind(...).extensions(extensions)
namespace konductor::plugin {

class Question {
 public:
  explicit Question(const konductor_question& question)
      : question_(&question), status_(JsonObject::parse(view(question.status)).value_or(JsonObject())) {}

  [[nodiscard]] Input input() const noexcept { return Input(*question_->input); }
  [[nodiscard]] bool has_claims() const noexcept { return question_->has_claims != 0; }
  [[nodiscard]] const JsonObject& status() const noexcept { return status_; }
  [[nodiscard]] std::string_view value() const noexcept { return view(question_->value); }
  /// Is empty with a host before ABI minor 7.
  [[nodiscard]] std::string_view typed_time() const noexcept {
    const bool has_member = question_->struct_size > offsetof(konductor_question, typed_time);
    return has_member ? view(question_->typed_time) : std::string_view();
  }

  /// Returns the value as a number from 1, or nothing if it is something else. No value means 1.
  [[nodiscard]] std::optional<std::int64_t> wanted_count() const {
    const std::int64_t count = value().empty() ? 1 : detail::json_integer(value()).value_or(0);
    return count > 0 ? std::optional(count) : std::nullopt;
  }
  /// Returns a count of the status, from 0 to 2^31 - 1. An absent one is 0.
  [[nodiscard]] std::int64_t count(std::string_view name) const { return bounded(status_.integer(name).value_or(0)); }
  /// Returns the units of all holders. Without claims it returns `stored`, which may be older.
  [[nodiscard]] std::int64_t held_units(std::int64_t stored) const noexcept {
    std::int64_t sum = 0;
    for (const Claim claim : input()) sum += claim.holds() ? bounded(claim.units()) : 0;
    return has_claims() ? sum : stored;
  }

 private:
  static std::int64_t bounded(std::int64_t units) noexcept {
    return std::clamp<std::int64_t>(units, 0, std::numeric_limits<std::int32_t>::max());
  }

  const konductor_question* question_;
  JsonObject status_;
};

/// Takes the facts of one question. konductor_facts_sink has the rules.
class Facts {
 public:
  explicit Facts(const konductor_facts_sink& sink) noexcept : sink_(&sink) {}

  void usage(std::int64_t limit, std::int64_t used, std::string_view summary = {}) const noexcept {
    sink_->usage(sink_->context, limit, used, str(summary));
  }
  void availability(konductor_availability answer, std::string_view message,
                    std::string_view since = {}) const noexcept {
    sink_->availability(sink_->context, answer, str(message), str(since));
  }
  void available_if(bool is_available, std::string_view message) const noexcept {
    availability(is_available ? KONDUCTOR_AVAILABLE : KONDUCTOR_NOT_YET, message);
  }
  /// Answers a wait for a number of free units. `units` is their name: "items". A paused primitive refuses no number.
  void free_units(const Question& question, std::int64_t free, std::int64_t limit, const std::string& units) const {
    const auto wanted = question.wanted_count();
    if (!wanted) return availability(KONDUCTOR_WRONG_VALUE, "write how many " + units + " must be free");
    if (limit > 0 && *wanted > limit)
      return availability(KONDUCTOR_WRONG_VALUE, "it never has " + std::to_string(*wanted) + " free " + units +
                                                     ", because its limit is " + std::to_string(limit));
    const std::string message = std::to_string(free) + " of " + std::to_string(limit) + " " + units + " are free, " +
                                std::to_string(*wanted) + " must be";
    available_if(free >= *wanted, message);
  }
  void behind(std::size_t claim, const std::vector<std::size_t>& others) const noexcept {
    sink_->blocked(sink_->context, claim, others.data(), others.size(), 0);
  }
  void until(std::size_t claim, std::int64_t time) const noexcept {
    sink_->blocked(sink_->context, claim, nullptr, 0, time);
  }
  void dependency(konductor_dependency dependency) const noexcept {
    dependency.struct_size = sizeof(dependency);
    sink_->dependency(sink_->context, &dependency);
  }
  void changes_at(std::int64_t time) const noexcept { sink_->changes_at(sink_->context, time); }
  void remark(std::string_view text) const noexcept { sink_->remark(sink_->context, str(text)); }
  /// Call this only if Question::typed_time() is not empty.
  void typed_time(std::string_view time, std::string_view problem = {}) const noexcept {
    sink_->typed_time(sink_->context, str(time), str(problem));
  }

 private:
  const konductor_facts_sink* sink_;
};

template <auto Describe>
std::int32_t guarded_describe(const konductor_question* question, const konductor_facts_sink* sink) noexcept {
  try {
    return static_cast<std::int32_t>(Describe(Question(*question), Facts(*sink)));
  } catch (...) {
    return static_cast<std::int32_t>(Answer::not_understood);
  }
}

/// Describe is `Answer describe(const Question&, const Facts&)`. konductor_facts explains the arguments.
template <auto Describe>
constexpr konductor_facts described_by(std::string_view phases, std::string_view value_word = {},
                                       std::string_view limit_word = {}) noexcept {
  return {sizeof(konductor_facts), 0, guarded_describe<Describe>, str(phases), str(value_word), str(limit_word)};
}

/// `facts` must have static storage.
constexpr konductor_extension extension(const konductor_facts& facts) noexcept {
  return {str(KONDUCTOR_FACTS), &facts};
}

}  // namespace konductor::plugin
