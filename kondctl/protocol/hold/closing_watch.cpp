#include "kondctl/protocol/hold/closing_watch.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

kube::Request compose_read(Operation op, const ClaimRequest& request) {
  const kube::Resource primitives = request.kind->primitive_resource();
  if (op == Operation::read_closing) return kube::get(primitives, request.primitive);
  kube::ListOptions by_name;
  by_name.field_selector = "metadata.name=" + request.primitive.name;
  return kube::list(primitives, request.primitive.ns, by_name);
}

/// `primitive` is null if it does not exist.
core::Closing closing_in(const json* primitive, const ClaimRequest& request) {
  return primitive == nullptr ? core::Closing{} : core::closing_of(*primitive, *request.kind);
}

}  // namespace

ClosingWatch::ClosingWatch(std::span<const GrantedClaim> claims, const MachineSettings& settings, MonoTime now)
    : state_(settings, now) {
  for (const auto& [request, grant] : claims) {
    if (!request.kind->closes) continue;
    followed_.push_back({.request = request,
                         .lane = claims.size() + followed_.size(),
                         .closing = {.is_closed = false, .until = grant.closes_at},
                         .watch = WatchTracker(settings, now)});
  }
}

ClosingStep ClosingWatch::resume(const MachineEvent& event, Now now, bool may_watch) {
  state_.begin(now);
  for (Followed& one : followed_) {
    on_event(one, event);
    if (one.closing.stops_work_at(now.server)) {
      ClosingStep last;
      last.closed = fmt::format("{} has closed, and the command has --on-close stop", subject_of(one.request));
      followed_.clear();
      return last;
    }
    send_due(one, may_watch && !state_.step.watch);
    auto& wake_at = state_.step.wake_at;
    wake_at = earlier(wake_at, one.version.empty() ? one.slot.due() : now.mono);
    if (const auto at = one.closing.closes_at()) wake_at = earlier(wake_at, now.mono + (*at - now.server));
  }
  return std::exchange(state_.step, {});
}

void ClosingWatch::on_event(Followed& one, const MachineEvent& event) {
  const bool could_watch = one.watch.is_allowed();
  if (const auto* received = std::get_if<ResponseReceived>(&event)) {
    if (const auto sent = one.slot.take(received->id)) on_response(one, sent->op, *received);
  } else if (const auto update = state_.on_watch_event(one.watch, event)) {
    one.closing = closing_in(update->object.get(), one.request);
  }
  if (!could_watch || one.watch.is_allowed()) return;
  state_.note(fmt::format("you may not list and watch {}, so kondctl reads it every {}, and notices a change up to "
                          "that much later",
                          subject_of(one.request), kube::to_string(state_.settings.retry_max)),
              Topic::setup);
}

void ClosingWatch::on_response(Followed& one, Operation op, const ResponseReceived& event) {
  const auto response = kube::parse_response(event.response, describe_operation(op, one.request));
  const bool is_list = op == Operation::list_closing;
  if (response && is_list) {
    const json* items = kube::find_path(*response, "items");
    const bool exists = items != nullptr && items->is_array() && !items->empty();
    one.closing = closing_in(exists ? &items->front() : nullptr, one.request);
    one.version = kube::text_at(*response, "metadata.resourceVersion");
  } else if (response || response.error().code == Errc::not_found) {
    one.closing = closing_in(response ? &*response : nullptr, one.request);
  } else if (is_list && response.error().code == Errc::forbidden) {
    one.watch.forbid();
  } else if (!has_noted_error_) {
    has_noted_error_ = true;
    state_.note(fmt::format("{}; kondctl tries again, and relies on the last known closing time until then",
                            response.error().detail),
                Topic::retry);
  }
  one.watch.plan_poll(state_.now.mono);
}

void ClosingWatch::send_due(Followed& one, bool may_watch) {
  if (!one.version.empty()) {
    if (!may_watch) return;
    state_.watch(one.watch, one.request.kind->primitive_resource(), one.request.primitive,
                 std::exchange(one.version, {}));
    if (state_.step.watch) state_.step.watch->lane = one.lane;
  }
  if (!one.watch.is_running() && one.slot.is_idle())
    one.slot.plan(one.watch.is_allowed() ? Operation::list_closing : Operation::read_closing, one.watch.poll_at());
  state_.send_due(one.slot, state_.settings.request_timeout,
                  [&one](Operation op) { return compose_read(op, one.request); });
}

}  // namespace konductor::kondctl
