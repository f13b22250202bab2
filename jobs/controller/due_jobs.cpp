#include "jobs/controller/due_jobs.hpp"

namespace konductor::jobs {

void DueJobs::add(const std::string& key, kube::MonoTime at) {
  if (const auto former = by_key_.find(key); former != by_key_.end()) {
    if (std::get<kube::MonoTime>(*former->second) <= at) return;
    ordered_.erase(former->second);
  }
  const auto* known = view_.find(key);
  const bool exists = known != nullptr && known->job;
  by_key_[key] =
      ordered_.insert(exists ? Entry{at, known->job->created, known->first_rv, key} : Entry{at, 0, 0, key}).first;
}

std::optional<kube::MonoTime> DueJobs::next_time() const {
  if (ordered_.empty()) return std::nullopt;
  return std::get<kube::MonoTime>(*ordered_.begin());
}

std::string DueJobs::take() {
  std::string key = std::get<std::string>(*ordered_.begin());
  ordered_.erase(ordered_.begin());
  by_key_.erase(key);
  return key;
}

}  // namespace konductor::jobs
