#include "core/drivers/watch_health.hpp"

#include <spdlog/spdlog.h>

namespace konductor::core {

void WatchHealth::see(const kube::ViewEvent& event) {
  using Kind = kube::ViewEvent::Kind;
  // The first pages of a list are no recovery yet, because a later one may fail again.
  const bool is_current = event.kind == Kind::synced || event.kind == Kind::progress;
  if (event.kind == Kind::failed) {
    if (why_ != event.message) spdlog::warn("{}", event.message);
    why_ = event.message;
  } else if (is_current && !why_.empty()) {
    spdlog::info("recovered: {}", why_);
    why_.clear();
  }
}

}  // namespace konductor::core
