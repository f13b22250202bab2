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

/// A request to send. Its answer comes back with the same id.
struct Outgoing {
  std::uint64_t id = 0;
  kube::Request request;
};

/// What an answer means, unless it is a failure.
enum class Answered {
  succeeded,  // the back-off begins again
  undecided,  // an object is gone, or another request has to follow
};

/// A request in flight, and what to do with its answer.
struct Call {
  /// Takes the object that the API server has answered, or its error. An error that it returns is a failure.
  using Take = std::function<Result<Answered>(Result<nlohmann::json> answer, kube::Now now)>;
  /// A Job has one request in flight, Events aside. Each lane has its own back-off, so that a refused
  /// waiting_annotation delays no step.
  enum class Lane { step, annotation, event };

  std::string job;    // its key
  std::string doing;  // for messages
  Take take;          // empty for an Event
  Lane lane = Lane::step;
  bool has_user_text = false;  // if the API server finds it invalid, people have to correct the Job
};

/// The requests in flight, and the back-off of each Job.
class Outbox {
 public:
  /// `slots` is the number of requests in flight at which no namespace has_room().
  explicit Outbox(std::size_t slots) : slots_(slots) {}

  void send(Call call, kube::Request request);
  /// Returns the requests since the last call.
  std::vector<Outgoing> take_requests() { return std::exchange(unsent_, {}); }
  /// Ends the request that is answered. Returns nothing if it is not in flight.
  std::optional<Call> finish(std::uint64_t id);

  /// Returns whether a request about the Job or one of its claims is in flight.
  [[nodiscard]] bool is_busy(const std::string& job) const;
  [[nodiscard]] bool is_full() const { return calls_.size() >= slots_; }
  [[nodiscard]] std::size_t in_flight(const std::string& ns) const;
  /// Returns whether the namespace uses fewer slots than are free. So one namespace takes half of them, two take a
  /// third each, and the next one need not wait.
  [[nodiscard]] bool has_room(const std::string& ns) const { return in_flight(ns) + calls_.size() < slots_; }
  [[nodiscard]] std::uint64_t next_id() const { return next_id_; }
  /// Events are not retried, so `lane` is another one.
  [[nodiscard]] kube::Retry& retry(const std::string& job, Call::Lane lane);
  void forget(const std::string& job) { jobs_.erase(job); }

 private:
  struct PerJob {
    bool is_busy = false;
    kube::Retry of_step;
    kube::Retry of_annotation;
  };

  std::size_t slots_;
  std::map<std::uint64_t, Call> calls_;
  std::map<std::string, std::size_t> in_flight_;  // by namespace; never 0
  std::map<std::string, PerJob> jobs_;            // by their keys
  std::vector<Outgoing> unsent_;
  std::uint64_t next_id_ = 1;
};

}  // namespace konductor::jobs
