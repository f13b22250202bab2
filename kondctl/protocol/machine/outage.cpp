#include "kondctl/protocol/machine/outage.hpp"

#include <utility>

namespace konductor::kondctl {

void OutageTracker::begin(MonoTime now, std::string why) {
  if (!since_) since_ = now;
  why_ = std::move(why);
}

void OutageTracker::end() {
  since_.reset();
  why_.clear();
}

std::optional<std::string> OutageTracker::take_due(MonoTime now) {
  const auto at = next();
  if (!at || now < *at) return std::nullopt;
  is_reported_ = true;
  return why_ + "; trying again";
}

std::optional<MonoTime> OutageTracker::next() const {
  if (is_reported_ || !since_) return std::nullopt;
  return *since_ + report_after;
}

bool is_permanent_failure(Errc code, bool was_read) {
  return !was_read && !is_retryable(code) && code != Errc::expired;  // expired: 410 Gone, a new list helps
}

}  // namespace konductor::kondctl
