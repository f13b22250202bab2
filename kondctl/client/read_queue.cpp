#include "kondctl/client/read_queue.hpp"

#include "kube/client/retry.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::kondctl {

bool is_server_failure(const Result<kube::Response>& response) {
  return !response || response->status == 429 || response->status >= 500;
}

void ReadQueue::add(PlannedRead read) {
  entries_.push_back({next_id_++, std::move(read)});
}

std::optional<ReadQueue::Send> ReadQueue::send_next(kube::MonoTime now) {
  const auto next = std::ranges::find(entries_, false, &Entry::is_sent);
  if (next == entries_.end() || in_flight_ >= max_in_flight_) return std::nullopt;
  next->is_sent = true;
  ++in_flight_;
  const PlannedRead& read = next->read;
  return Send{next->id, read.request, std::clamp(read.until - now, kube::Duration{1}, read.timeout)};
}

void ReadQueue::finish(Id id, Result<kube::Response> response, kube::MonoTime now) {
  --in_flight_;
  if (is_server_failure(response)) std::erase_if(entries_, [](const Entry& entry) { return !entry.is_sent; });
  const auto entry = std::ranges::find(entries_, id, &Entry::id);
  if (entry == entries_.end()) return;
  // If several reads are throttled together, the command waits for their Retry-After only once.
  if (response && is_server_failure(response) && response->retry_after_s > 0)
    entry->read.max_age = std::min(entry->read.max_age, kube::requested_pause(response->retry_after_s));
  entry->response = std::move(response);
  entry->received = now;
}

bool ReadQueue::is_in_flight(const kube::Request& request) const {
  const auto entry = std::ranges::find_if(entries_, [&](const Entry& one) { return one.read.request == request; });
  return entry != entries_.end() && entry->is_sent && !entry->response;
}

std::optional<Result<kube::Response>> ReadQueue::take(const kube::Request& request, kube::MonoTime now) {
  const auto entry = std::ranges::find_if(entries_, [&](const Entry& one) { return one.read.request == request; });
  if (entry == entries_.end()) return std::nullopt;
  auto response = std::move(entry->response);
  if (now - entry->received >= entry->read.max_age) response.reset();
  entries_.erase(entries_.begin(), std::next(entry));
  return response;
}

}  // namespace konductor::kondctl
