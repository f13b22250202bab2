#include "kondctl/protocol/acquire/position_lookup.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstddef>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

constexpr Duration line_pause = std::chrono::seconds{5};
// A list with more claims is costly for the API server, so it is requested less often.
constexpr std::size_t long_line = 500;
constexpr Duration long_line_pause = std::chrono::minutes{1};

}  // namespace

void PlaceInLine::seek(MonoTime now) {
  if (slot_.is_idle()) slot_.plan(Operation::list, now);
}

void PlaceInLine::clear() {
  slot_.clear();
  words_.clear();
}

bool PlaceInLine::take(const ResponseReceived& event, ClaimContext& context, const std::string& uid) {
  if (!slot_.take(event.id)) return false;
  const Result<json> answer = kube::parse_response(event.answer, describe_operation(Operation::list, context.request));
  // The user may not list claims, and so is not told the place in line.
  if (!answer && !is_retryable(answer.error().code)) return true;
  const json* items = answer ? kube::find_path(*answer, "items") : nullptr;
  const bool is_long = items != nullptr && items->size() > long_line;
  slot_.plan(Operation::list, context.now.mono + (is_long ? long_line_pause : line_pause));
  if (answer) words_ = context.settings.describe_position(*context.primitive->object, *answer, uid);
  return true;
}

void PlaceInLine::send_due(ClaimContext& context) {
  context.send_due(slot_, context.settings.request_time, [&context](Operation) {
    const ClaimRequest& request = context.request;
    kube::ListOptions all;
    all.field_selector = "spec." + request.kind->primitive_field + "=" + request.primitive.name;
    all.limit = 0;
    return kube::list(request.kind->claim_resource(), request.claim.ns, all);
  });
}

}  // namespace konductor::kondctl
