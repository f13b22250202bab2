#pragma once

#include <konductor/claim.hpp>
#include <konductor/plugin.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <iterator>
#include <string_view>

/// The C++17 wrappers for a kind's decide function: Input reads its input, and Sink takes its output.
namespace konductor::plugin {

/// The input of one decision, and a range of its claims in the order in which they are to be served.
class Input {
 public:
  explicit Input(const konductor_input& input) noexcept : input_(&input) {}

  class Iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = Claim;
    using difference_type = std::ptrdiff_t;
    using pointer = void;
    using reference = Claim;

    Iterator() noexcept = default;  // std::ranges needs it
    Iterator(const konductor_claim* const* claims, std::size_t index) noexcept : claims_(claims), index_(index) {}
    Claim operator*() const noexcept { return {*claims_[index_], index_}; }
    Iterator& operator++() noexcept {
      ++index_;
      return *this;
    }
    Iterator operator++(int) noexcept {
      const Iterator before = *this;
      ++index_;
      return before;
    }
    bool operator==(const Iterator& other) const noexcept { return index_ == other.index_; }
    bool operator!=(const Iterator& other) const noexcept { return index_ != other.index_; }

   private:
    const konductor_claim* const* claims_ = nullptr;
    std::size_t index_ = 0;
  };

  [[nodiscard]] std::string_view spec() const noexcept { return view(input_->spec); }
  [[nodiscard]] std::string_view state() const noexcept { return view(input_->state); }
  [[nodiscard]] std::string_view name() const noexcept { return view(input_->name); }
  [[nodiscard]] std::string_view namespace_name() const noexcept { return view(input_->namespace_name); }
  [[nodiscard]] std::int64_t now() const noexcept { return input_->now; }
  /// When the primitive was created, a whole second; 0 where the host is too old to say.
  [[nodiscard]] std::int64_t created() const noexcept {
    constexpr std::size_t end = offsetof(konductor_input, created) + sizeof(std::int64_t);
    return input_->struct_size < end ? 0 : input_->created;
  }
  [[nodiscard]] std::size_t max_grants() const noexcept { return input_->max_grants; }
  [[nodiscard]] std::size_t size() const noexcept { return input_->claim_count; }
  [[nodiscard]] Claim operator[](std::size_t index) const noexcept { return {*input_->claims[index], index}; }
  [[nodiscard]] Iterator begin() const noexcept { return {input_->claims, 0}; }
  [[nodiscard]] Iterator end() const noexcept { return {input_->claims, input_->claim_count}; }
  /// The units of the claims that hold and are not in this range. Each such claim counts at least 1. Always 0 with
  /// KONDUCTOR_SEES_ALL.
  [[nodiscard]] std::int64_t left_out_units() const noexcept { return leaves_out() ? input_->left_out_units : 0; }
  /// The number of claims that wait and are not in this range. Always 0 with KONDUCTOR_SEES_ALL.
  [[nodiscard]] std::int64_t left_out_waiting() const noexcept { return leaves_out() ? input_->left_out_waiting : 0; }
  /// Only claims below this index may be granted, because left-out claims come before the others.
  [[nodiscard]] std::size_t left_out_from() const noexcept {
    return left_out_waiting() == 0 ? size() : input_->left_out_from;
  }
  /// Whether the range has all claims. If it has not, decide may return Answer::show_all.
  [[nodiscard]] bool has_all() const noexcept { return left_out_units() == 0 && left_out_waiting() == 0; }
  /// Whether this input is the answer to Answer::show_partitions, or for KONDUCTOR_SEES_FIRST_OF_EACH.
  [[nodiscard]] bool is_partitioned() const noexcept {
    constexpr std::size_t end = offsetof(konductor_input, partition_count) + sizeof(std::size_t);
    return input_->struct_size >= end && input_->is_partitioned != 0;
  }
  /// The number of partitions whose holders are shown as a sum.
  [[nodiscard]] std::size_t partition_count() const noexcept { return is_partitioned() ? input_->partition_count : 0; }
  [[nodiscard]] const konductor_partition& partition(std::size_t index) const noexcept {
    return input_->partitions[index];
  }
  /// For kinds with KONDUCTOR_COUNTS_FAILURES. Since minor 7.
  [[nodiscard]] std::int64_t failures_in_a_row() const noexcept {
    constexpr std::size_t end = offsetof(konductor_input, failures_in_a_row) + sizeof(std::int64_t);
    return input_->struct_size < end ? 0 : input_->failures_in_a_row;
  }
  [[nodiscard]] std::size_t observed_count() const noexcept { return input_->observed_count; }
  [[nodiscard]] const konductor_observed& observed(std::size_t index) const noexcept {
    return *input_->observed[index];
  }
  [[nodiscard]] const konductor_input& raw() const noexcept { return *input_; }

