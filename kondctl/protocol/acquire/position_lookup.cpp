#include "kondctl/protocol/acquire/position_lookup.hpp"

#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstddef>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr Duration list_pause = std::chrono::seconds{5};
// A list with more claims is costly for the API server, so it is requested less often.
constexpr std::size_t long_queue = 500;
constexpr Duration long_queue_pause = std::chrono::minutes{1};

/// Returns what the status says of a closed primitive, such as when it opens. Empty if the status may be out of date.
std::string describe_closed_primitive(const json& primitive, const core::WaitDeclaration& wait) {
  const json* ready = kube::condition_of(primitive, "Ready");
  const bool is_not_ready = ready != nullptr && kube::text_at(*ready, "status") == "False";
  if (core::has_stale_phase(primitive, wait) || is_not_ready) return {};
  const auto verdict = core::wait_verdict(primitive, wait, /*round=*/{});
  constexpr std::size_t max_bytes = 200;
  return verdict.kind == core::WaitVerdict::Kind::waiting ? kube::one_line(verdict.message, max_bytes) : std::string{};
}

}  // namespace

void PositionLookup::start(MonoTime now) {
  if (slot_.is_idle()) slot_.plan(Operation::list, now);
}

void PositionLookup::clear() {
  slot_.clear();
  message_.clear();
  has_response_ = false;
}

bool PositionLookup::on_response(const ResponseReceived& event, ClaimContext& context, const std::string& uid) {
  if (!slot_.take(event.id)) return false;
  has_response_ = true;
  const Result<json> response =
      kube::parse_response(event.response, describe_operation(Operation::list, context.request));
  // After a permanent error, such as a missing permission to list claims, no further request is planned.
  if (!response && !is_retryable(response.error().code)) return true;
  const json* items = response ? kube::find_path(*response, "items") : nullptr;
  // A closed primitive is read as rarely as a long queue. It can stay closed for days, and its opening time rarely
  // changes.
  const bool is_long = context.request.kind->closes || (items != nullptr && items->size() > long_queue);
  slot_.plan(Operation::list, context.now.mono + (is_long ? long_queue_pause : list_pause));
  if (!response) return true;
  const core::KindDeclaration& kind = *context.request.kind;
  if (kind.closes) {
    message_ = describe_closed_primitive(*response, kind.wait);
  } else {
    message_ = context.settings.describe_position(*context.primitive->object, *response, uid);
  }
  return true;
}

void PositionLookup::send_due(ClaimContext& context) {
  context.send_due(slot_, context.settings.request_timeout, [&context](Operation) {
    const ClaimRequest& request = context.request;
    // The claims of a closed primitive wait for its opening, and not for each other.
    if (request.kind->closes) return kube::get(request.kind->primitive_resource(), request.primitive);
    kube::ListOptions all;
    all.field_selector = "spec." + request.kind->primitive_field + "=" + request.primitive.name;
    all.limit = 0;  // no paging
    return kube::list(request.kind->claim_resource(), request.claim.ns, all);
  });
}

}  // namespace konductor::kondctl
