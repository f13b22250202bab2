#include "jobs/controller/outbox.hpp"

#include "jobs/controller/workload_keys.hpp"

namespace konductor::jobs {

void Outbox::send(Call call, kube::Request request) {
  if (call.lane != Call::Lane::event) jobs_[call.job].is_busy = true;
  ++in_flight_[namespace_in(call.job)];
  calls_.emplace(next_id_, std::move(call));
  unsent_.push_back({next_id_++, std::move(request)});
}

std::optional<Call> Outbox::finish(std::uint64_t id) {
  auto found = calls_.extract(id);
  if (!found) return std::nullopt;
  if (found.mapped().lane != Call::Lane::event) jobs_[found.mapped().job].is_busy = false;
  if (const auto ns = in_flight_.find(namespace_in(found.mapped().job)); --ns->second == 0) in_flight_.erase(ns);
  return std::move(found.mapped());
}

std::size_t Outbox::in_flight(const std::string& ns) const {
  const auto found = in_flight_.find(ns);
  return found == in_flight_.end() ? 0 : found->second;
}

bool Outbox::is_busy(const std::string& job) const {
  const auto found = jobs_.find(job);
  return found != jobs_.end() && found->second.is_busy;
}

kube::Retry& Outbox::retry(const std::string& job, Call::Lane lane) {
  auto& state = jobs_[job];
  return lane == Call::Lane::annotation ? state.of_annotation : state.of_step;
}

}  // namespace konductor::jobs
