#include "kondctl/protocol/acquire/closing_lookup.hpp"

#include "core/model/reasons.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

namespace konductor::kondctl {
namespace {

constexpr Duration max_age = std::chrono::seconds{1};  // of a GET before the grant
constexpr int max_changes = 3;                         // a faulty plugin may grant while its phase is not open

}  // namespace

void ClosingLookup::begin(const ClaimContext& context) {
  if (context.settings.closing_use == ClosingUse::none) return;
  is_after_grant_ = false;
  error_.reset();
  if (!read_at_ && !context.request.crosses_namespaces()) {
    read(*context.primitive->object, *context.request.kind, context.primitive_read_at);
  } else {
    prepare(context);
  }
}

void ClosingLookup::prepare(const ClaimContext& context) {
  if (context.settings.closing_use == ClosingUse::none || error_) return;
  if (slot_.is_idle() && !is_still_good(context.now)) slot_.plan(Operation::read_closing, context.now.mono);
}

ClosingLookup::State ClosingLookup::on_grant(const ClaimContext& context) {
  if (context.settings.closing_use == ClosingUse::none) return State::known;
  if (error_) return State::unknown;
  if (!slot_.is_idle()) return State::pending;
  if (!is_after_grant_) {
    if (is_still_good(context.now)) return State::known;
    is_after_grant_ = true;
    slot_.plan(Operation::read_closing, context.now.mono);
    return State::pending;
  }
  if (open_) return State::known;
  if (++changes_ <= max_changes) return State::changed;
  error_ = Error{Errc::protocol_violation, "it grants claims, but its status does not show that it is open"};
  return State::unknown;
}

bool ClosingLookup::on_response(const ResponseReceived& event, ClaimContext& context) {
  if (!slot_.take(event.id)) return false;
  const auto response =
      kube::parse_response(event.response, describe_operation(Operation::read_closing, context.request));
  if (response) {
    read(*response, *context.request.kind, context.now.mono);
  } else if (response.error().code == Errc::not_found) {
    open_.reset();
  } else if (is_retryable(response.error().code)) {
    Error error = response.error();
    error.retry_after_s = std::min(error.retry_after_s, 1);  // the operator soon deletes the granted claim
    context.retry(slot_, Operation::read_closing, error);
  } else {
    error_ = response.error();
  }
  return true;
}

void ClosingLookup::send_due(ClaimContext& context) {
  const ClaimRequest& request = context.request;
  // The timeout leaves time for a second attempt before the grant expires.
  const Duration timeout = std::min(context.settings.request_timeout, Duration{request.kind->use_within} / 2);
  context.send_due(slot_, timeout,
                   [&request](Operation) { return kube::get(request.kind->primitive_resource(), request.primitive); });
}

void ClosingLookup::read(const nlohmann::json& primitive, const core::KindDeclaration& kind, MonoTime at) {
  read_at_ = at;
  open_.reset();
  const nlohmann::json* stored = kube::condition_of(primitive, core::status_stored);
  if (stored != nullptr && kube::text_at(*stored, "status") == "False") {
    error_ = Error{Errc::invalid, kube::text_at(*stored, "message")};
    return;
  }
  const bool is_open = core::wait_verdict(primitive, kind.wait, /*round=*/{}).kind == core::WaitVerdict::Kind::served;
  const bool is_deleted = !kube::text_at(primitive, "metadata.deletionTimestamp").empty();
  if (is_open && !is_deleted && !core::is_undecidable(primitive)) open_ = core::closing_of(primitive, kind);
}

bool ClosingLookup::is_still_good(Now now) const {
  return open_ && read_at_ && now.mono - *read_at_ <= max_age && !open_->stops_work_at(now.server);
}

}  // namespace konductor::kondctl
