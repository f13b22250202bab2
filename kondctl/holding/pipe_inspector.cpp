#include "kondctl/holding/pipe_inspector.hpp"

#include "core/drivers/quiet_thread.hpp"

#include <chrono>
#include <memory>
#include <system_error>
#include <utility>

namespace konductor::kondctl {
namespace {

// Ordinary processes are inspected in less than a millisecond, so the first call of add_pipes() normally adds their
// pipes.
constexpr std::chrono::milliseconds inspection_wait{20};

std::future<PipesByPid> start_inspection(const WorkProcesses& processes) {
  std::vector<int> pids;
  pids.reserve(processes.size());
  for (const WorkProcess& process : processes) pids.push_back(process.pid);
  const auto task =
      std::make_shared<std::packaged_task<PipesByPid()>>([pids = std::move(pids)] { return read_pipes(pids); });
  std::future<PipesByPid> result = task->get_future();
  try {
    core::start_quiet_thread([task] { (*task)(); });
  } catch (const std::system_error&) {
    (*task)();  // the limit of threads is reached, but the caller still needs the pipes
  }
  return result;
}

}  // namespace

void PipeInspector::add_pipes(WorkProcesses& processes) {
  if (!running_.valid()) {
    if (processes.empty()) return;
    running_ = start_inspection(processes);
    running_.wait_for(inspection_wait);
  }
  if (running_.wait_for(std::chrono::seconds{0}) != std::future_status::ready) return;
  PipesByPid pipes = running_.get();
  for (WorkProcess& process : processes)
    if (const auto found = pipes.find(process.pid); found != pipes.end()) process.pipes = std::move(found->second);
}

}  // namespace konductor::kondctl
