#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace konductor::kondctl {

/// The request that a stage of a machine wants to send next.
struct NextOperation {
  Operation op = Operation::look_up;
  std::optional<Error> after;  // the failure that it follows, after a pause; absent: send it at once
};

/// The state that each machine with a driver needs. `Step` derives from MachineStep. `Settings` is MachineSettings or
/// derives from it.
template <class Step, class Settings>
struct MachineState {
  MachineState(Settings with, MonoTime at)
      : settings(std::move(with)),
        started(at),
        patient_from(at),
        delay(settings.retry_first, settings.retry_max, settings.seed) {}

  Settings settings;
  MonoTime started;
  MonoTime patient_from;  // the patience counts from here: the start, or when the primitive was created
  RetryDelay delay;
  std::uint64_t last_id = settings.ids_after;  // the latest id of a request or watch
  Now now;                                     // time of the current event
  Step step;                                   // the machine's answer to the current event

  void begin(Now at) {
    now = at;
    step = {};
  }
  void note(std::string text, Topic topic = Topic::none) { step.notes.push_back({std::move(text), topic}); }

  void plan(RequestSlot& slot, NextOperation next) {
    // An overloaded server asks for up to 32 s. By then the claim may have expired, or the time to delete it is over.
    if (next.after && (next.op == Operation::renew || next.op == Operation::withdraw))
      next.after->retry_after_s = std::min(next.after->retry_after_s, 1);
    slot.plan(next.op, next.after ? now.mono + delay.next(*next.after) : now.mono);
  }
  /// Watches one object from this resourceVersion on, unless a watch runs already or watches are forbidden.
  void watch(WatchTracker& turn, const kube::Resource& resource, const kube::NamespacedName& object,
             const std::string& resource_version) {
    if (turn.runs() || !turn.is_allowed()) return;
    const int timeout_s = turn.begin(++last_id, now.mono);
    const kube::WatchOptions options{.field_selector = "metadata.name=" + object.name,
                                     .label_selector = {},
                                     .resource_version = resource_version,
                                     .timeout_s = timeout_s};
    step.watch = {last_id, kube::watch(resource, object.ns, options), 0, resource, object, resource_version};
  }
  /// Takes an event of a watch. Returns its news, if any.
  [[nodiscard]] std::optional<WatchTracker::News> follow(WatchTracker& turn, const MachineEvent& event) {
    return turn.follow(event, now.mono, delay);
  }

  /// Sends the planned request if it is due. `compose` makes the request. `most` is the longest time that it may take.
  template <class Compose>
  void send_due(RequestSlot& slot, Duration most, const Compose& compose) {
    const auto due = slot.due();
    if (!due || now.mono < *due) return;
    const Operation op = slot.send(++last_id, now.mono);
    step.send.push_back({last_id, compose(op), most, op});
  }
  /// As send_due(), for a slot whose renewals keep a grant, and not a place in the queue.
  template <class Compose>
  void send_due_as_holder(RequestSlot& slot, Duration most, const Compose& compose) {
    const std::size_t before = step.send.size();
    send_due(slot, most, compose);
    if (step.send.size() > before) step.send.back().keeps_grant = step.send.back().op == Operation::renew;
  }
};

}  // namespace konductor::kondctl