 private:
  /// An older host gives all claims.
  [[nodiscard]] bool leaves_out() const noexcept {
    constexpr std::size_t end = offsetof(konductor_input, left_out_from) + sizeof(std::size_t);
    return input_->struct_size >= end;
  }

  const konductor_input* input_;
};

/// Where decide puts its output; each call copies what it is given. Only valid during that decide.
class Sink {
 public:
  explicit Sink(const konductor_sink& sink) noexcept : sink_(&sink) {}

  /// `given` is the value that the holder gets, for a kind that declares gives().
  void grant(std::size_t claim, std::string_view given = {}) const noexcept {
    verdict(claim, KONDUCTOR_GRANT, {}, {}, 0, given);
  }
  /// Grants units that are consumed at once, as in a rate limit. The claim holds nothing afterwards, so the kind's
  /// `state` has to remember the grant.
  void grant_consume(std::size_t claim) const noexcept { verdict(claim, KONDUCTOR_GRANT_CONSUME, {}, {}, 0); }
  /// `reason` is one CamelCase word, `message` a sentence for people.
  void wait(std::size_t claim, std::string_view reason, std::string_view message = {}) const noexcept {
    verdict(claim, KONDUCTOR_WAIT, reason, message, 0);
  }
  /// As wait(), if only a change of the spec or of a claim of its partition can change this verdict. Since minor 4.
  void park(std::size_t claim, std::string_view reason, std::string_view message) const noexcept {
    verdict(claim, KONDUCTOR_PARK, reason, message, 0);
  }
  void deny(std::size_t claim, std::string_view reason, std::string_view message) const noexcept {
    verdict(claim, KONDUCTOR_DENY, reason, message, 0);
  }
  /// Asks a holder to leave. Its work may continue for `grace` microseconds. It holds until it is released, its Pod
  /// ends, or its TTL is over. Renewals no longer extend the TTL.
  void revoke(std::size_t claim, std::string_view reason, std::string_view message, std::int64_t grace) const noexcept {
    verdict(claim, KONDUCTOR_REVOKE, reason, message, grace);
  }
  /// Lets the host delete a counted claim that is no longer needed.
  void discard(std::size_t claim) const noexcept { verdict(claim, KONDUCTOR_DISCARD, {}, {}, 0); }
  /// Ends a holder that has an outcome, once the state of this decision is stored.
  void finish(std::size_t claim) const noexcept { verdict(claim, KONDUCTOR_FINISH, {}, {}, 0); }
  /// Ends a waiting claim whose work is done already, once the state of this decision is stored.
  void satisfied(std::size_t claim, std::string_view message) const noexcept {
    verdict(claim, KONDUCTOR_SATISFIED, {}, message, 0);
  }
  /// Whether the host supports abi/amounts.h. If not, retry_after() and remainder() do nothing.
  [[nodiscard]] bool takes_amounts() const noexcept { return amounts() != nullptr; }
  /// Follows wait(). `duration` is in microseconds.
  void retry_after(std::int64_t duration) const noexcept {
    if (const auto* host = amounts()) host->retry_after(sink_->context, duration);
  }
  /// Follows grant_consume().
  void remainder(std::int64_t units) const noexcept {
    if (const auto* host = amounts()) host->remainder(sink_->context, units);
  }
  /// Whether the host supports abi/schedules.h. If not, schedule() does nothing.
  [[nodiscard]] bool takes_schedules() const noexcept { return extension(KONDUCTOR_SCHEDULES) != nullptr; }
  /// Follows grant_consume().
  void schedule(std::int64_t units, std::int64_t interval_nanoseconds) const noexcept {
    if (const auto* host = static_cast<const konductor_schedules*>(extension(KONDUCTOR_SCHEDULES)))
      host->schedule(sink_->context, units, interval_nanoseconds);
  }
  void state(std::string_view json) const noexcept { sink_->state(sink_->context, str(json)); }
  void status(std::string_view json) const noexcept { sink_->status(sink_->context, str(json)); }
  void condition(std::string_view type, konductor_condition_status status, std::string_view reason,
                 std::string_view message) const noexcept {
    sink_->condition(sink_->context, str(type), status, str(reason), str(message));
  }
  void need(konductor_need need) const noexcept {
    need.struct_size = sizeof(need);
    sink_->need(sink_->context, &need);
  }
  void look_again_at(std::int64_t time) const noexcept { sink_->look_again_at(sink_->context, time); }
  void event(konductor_event_type type, std::string_view reason, std::string_view message) const noexcept {
    sink_->event(sink_->context, type, str(reason), str(message));
  }

