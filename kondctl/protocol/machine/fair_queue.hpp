#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>

namespace konductor::kondctl {

/// Classifies a call, which is one command that an SDK sends to `kondctl serve`. Calls with equal keys begin in order.
struct FlowKey {
  std::string command;  // differs for calls that wait and calls that do not
  std::string object;
  std::string key;
};

/// Decides what `kondctl serve` does next: send an API request of a running call, or begin a new call.
///
/// A flow is the API requests of one command on one object. Flows are served round-robin. After each round one new call
/// begins, if its flow has no queued request. So a slow API server gets few new claims, and a backlog delays only its
/// own flow. New calls are chosen round-robin by command, then by object, then by key.
class FairQueue {
 public:
  using Task = std::function<void()>;

  /// A request with priority is sent before the other requests of its flow.
  void push_request(const FlowKey& flow_key, bool has_priority, Task send);
  void push_call(const FlowKey& flow_key, Task begin);
  [[nodiscard]] Task pop();  // empty if nothing waits
  /// Returns a new call even if its flow has queued requests. Returns an empty Task if no call waits.
  [[nodiscard]] Task pop_any_call() { return pop_call({}); }

  [[nodiscard]] bool has_requests() const { return !flows_.empty(); }
  [[nodiscard]] bool has_calls() const { return !calls_.empty(); }

 private:
  /// Named queues that are visited in rotation. Empty queues are dropped.
  template <class Queue>
  class RoundRobin {
   public:
    Queue& operator[](const std::string& name) {
      if (!contains(name)) order_.push_back(name);
      return queues_[name];
    }
    Queue& front() { return queues_.at(front_name()); }
    /// Moves front() to the back, or drops it if it is empty.
    void rotate() {
      if (front().empty()) {
        queues_.erase(front_name());
      } else {
        order_.push_back(front_name());
      }
      order_.pop_front();
    }
    [[nodiscard]] const std::string& front_name() const { return order_.front(); }
    [[nodiscard]] bool contains(const std::string& name) const { return queues_.contains(name); }
    [[nodiscard]] std::size_t size() const { return order_.size(); }
    [[nodiscard]] bool empty() const { return order_.empty(); }

   private:
    std::map<std::string, Queue> queues_;
    std::deque<std::string> order_;
  };

  struct Flow {
    std::deque<Task> priority;
    std::deque<Task> others;

    [[nodiscard]] bool empty() const { return priority.empty() && others.empty(); }
  };

  Task pop_call(const RoundRobin<Flow>& skipped);

  RoundRobin<Flow> flows_;
  RoundRobin<RoundRobin<RoundRobin<std::deque<Task>>>> calls_;  // by command, flow and key
  std::size_t left_in_round_ = 0;                               // flows to serve before the next new call
};

}  // namespace konductor::kondctl
