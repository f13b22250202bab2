#include "kondctl/protocol/acquire/claim_context.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace konductor::kondctl {
namespace {

// A waiting claim must be renewed within the TTL of its primitive. For a primitive in another namespace, the claim
// shows the TTL only once it is granted. Until then kondctl assumes this TTL.
constexpr Duration assumed_ttl = std::chrono::seconds{30};
constexpr Duration shortest_ttl = std::chrono::seconds{1};  // the minimum in the CRDs

}  // namespace

void ClaimContext::assume_primitive() {
  primitive.emplace();
  primitive->name = request.primitive;
  primitive->ttl = assumed_ttl.count();  // in microseconds
}

void ClaimContext::assume_shorter_ttl() {
  if (request.crosses_namespaces()) primitive->ttl = std::max<std::int64_t>(primitive->ttl / 4, shortest_ttl.count());
}

Result<nlohmann::json> ClaimContext::read(const ResponseReceived& event, Operation op) {
  Result<nlohmann::json> response = kube::parse_response(event.response, describe_operation(op, request));
  if (response) {
    delay.reset();
    last_error.reset();
  } else {
    last_error = response.error();
  }
  return response;
}

void ClaimContext::retry(RequestSlot& slot, Operation op, const Error& error) {
  plan(slot, {op, error});
  if (noted_retry) return;
  noted_retry = true;
  note_waiting(error.detail + "; trying again", Topic::retry);
}

void ClaimContext::on_recheck(const Result<nlohmann::json>& response) {
  if (response) {
    not_ready = find_readiness_problem(*response).value_or("");
  } else if (response.error().code == Errc::not_found) {
    not_ready = "it was deleted";
    last_error.reset();  // read() has stored the 404, but that is an answer, and no failure of the request
  }
}

}  // namespace konductor::kondctl