 private:
  void verdict(std::size_t claim, konductor_verdict_kind kind, std::string_view reason, std::string_view message,
               std::int64_t grace, std::string_view given = {}) const noexcept {
    const konductor_verdict made = {sizeof(konductor_verdict), kind, str(reason), str(message), grace, str(given)};
    sink_->verdict(sink_->context, claim, &made);
  }

  [[nodiscard]] const void* extension(std::string_view name) const noexcept {
    constexpr std::size_t end = offsetof(konductor_sink, extension) + sizeof(void*);
    if (sink_->struct_size < end || sink_->extension == nullptr) return nullptr;
    return sink_->extension(sink_->context, str(name));
  }
  [[nodiscard]] const konductor_amounts* amounts() const noexcept {
    return static_cast<const konductor_amounts*>(extension(KONDUCTOR_AMOUNTS));
  }

  const konductor_sink* sink_;
};

enum class Answer : std::int32_t {
  decided = 0,
  not_understood = 1,  // the spec or the state is invalid: the output is dropped, and nothing is granted
  /// Call decide again with more claims. Valid only while waiting claims are left out.
  show_more = KONDUCTOR_SHOW_MORE,
  /// Call decide again with all claims. Valid only while Input::has_all() is false.
  show_all = KONDUCTOR_SHOW_ALL,
  /// Like show_all, for the relevant partitions. Valid only while Input::is_partitioned() is false. Since minor 4.
  show_partitions = KONDUCTOR_SHOW_PARTITIONS
};

/// The host shows the message of the last condition if a decision is not understood.
inline void show_exception(const Sink& sink, const char* what) noexcept {
  char message[512] = {};
  (void)std::snprintf(message, sizeof(message), "the plugin threw an exception: %s", what);
  sink.condition("Exception", KONDUCTOR_TRUE, "Exception", message);
}

/// Makes `Answer Decide(const Input&, const Sink&)` a konductor_decide. An exception is shown, and is `not_understood`.
template <auto Decide>
std::int32_t guarded(const konductor_input* input, const konductor_sink* sink) noexcept {
  try {
    return static_cast<std::int32_t>(Decide(Input(*input), Sink(*sink)));
  } catch (const std::exception& exception) {
    show_exception(Sink(*sink), exception.what());
    return static_cast<std::int32_t>(Answer::not_understood);
  } catch (...) {
    return static_cast<std::int32_t>(Answer::not_understood);
  }
}

}  // namespace konductor::plugin
