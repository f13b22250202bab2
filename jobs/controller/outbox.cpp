#include "jobs/controller/outbox.hpp"

#include "jobs/workloads/workload.hpp"

namespace konductor::jobs {

void Outbox::send(Call call, kube::Request request) {
  if (call.lane != Call::Lane::event) workloads_[call.workload].is_busy = true;
  ++in_flight_[namespace_in(call.workload)];
  calls_.emplace(next_id_, std::move(call));
  unsent_.push_back({next_id_, std::move(request)});
  ++next_id_;
}

std::optional<Call> Outbox::finish(std::uint64_t id) {
  auto found = calls_.extract(id);
  if (!found) return std::nullopt;
  Call& call = found.mapped();
  if (call.lane != Call::Lane::event) workloads_[call.workload].is_busy = false;
  const auto count = in_flight_.find(namespace_in(call.workload));
  --count->second;
  if (count->second == 0) in_flight_.erase(count);
  return std::move(call);
}

std::size_t Outbox::in_flight(const std::string& ns) const {
  const auto found = in_flight_.find(ns);
  return found == in_flight_.end() ? 0 : found->second;
}

bool Outbox::is_busy(const std::string& workload) const {
  const auto found = workloads_.find(workload);
  return found != workloads_.end() && found->second.is_busy;
}

kube::Retry& Outbox::retry(const std::string& workload, Call::Lane lane) {
  auto& state = workloads_[workload];
  return lane == Call::Lane::annotation ? state.of_annotation : state.of_step;
}

}  // namespace konductor::jobs
