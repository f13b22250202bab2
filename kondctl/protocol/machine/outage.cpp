#include "kondctl/protocol/machine/outage.hpp"

#include <utility>

namespace konductor::kondctl {

void OutageTracker::begin(MonoTime now, Error error) {
  if (!error_) since_ = now;
  error_ = std::move(error);
}

// `is_reported_` stays set, so a tracker reports at most one outage in its lifetime.
void OutageTracker::end() {
  error_.reset();
}

std::optional<std::string> OutageTracker::take_due(MonoTime now) {
  const auto at = next();
  if (!at || now < *at) return std::nullopt;
  is_reported_ = true;
  return error_->detail + "; trying again";
}

std::optional<MonoTime> OutageTracker::next() const {
  if (is_reported_ || !error_) return std::nullopt;
  return since_ + report_after;
}

bool is_permanent_failure(Errc code, bool was_read) {
  // Errc::expired is 410 Gone: the resourceVersion is too old, and a new list fixes that.
  return !was_read && !is_retryable(code) && code != Errc::expired;
}

}  // namespace konductor::kondctl
