#include "kondctl/protocol/wait/awaited_primitive.hpp"

#include <utility>

namespace konductor::kondctl {

Result<void> AwaitedPrimitive::update(std::shared_ptr<const nlohmann::json> object, const WaitRequest& request) {
  auto meta = kube::parse_meta(*object);
  if (!meta) return std::unexpected(meta.error());
  object_ = std::move(object);
  meta_ = std::move(*meta);
  verdict_ = wait_verdict(*object_, request.kind->wait, request.round);
  // An object that was already being deleted when the wait began cannot fail the wait: kondctl awaits a new one.
  const bool is_skipped = meta_.deleting && !is_bound();
  if (is_skipped && has_failed()) verdict_.kind = core::WaitVerdict::Kind::waiting;
  return {};
}

}  // namespace konductor::kondctl
