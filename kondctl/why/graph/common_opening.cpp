#include "kondctl/why/graph/common_opening.hpp"

#include "core/decision/description.hpp"

namespace konductor::kondctl {

/// Asks about the primitives in turn, and skips the time for which one is closed, until all are open in a row.
CommonOpening find_common_opening(std::span<const ClosingPrimitive> primitives, kube::WallTime now, int max_questions) {
  using Answer = core::Availability::Answer;
  using Outcome = CommonOpening::Outcome;
  kube::WallTime time = now;
  std::size_t index = 0;
  std::size_t open_in_a_row = 0;
  for (int asked = 0; asked < max_questions; ++asked) {
    const auto facts = core::describe(*primitives[index].kind, *primitives[index].primitive, time);
    const Answer answer = facts ? facts->availability.answer : Answer::no_answer;
    if (answer == Answer::available) {
      if (++open_in_a_row == primitives.size()) return {Outcome::found, time};
      index = (index + 1) % primitives.size();
      continue;
    }
    if (answer != Answer::not_yet && answer != Answer::never) return {Outcome::not_stated, time, index};
    const kube::WallTime change{kube::Duration{facts->changes_at}};
    if (change <= time) {
      const auto present = core::describe(*primitives[index].kind, *primitives[index].primitive, now);
      const bool stays_closed = present && present->changes_at == 0;
      return {stays_closed ? Outcome::no_opening : Outcome::never, time, index};
    }
    time = change;
    open_in_a_row = 0;
  }
  return {Outcome::not_found, time};
}

}  // namespace konductor::kondctl
