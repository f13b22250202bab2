#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>

namespace konductor::kondctl {

/// Calls with equal Turns begin in the order in which they come.
struct FlowKey {
  std::string command;  // differs for calls that wait and calls that do not
  std::string object;
  std::string key;
};

/// Decides what a process with many calls does next: send a request of a call that has begun, or begin a new call.
///
/// Each command on each object has a flow of requests, and the flows take turns. After each round one new call begins,
/// of a flow in which no request waits. So a slow API server gets few new claims, and a backlog delays only its own
/// flow. New calls take turns by command, then by object, then by key.
class FairQueue {
 public:
  using Task = std::function<void()>;

  /// An urgent request comes before the others of its flow.
  void push_request(const FlowKey& turn, bool is_urgent, Task send);
  void push_call(const FlowKey& turn, Task begin);
  /// Returns an empty Task if nothing waits.
  [[nodiscard]] Task pop();
  /// Returns a new call although requests of its flow may wait, or an empty Task if there is none.
  [[nodiscard]] Task pop_any_call() { return pop_call({}); }

  [[nodiscard]] bool has_requests() const { return !flows_.empty(); }
  [[nodiscard]] bool has_calls() const { return !calls_.empty(); }

 private:
  /// Queues by name, of which none is empty.
  template <class Queue>
  class RoundRobin {
   public:
    Queue& operator[](const std::string& name) {
      if (!contains(name)) order_.push_back(name);
      return queues_[name];
    }
    Queue& front() { return queues_.at(front_name()); }
    /// Ends the turn of front(), and drops it if it has become empty.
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
    std::deque<Task> urgent;
    std::deque<Task> others;

    [[nodiscard]] bool empty() const { return urgent.empty() && others.empty(); }
  };

  Task pop_call(const RoundRobin<Flow>& skipped);

  RoundRobin<Flow> flows_;
  RoundRobin<RoundRobin<RoundRobin<std::deque<Task>>>> calls_;  // by command, flow and key
  std::size_t left_in_round_ = 0;                               // flows that come before the next new call
};

}  // namespace konductor::kondctl
