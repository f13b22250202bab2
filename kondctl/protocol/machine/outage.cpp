#include "kondctl/protocol/machine/outage.hpp"

#include <utility>

namespace konductor::kondctl {

void Outage::begin(MonoTime now, std::string why) {
  if (!since_) since_ = now;
  why_ = std::move(why);
}

void Outage::end() {
  since_.reset();
  why_.clear();
}

std::optional<std::string> Outage::take_due(MonoTime now) {
  const auto at = next();
  if (!at || now < *at) return std::nullopt;
  said_ = true;
  return why_ + "; trying again";
}

std::optional<MonoTime> Outage::next() const {
  if (said_ || !since_) return std::nullopt;
  return *since_ + worth_a_word;
}

bool is_permanent_failure(Errc code, bool was_read) {
  return !was_read && !is_retryable(code) && code != Errc::expired;
}

}  // namespace konductor::kondctl
