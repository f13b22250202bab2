#include "kondctl/protocol/machine/fair_queue.hpp"

#include <utility>

namespace konductor::kondctl {
namespace {

std::string flow_name(const FlowKey& flow_key) {
  return flow_key.command + ' ' + flow_key.object;
}

FairQueue::Task take_first_task(std::deque<FairQueue::Task>& tasks) {
  FairQueue::Task first = std::move(tasks.front());
  tasks.pop_front();
  return first;
}

}  // namespace

void FairQueue::push_request(const FlowKey& flow_key, bool has_priority, Task send) {
  Flow& flow = flows_[flow_name(flow_key)];
  std::deque<Task>& queue = has_priority ? flow.priority : flow.others;
  queue.push_back(std::move(send));
}

void FairQueue::push_call(const FlowKey& flow_key, Task begin) {
  calls_[flow_key.command][flow_name(flow_key)][flow_key.key].push_back(std::move(begin));
}

FairQueue::Task FairQueue::pop() {
  if (left_in_round_ == 0) {
    left_in_round_ = flows_.size();
    // A round starts with a new call, but not one whose flow still has queued requests.
    Task begin = pop_call(/*skipped=*/flows_);
    if (begin || flows_.empty()) return begin;
  }
  --left_in_round_;
  Flow& flow = flows_.front();
  Task send = take_first_task(flow.priority.empty() ? flow.others : flow.priority);
  flows_.rotate();
  return send;
}

/// Returns the next call whose flow is not in `skipped`, or an empty Task. Each queue that the search visits is
/// rotated, so the next search begins with the following command, flow and key.
FairQueue::Task FairQueue::pop_call(const RoundRobin<Flow>& skipped) {
  Task begin;
  for (std::size_t commands_left = calls_.size(); commands_left > 0 && !begin; --commands_left) {
    auto& flows = calls_.front();
    for (std::size_t flows_left = flows.size(); flows_left > 0 && !begin; --flows_left) {
      if (!skipped.contains(flows.front_name())) {
        auto& keys = flows.front();
        begin = take_first_task(keys.front());
        keys.rotate();
      }
      flows.rotate();
    }
    calls_.rotate();
  }
  return begin;
}

}  // namespace konductor::kondctl
