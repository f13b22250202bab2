#include "kondctl/protocol/machine/request_slot.hpp"

#include <cassert>

namespace konductor::kondctl {

std::optional<kube::MonoTime> RequestSlot::due() const {
  if (!next_ || in_flight()) return std::nullopt;
  return next_->at;
}

Operation RequestSlot::send(std::uint64_t id, kube::MonoTime now) {
  assert(due() && id != 0);
  id_ = id;
  sent_ = {next_->op, now};
  next_.reset();
  return sent_.op;
}

std::optional<RequestSlot::Sent> RequestSlot::take(std::uint64_t id) {
  if (!in_flight() || id != id_) return std::nullopt;
  id_ = 0;
  return sent_;
}

}  // namespace konductor::kondctl
