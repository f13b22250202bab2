#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/retry.hpp"
#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::jobs {

struct Outgoing {  // a request to send; its response comes back with the same id
  std::uint64_t id = 0;
  kube::Request request;
};

enum class CallResult {  // of a Call that has not failed
  succeeded,             // resets the back-off
  undecided,             // keeps the back-off: an object is gone, or another request must follow
};

/// A request in flight, and what to do with its response.
struct Call {
  /// Receives the response's object or error. If it returns an error, the workload backs off.
  using Handler = std::function<Result<CallResult>(Result<nlohmann::json> response, kube::Now now)>;
  /// What the request writes: the workload's next step, the annotation that says why it waits, or an Event. Steps and
  /// annotations back off separately. A workload has at most one request in flight, not counting Events.
  enum class Lane { step, annotation, event };

  std::string workload;   // Workload::key()
  std::string operation;  // for messages
  Handler handle;         // empty for an Event
  Lane lane = Lane::step;
  bool has_user_text = false;  // it contains text from an annotation, so "invalid" is the user's mistake
};

/// The requests in flight, and the back-off of each workload.
class Outbox {
 public:
  explicit Outbox(std::size_t slots) : slots_(slots) {}

  void send(Call call, kube::Request request);
  std::vector<Outgoing> take_requests() { return std::exchange(unsent_, {}); }
  /// Removes the request with this id, and returns its Call. Returns nothing if it is not in flight.
  std::optional<Call> finish(std::uint64_t id);

  /// Returns whether a request about the workload or one of its claims is in flight.
  [[nodiscard]] bool is_busy(const std::string& workload) const;
  [[nodiscard]] bool is_full() const { return calls_.size() >= slots_; }
  [[nodiscard]] std::size_t in_flight(const std::string& ns) const;
  /// Returns whether the namespace uses fewer slots than are free. So one gets half of the slots, two a third each.
  [[nodiscard]] bool has_capacity(const std::string& ns) const { return in_flight(ns) + calls_.size() < slots_; }
  [[nodiscard]] std::uint64_t next_id() const { return next_id_; }
  /// `lane` must not be `event`: Events are not retried.
  [[nodiscard]] kube::Retry& retry(const std::string& workload, Call::Lane lane);
  void forget(const std::string& workload) { workloads_.erase(workload); }

 private:
  struct PerWorkload {
    bool is_busy = false;
    kube::Retry of_step;
    kube::Retry of_annotation;
  };

  std::size_t slots_;  // the maximum number of requests in flight
  std::map<std::uint64_t, Call> calls_;
  std::map<std::string, std::size_t> in_flight_;  // by namespace; never 0
  std::map<std::string, PerWorkload> workloads_;  // by workload key
  std::vector<Outgoing> unsent_;
  std::uint64_t next_id_ = 1;
};

}  // namespace konductor::jobs
