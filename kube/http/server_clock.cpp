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
  // Replace the offset only if this header contradicts it. The server wrote the header at some time between `sent` and
  // `now`, and in whole seconds, so smaller differences mean nothing.
  constexpr auto resolution = std::chrono::seconds{1};
  if (!offset_ || *offset_ < offset - resolution || *offset_ > offset + (now - sent) + resolution) {
    offset_ = offset;
    learned_ = now;
    return;
  }
  // If the server's clock was set back by over 10 s, let now() go back too. Otherwise it would stand still for that
  // long, and so would all rates and timeouts. A later response must confirm it, because only one of several API
  // servers may have a wrong clock.
  const bool is_confirmed = now - learned_ >= std::chrono::seconds{2};
  if (is_confirmed && last_ > WallTime{now.time_since_epoch() + *offset_ + std::chrono::seconds{10}})
    last_ = WallTime::min();
}

WallTime ServerClock::now(MonoTime now, WallTime own) {
  if (!offset_) return own;
  // Each call returns a later time. A renewal with the same time as the previous one would change nothing, so the
  // operator would not see it. But the holder would take its success as proof that the claim was extended.
  last_ = std::max(last_ + std::chrono::microseconds{1}, WallTime{now.time_since_epoch() + *offset_});
  return last_;
}

}  // namespace konductor::kube
