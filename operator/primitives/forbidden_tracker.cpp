#include "operator/primitives/forbidden_tracker.hpp"

#include <algorithm>

namespace konductor::engine {

bool ForbiddenTracker::may_send(const std::string& ns, kube::MonoTime now) const {
  const auto found = refused_.find(ns);
  return found == refused_.end() || (!found->second.is_probing && now >= found->second.probe_at);
}

kube::MonoTime ForbiddenTracker::next_probe(const std::string& ns, kube::MonoTime now) const {
  constexpr auto min_probe_interval = std::chrono::seconds{1};
  const auto found = refused_.find(ns);
  return std::max(found == refused_.end() ? now : found->second.probe_at, now + min_probe_interval);
}

std::optional<std::string> ForbiddenTracker::message(const std::string& ns) const {
  const auto found = refused_.find(ns);
  return found == refused_.end() ? std::nullopt : std::optional(found->second.message);
}

void ForbiddenTracker::begin_attempt(const std::string& ns) {
  if (const auto found = refused_.find(ns); found != refused_.end()) found->second.is_probing = true;
}

bool ForbiddenTracker::on_result(const std::string& ns, const Error* error, kube::MonoTime probe_at) {
  if (error == nullptr) return refused_.erase(ns) > 0;
  if (error->code == Errc::forbidden) {
    refused_[ns] = {error->detail, probe_at, /*is_probing=*/false};
  } else if (const auto found = refused_.find(ns); found != refused_.end()) {
    found->second.is_probing = false;  // this error does not show whether the permission exists
  }
  return false;
}

}  // namespace konductor::engine
