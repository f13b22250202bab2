#include "kondctl/protocol/machine/response_cache.hpp"

namespace konductor::kondctl {

void ResponseCache::store(const kube::Request& request, const kube::Response& response, kube::MonoTime until) {
  if (response.status >= 300) return;
  if (entries_.size() == max_size) entries_.clear();
  entries_[request] = {response, until};
}

const kube::Response* ResponseCache::find(const kube::Request& request, kube::MonoTime now) const {
  const auto found = entries_.find(request);
  return found != entries_.end() && now < found->second.until ? &found->second.response : nullptr;
}

}  // namespace konductor::kondctl
