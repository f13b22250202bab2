#include "core/drivers/watch_health.hpp"

#include <spdlog/spdlog.h>

namespace konductor::core {

void WatchHealth::see(const kube::ViewEvent& event) {
  using Kind = kube::ViewEvent::Kind;
  // The first pages of a list do not count as a recovery, because the request for a later page may fail again.
  const bool is_current = event.kind == Kind::synced || event.kind == Kind::progress;
  if (event.kind == Kind::failed) {
    if (why_ != event.message) spdlog::warn("{}", event.message);
    why_ = event.message;
  } else if (is_current && why_) {
    spdlog::info("recovered: {}", *why_);
    why_.reset();
  }
}

}  // namespace konductor::core
