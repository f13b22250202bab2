#pragma once

#include "kube/client/clock.hpp"

#include <chrono>

namespace konductor::core {

/// Says what happens to a decision that asks to see other objects. It is carried out once they are known, or if they do
/// not come in time. Otherwise each start of a program would briefly show a decision that was made without them.
class PendingDependencies {
 public:
  enum class Next { carry_out, decide_again, wait };

  /// Call this after each decision. `asked`: it asked for something new. `unanswered`: something that it asked for is
  /// not known yet.
  Next after_decision(bool asked, bool unanswered, kube::MonoTime now) {
    if (asked) {
      since_ = now;
      ++rounds_;
    }
    const bool in_time = now < until() && rounds_ <= most_rounds;
    if (in_time && unanswered) return Next::wait;
    if (in_time && asked) return Next::decide_again;
    rounds_ = 0;
    return Next::carry_out;
  }

  /// Returns when a waiting decision is made again at the latest.
  [[nodiscard]] kube::MonoTime until() const { return since_ + answer_time; }

 private:
  static constexpr kube::Duration answer_time = std::chrono::seconds{5};
  static constexpr int most_rounds = 3;  // limits a plugin that asks for something else each time

  kube::MonoTime since_{};  // when the decision last asked for something new
  int rounds_ = 0;          // decisions that asked for something new since the last one was carried out
};

}  // namespace konductor::core
