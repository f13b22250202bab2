#include "core/observe/watch_pool.hpp"

namespace konductor::core {
namespace {

template <class Next>
void pass_on(const WatchMerger::Changes& changes, Next& next) {
  for (const auto& target : changes.stop) next.remove(target);
  for (const auto& target : changes.start) next.add(target);
}

}  // namespace

void WatchPool::add(const WatchTarget& needed) {
  if (may_merge(needed)) {
    in_namespace_.add(needed);
  } else {
    quota_.add(needed);
  }
}

void WatchPool::remove(const WatchTarget& needed) {
  if (may_merge(needed)) {
    in_namespace_.remove(needed);
  } else {
    quota_.remove(needed);
  }
}

std::vector<WatchTarget> WatchPool::route(const WatchTarget& source, const kube::ViewEvent& event) {
  if (event.kind == kube::ViewEvent::Kind::synced || event.kind == kube::ViewEvent::Kind::failed)
    quota_.on_listed(source);
  if (!may_merge(source)) return {source};
  // An event passes the stages in the reverse order. Each watch that `in_namespace_` starts is a member of
  // `in_cluster_`.
  std::vector<WatchTarget> receivers;
  for (const auto& member : in_cluster_.route(source, event))
    for (auto& needed : in_namespace_.route(member, event)) receivers.push_back(std::move(needed));
  return receivers;
}

std::vector<std::string> WatchPool::reconcile() {
  pass_on(in_namespace_.reconcile(serial_), in_cluster_);
  pass_on(in_cluster_.reconcile(serial_), quota_);
  return quota_.admit();
}

}  // namespace konductor::core
