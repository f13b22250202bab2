#include "core/loader/facts_sink.hpp"

#include "core/loader/abi_struct.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <span>
#include <utility>

namespace konductor::core {
namespace {

static_assert(static_cast<int>(Availability::Answer::no_answer) == KONDUCTOR_NO_ANSWER);
static_assert(static_cast<int>(DependencyStatus::Progress::failed) == KONDUCTOR_FAILED);
static_assert(Usage::no_limit == KONDUCTOR_NO_LIMIT);

/// Implements konductor_facts_sink: collects the facts of one `describe` call, and remembers the first contract breach.
/// The plugin calls the public functions other than take(), one call for each fact. After a breach, take() discards all
/// facts, so a function may still store an invalid value after fail().
class FactsSink {
 public:
  explicit FactsSink(const konductor_input& input) : input_(input), has_blockers_(input.claim_count) {}

  void usage(std::int64_t limit, std::int64_t used, konductor_str summary) {
    if (limit < Usage::no_limit || used < 0) fail(fmt::format("a usage of {} with a limit of {}", used, limit));
    facts_.usage = {/*is_stated=*/true, limit, used, take_text(summary)};
  }

  void availability(konductor_availability answer, konductor_str message, konductor_str since) {
    if (answer < KONDUCTOR_AVAILABLE || answer > KONDUCTOR_WRONG_VALUE)
      return fail(fmt::format("the unknown availability {}", answer));
    facts_.availability = {static_cast<Availability::Answer>(answer), take_text(message), take_text(since)};
  }

  void blocked(std::size_t claim, const std::size_t* behind, std::size_t count, std::int64_t until) {
    if (!check_claim(claim)) return;
    if (input_.claims[claim]->state != KONDUCTOR_WAITING) return fail("blockers of a claim that does not wait");
    if (has_blockers_[claim]) return fail("the blockers of one claim twice");
    if (behind == nullptr && count > 0) return fail("blockers that are a null pointer");
    has_blockers_[claim] = true;
    const std::span kept(behind, std::min<std::size_t>(count, KONDUCTOR_MOST_BLOCKERS));
    for (const std::size_t other : kept)
      if (check_claim(other) && other == claim) fail("that a claim waits behind itself");
    const bool is_cut = kept.size() < count;
    facts_.blocked.push_back({claim, {kept.begin(), kept.end()}, is_cut, future_or_zero(until)});
  }

  void dependency(const konductor_dependency* given) {
    if (given == nullptr) return fail("a dependency that is a null pointer");
    if (facts_.dependencies.size() == KONDUCTOR_MOST_DEPENDENCIES)
      return fail(fmt::format("more than {} dependencies", KONDUCTOR_MOST_DEPENDENCIES));
    const auto copy = copy_growing(given);
    if (copy.progress < KONDUCTOR_NOT_JUDGED || copy.progress > KONDUCTOR_FAILED)
      return fail(fmt::format("a dependency with the unknown progress {}", copy.progress));
    facts_.dependencies.push_back({static_cast<DependencyStatus::Progress>(copy.progress), take_text(copy.group),
                                   take_text(copy.type), take_text(copy.namespace_name), take_text(copy.object_name),
                                   take_text(copy.label_selector), take_text(copy.owner), take_text(copy.title),
                                   take_text(copy.message), copy.needs_no_run != 0});
  }

  void changes_at(std::int64_t time) {
    if (future_or_zero(time) == 0) return;
    const bool is_earliest = facts_.changes_at == 0 || time < facts_.changes_at;
    if (is_earliest) facts_.changes_at = time;
  }

  void remark(konductor_str text) {
    if (facts_.remarks.size() < KONDUCTOR_MOST_REMARKS) facts_.remarks.push_back(take_text(text));
  }

  void typed_time(konductor_str time, konductor_str problem) {
    facts_.typed_time = {take_text(time), take_text(problem)};
  }

  Result<Facts> take() {
    if (!breach_) return std::move(facts_);
    return std::unexpected(Error{Errc::plugin_incompatible, "breaks the contract: it states " + *breach_});
  }

 private:
  void fail(std::string what) {
    if (!breach_) breach_ = std::move(what);
  }

  bool check_claim(std::size_t index) {
    if (index < input_.claim_count) return true;
    fail(fmt::format("a fact about claim {}, but there are only {} claims", index, input_.claim_count));
    return false;
  }

  /// Returns 0 for a time that has passed, or that is so far away that the host's arithmetic could overflow.
  [[nodiscard]] std::int64_t future_or_zero(std::int64_t time) const {
    constexpr std::int64_t century = 100LL * 366 * 24 * 3600 * 1'000'000;
    return time > input_.now && time - century < input_.now ? time : 0;
  }

  std::string take_text(konductor_str text) {
    constexpr std::size_t max_bytes = 1024;
    if (text.data != nullptr) return kube::one_line(kube::cut_text({text.data, text.size}, max_bytes), max_bytes);
    if (text.size > 0) fail("a string that is a null pointer with a length");
    return {};
  }

  const konductor_input& input_;
  std::vector<bool> has_blockers_;
  Facts facts_;
  std::optional<std::string> breach_;
};

/// Turns a member function of FactsSink into a C callback, whose `context` is the FactsSink.
template <auto Member, class... Arguments>
void to_facts_sink(void* context, Arguments... arguments) noexcept {
  (static_cast<FactsSink*>(context)->*Member)(arguments...);
}

}  // namespace

const konductor_facts* facts_extension(const konductor_kind& kind) {
  return static_cast<const konductor_facts*>(find_extension(kind, KONDUCTOR_FACTS));
}

Result<Facts> collect_facts(konductor_describe describe, const konductor_question& question) {
  FactsSink collected(*question.input);
  const konductor_facts_sink sink{.struct_size = sizeof(konductor_facts_sink),
                                  .reserved = 0,
                                  .context = &collected,
                                  .usage = to_facts_sink<&FactsSink::usage>,
                                  .availability = to_facts_sink<&FactsSink::availability>,
                                  .blocked = to_facts_sink<&FactsSink::blocked>,
                                  .dependency = to_facts_sink<&FactsSink::dependency>,
                                  .changes_at = to_facts_sink<&FactsSink::changes_at>,
                                  .remark = to_facts_sink<&FactsSink::remark>,
                                  .typed_time = to_facts_sink<&FactsSink::typed_time>};
  if (describe(&question, &sink) != 0)
    return std::unexpected(Error{Errc::invalid, "cannot understand the spec or the state"});
  return collected.take();
}

}  // namespace konductor::core
