#include "operator/policies/batch_limit.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::engine {
namespace {

constexpr int parts_of_lifetime = 5;   // the publication gets one part; the client needs the rest to start its work
constexpr std::size_t max_growth = 4;  // a small batch says little about a large one

/// Returns how many things fit into `time`, if `count` of them take `taken`.
std::size_t fitting(kube::Duration time, std::size_t count, kube::Duration taken) {
  return static_cast<std::size_t>(time * static_cast<std::int64_t>(count) / std::max(taken, kube::Duration{1}));
}

}  // namespace

BatchLimit::BatchLimit(const Settings& settings) : settings_(settings), capacity_(settings.parallel) {}

void BatchLimit::on_decision(const kube::NamespacedName& primitive, const Progress& progress, kube::MonoTime now) {
  capacity_ = capacity(now);
  Backlog& backlog = backlogs_[primitive];
  backlog.unpublished = progress.unpublished;
  std::size_t load = 0;
  for (const auto& [name, other] : backlogs_) load += other.unpublished;
  backlog.batches.push_back({progress.last_token, load, now});
}

void BatchLimit::on_progress(const kube::NamespacedName& primitive, const Progress& progress, kube::MonoTime now) {
  const auto found = backlogs_.find(primitive);
  if (found == backlogs_.end()) return;
  auto& [batches, unpublished] = found->second;
  const auto is_stored = [&](const Batch& batch) { return batch.last_token <= progress.last_token; };
  if (!progress.is_recording) {
    unpublished = progress.unpublished;
    while (!batches.empty() && !is_stored(batches.back())) batches.pop_back();  // the write has failed
  }
  while (!batches.empty() && is_stored(batches.front())) {
    if (progress.oldest_unpublished && *progress.oldest_unpublished <= batches.front().last_token) break;
    measure(batches.front(), now);
    batches.pop_front();
  }
  if (batches.empty()) backlogs_.erase(found);
}

void BatchLimit::measure(const Batch& batch, kube::MonoTime now) {
  const kube::Duration target = settings_.use_within / parts_of_lifetime;
  const kube::Duration taken = now - batch.decided;
  const std::size_t in_time = fitting(target, batch.load, taken);
  measured_ = now;
  if (taken <= target) {
    capacity_ = std::max(capacity_, std::min(in_time, max_growth * batch.load));
    return;
  }
  // On a distant server, one round of parallel requests takes as long as a single request, so a smaller batch would
  // only cost throughput. Such a round may take half of the grant's lifetime.
  const std::size_t one_round = std::min(settings_.parallel, fitting(settings_.use_within / 2, batch.load, taken));
  capacity_ = std::max(in_time, one_round);
}

std::size_t BatchLimit::capacity(kube::MonoTime now) const {
  std::size_t capacity = capacity_;
  // The server may have become slower since the last batch.
  if (backlogs_.empty() && now > measured_ + settings_.use_within) capacity = std::min(capacity, settings_.parallel);
  if (settings_.requests_per_second == 0) return capacity;
  const kube::Duration target = settings_.use_within / parts_of_lifetime;
  return std::min(capacity, fitting(target, settings_.requests_per_second, std::chrono::seconds{1}));
}

std::size_t BatchLimit::of(const kube::NamespacedName& primitive, kube::MonoTime now) const {
  const std::size_t busy = backlogs_.size() + (backlogs_.contains(primitive) ? 0 : 1);
  return std::max<std::size_t>(std::min(capacity(now) / busy, settings_.max_batch), 1);
}

}  // namespace konductor::engine
