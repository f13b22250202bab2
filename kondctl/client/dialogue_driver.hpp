#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/dialogue/dialogue.hpp"
#include "kondctl/dialogue/exit_codes.hpp"

#include <functional>
#include <memory>
#include <utility>

namespace konductor::kondctl {

/// Takes an event, and fills `step` with what to do next. Returns false when the dialogue is over.
using Resume = std::function<bool(const DialogueEvent& event, Now now, DialogueStep& step)>;

/// Drives a machine: sends its requests, and tells it what happened. It does not handle signals.
class Dialogue {
 public:
  Dialogue(Session& session, Resume resume);
  ~Dialogue();
  Dialogue(const Dialogue&) = delete;
  Dialogue& operator=(const Dialogue&) = delete;

  /// Runs until the dialogue is over. The session cannot be used after that.
  void run();
  /// Tells the machine of an event from elsewhere. Call this in handlers on the session's event loop, but not while the
  /// machine runs.
  void tell(const DialogueEvent& event);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Runs a dialogue until it is over. Signals that end a wait (kondctl::ending_signals) are events for it too.
void drive_dialogue(Session& session, Resume resume);

/// Runs a machine until it finishes. `look_at` sees each step first.
template <class Machine, class LookAt = std::identity>
[[nodiscard]] Machine::Outcome drive(Session& session, Machine machine, const LookAt& look_at = {}) {
  typename Machine::Outcome outcome;
  outcome.message = "stopped before it was decided";
  drive_dialogue(session, [&](const DialogueEvent& event, Now now, DialogueStep& step) {
    auto next = machine.resume(event, now);
    static_cast<void>(look_at(next));
    if (next.finish) outcome = std::move(*next.finish);
    const bool goes_on = !next.finish;
    step = std::move(next);
    return goes_on;
  });
  return outcome;
}

}  // namespace konductor::kondctl
