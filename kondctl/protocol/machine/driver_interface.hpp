#pragma once

#include "kondctl/protocol/machine/note.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/response.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

/// The messages between a machine and its driver. A machine does no I/O, and accepts each event in each state. So the
/// simulation runs the same objects as kondctl.
namespace konductor::kondctl {

using kube::Duration;
using kube::MonoTime;
using kube::Now;

struct MachineSettings {
  std::optional<MonoTime> deadline;                  // --timeout; without --wait it replaces the patience
  Duration patience = std::chrono::seconds{10};      // without --wait: how long to wait for an answer
  Duration request_time = std::chrono::seconds{10};  // longest time for one request
  Duration retry_first = std::chrono::milliseconds{100};
  Duration retry_max = std::chrono::seconds{5};
  Duration poll_first = std::chrono::milliseconds{250};  // first pause between GETs, if watches are forbidden
  Duration progress_every = std::chrono::minutes{1};     // shortest time between messages with the same reason
  bool progress_again = true;                            // repeat a message that has not changed
  std::uint64_t seed = 0;                                // for the jitter
  std::string server_description = "the API server";     // named in messages if nothing answers
  std::uint64_t ids_after = 0;  // the ids of requests and watches are higher, so that machines can share a driver
};

/// The types below are the events for a machine. It ignores answers and watch events that it does not wait for any
/// more.
struct ResponseReceived {
  std::uint64_t id = 0;
  Result<kube::Response> answer;  // an Error: no answer came, but the server may have executed the request
};
struct ObjectUpdated {
  std::uint64_t watch = 0;
  std::shared_ptr<const nlohmann::json> object;
};
struct ObjectDeleted {
  std::uint64_t watch = 0;
};
struct WatchEnded {
  std::uint64_t watch = 0;
  std::optional<Error> error;  // absent: the server ended the watch after its normal time
};
enum class Signal { interrupt, terminate };
struct Signalled {
  Signal signal = Signal::interrupt;
};
struct Woken {};  // the machine starts, or wake_at has come
using MachineEvent = std::variant<Woken, ResponseReceived, ObjectUpdated, ObjectDeleted, WatchEnded, Signalled>;

/// The next actions for the driver of a machine.
struct MachineStep {
  struct SendRequest {
    std::uint64_t id = 0;
    kube::Request request;
    Duration time{0};  // longest time for the request
    Operation op = Operation::look_up;
    bool keeps_grant = false;  // it renews a claim that is held
  };
  struct StartWatch {
    std::uint64_t id = 0;
    kube::Request request;
    std::size_t lane = 0;  // each lane has one watch at a time
    // The parts of `request`, for a driver that serves many watches by one stream.
    kube::Resource resource = {};
    kube::NamespacedName object = {};
    std::string resource_version = {};
  };
  std::vector<SendRequest> send;    // send them all at once
  std::optional<StartWatch> watch;  // start this watch, and stop the earlier one of its lane
  bool prepare = false;             // open a connection for later requests: the watch may have taken the only one
  std::optional<MonoTime> wake_at;  // send Woken at this time, unless another event comes first
  std::vector<Note> notes;
};

}  // namespace konductor::kondctl
