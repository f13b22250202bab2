#include "kube/http/server_clock.hpp"

#include "kube/values/time.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::kube {

void ServerClock::learn(std::string_view date, MonoTime sent, MonoTime now) {
  const auto seconds = parse_http_date(date);
  if (!seconds) return;
  // The header leaves out the fraction, which is half a second on average.
  const auto middle = seconds->time_since_epoch() + std::chrono::milliseconds{500};
  const Duration offset = middle - now.time_since_epoch();
  // The server wrote the header at some time between `sent` and `now`. So a late answer is no sign that its clock was
  // set back. The header has whole seconds, so neither is a difference of up to a second.
  constexpr auto coarseness = std::chrono::seconds{1};
  if (!offset_ || *offset_ < offset - coarseness || *offset_ > offset + (now - sent) + coarseness) {
    offset_ = offset;
    learned_ = now;
    return;
  }
  // After a large correction our time would stand still for as long, and with it all rates and timeouts. One of several
  // API servers can have a wrong clock, so a later answer must confirm the correction.
  const bool is_confirmed = now - learned_ >= std::chrono::seconds{2};
  if (is_confirmed && last_ > WallTime{now.time_since_epoch() + *offset_ + std::chrono::seconds{10}})
    last_ = WallTime::min();
}

WallTime ServerClock::now(MonoTime now, WallTime own) {
  if (!offset_) return own;
  // Each call returns a later time. Two renewals with the same time would be one for the operator, because the second
  // changes nothing. But its answer would tell the holder that it still holds.
  last_ = std::max(last_ + std::chrono::microseconds{1}, WallTime{now.time_since_epoch() + *offset_});
  return last_;
}

}  // namespace konductor::kube
