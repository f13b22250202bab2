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

/// kondctl's protocol logic is in state machines that do no I/O. A driver passes each MachineEvent to the machine's
/// resume(), and executes the MachineStep that it returns. A machine accepts every event in every state.
namespace konductor::kondctl {

using kube::Duration;
using kube::MonoTime;
using kube::Now;

struct MachineSettings {
  std::optional<MonoTime> deadline;  // --timeout; without --wait it replaces reply_timeout
  bool tries_once = false;           // --timeout 0: no deadline; a wait gets one answer within reply_timeout
  Duration reply_timeout = std::chrono::seconds{10};    // without --wait: for the operator's decision
  Duration request_timeout = std::chrono::seconds{10};  // timeout of one API request
  Duration retry_first = std::chrono::milliseconds{100};
  Duration retry_max = std::chrono::seconds{5};
  Duration poll_first = std::chrono::milliseconds{250};  // first pause between GETs, if watches are forbidden
  Duration progress_every = std::chrono::minutes{1};     // shortest time between messages with the same reason
  bool repeats_progress = true;                          // repeat a message that has not changed
  std::uint64_t seed = 0;                                // for the jitter
  std::string server_description = "the API server";     // named in messages if no response comes
  std::uint64_t ids_after = 0;  // request and watch ids start above this, so that machines can share a driver
};

/// A machine ignores a response or watch event whose id it no longer waits for.
struct ResponseReceived {
  std::uint64_t id = 0;
  Result<kube::Response> response;  // an Error: no response, but the server may have executed the request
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
    Duration time{0};  // the request's timeout
    Operation op = Operation::get_primitive;
    bool keeps_grant = false;      // the request renews a held claim, so it is urgent
    bool must_be_current = false;  // an earlier response to the same request will not do
  };
  struct StartWatch {
    std::uint64_t id = 0;
    kube::Request request;
    std::size_t lane = 0;  // which of the command's claims is watched; each lane has one watch at a time
    // The parts of `request`, for a driver that multiplexes watches (SharedWatch).
    kube::Resource resource = {};
    kube::NamespacedName object = {};
    std::string resource_version = {};
  };
  std::vector<SendRequest> send;    // the driver sends these concurrently
  std::optional<StartWatch> watch;  // replaces the running watch of the same lane
  bool prepare = false;             // open a connection for later requests: the watch may have taken the only one
  std::optional<MonoTime> wake_at;  // send Woken at this time, unless another event comes first
  std::vector<Note> notes;
};

}  // namespace konductor::kondctl
