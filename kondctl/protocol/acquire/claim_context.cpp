#include "kondctl/protocol/acquire/claim_context.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace konductor::kondctl {

namespace {

// A waiting claim must be renewed within the TTL of its primitive. For a primitive in another namespace, the claim
// shows the TTL only once it is granted. Until then kondctl renews often enough for this one.
constexpr Duration assumed_ttl = std::chrono::seconds{30};
constexpr Duration shortest_ttl = std::chrono::seconds{1};  // that the CRDs allow

}  // namespace

void ClaimContext::assume_primitive() {
  primitive.emplace();
  primitive->name = request.primitive;
  primitive->ttl = assumed_ttl.count();
}

void ClaimContext::assume_shorter_ttl() {
  if (request.crosses_namespaces()) primitive->ttl = std::max<std::int64_t>(primitive->ttl / 4, shortest_ttl.count());
}

Result<nlohmann::json> ClaimContext::read(const ResponseReceived& event, Operation asked) {
  Result<nlohmann::json> answer = kube::parse_response(event.answer, describe_operation(asked, request));
  if (answer) {
    delay.reset();
    last_error.reset();
  } else {
    last_error = answer.error();
  }
  return answer;
}

void ClaimContext::retry(RequestSlot& slot, Operation op, const Error& error) {
  plan(slot, {op, error});
  if (!std::exchange(said_unreachable, true)) note_waiting(error.detail + "; trying again", Topic::retry);
}

void ClaimContext::on_second_look(const Result<nlohmann::json>& answer) {
  if (answer) {
    not_ready = why_not_ready(*answer);
  } else if (answer.error().code == Errc::not_found) {
    not_ready = "it was deleted";
    last_error.reset();
  }
}

}  // namespace konductor::kondctl
