#include "kondctl/serve/request_queue.hpp"

#include "kube/os/background.hpp"

#include <boost/asio/post.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

// send() has three paths for a request:
// - The renewal of a granted claim (`keeps_grant`) is sent at once, on the connections of `renewals_`.
// - A request whose response is cached gets that response.
// - Any other request waits in `queue_`, until advance() finds fewer than max_in_flight requests in flight.
//
// New calls wait in the same `queue_`, which chooses between them and the requests. Nothing leaves `queue_` before the
// login has finished.

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_in_flight = 16;
constexpr std::size_t connections_for_renewals = 8;
constexpr std::size_t max_cached_responses = 256;
constexpr Duration deletion_retry_delay = std::chrono::seconds{2};
// After this time without a response, all queued calls begin. Each then fails with its own timeout and message.
constexpr Duration stall_timeout = std::chrono::seconds{5};

}  // namespace

bool is_transient_failure(const Result<kube::Response>& response) {
  const auto parsed = kube::parse_response(response, "");
  return !parsed && is_retryable(parsed.error().code);
}

FlowKey flow_key_of(const ActionOptions& options, const std::string& ns) {
  FlowKey flow;
  if (options.command != nullptr) flow.command = options.command->verb;
  if (options.claim.wait && !options.claim.tries_once) flow.command += " --wait";
  const auto add_claim = [&flow, &ns](const ActionOptions& part) {
    const std::string primitive_ns = part.name_ns.value_or(ns);
    flow.object += fmt::format("{}/{}/{} ", part.kind->display_name(), primitive_ns, part.name);
    flow.key += part.claim.identity + '\n';
  };
  add_claim(options);
  for (const ActionOptions& other : options.with) add_claim(other);
  return flow;
}

RequestQueue::RequestQueue(Session& session, std::function<void()> drained)
    : session_(session),
      drained_(std::move(drained)),
      renewals_(session.client->sibling(session.io.get_executor(), connections_for_renewals)),
      retry_timer_(session.io.get_executor()),
      stall_timer_(session.io.get_executor()) {
  renewals_->retry_transient_refusals();
  // A 429 on either client slows down only session.client, so that renewals never wait.
  session.client->adapt_to_overload();
  renewals_->take_precedence_over(*session.client);
  // The queue also starts after a failed login, because the first request then reports the error.
  boost::asio::co_spawn(session.io, session.client->log_in(MonoTime::max()), [this](const std::exception_ptr&) {
    is_logged_in_ = true;
    advance();
  });
}

void RequestQueue::send(const FlowKey& flow, Entry entry) {
  if (entry.sending.keeps_grant)
    return kube::run_in_background(session_.io.get_executor(), send_renewal(std::move(entry)));
  if (reply_from_cache(entry)) return;
  // Renewals of waiting claims and deletions go first. Otherwise a slow API server would get more and more new claims.
  const bool has_priority = entry.sending.op == Operation::renew || entry.sending.op == Operation::withdraw;
  queue_.push_request(flow, has_priority, [this, queued = std::move(entry)] mutable {
    if (queued.sender.expired()) return;  // the call has ended while its request was queued
    ++in_flight_;
    kube::run_in_background(session_.io.get_executor(), send_queued(std::move(queued)));
  });
  advance();
}

void RequestQueue::delete_until_done(kube::Request deletion) {
  const auto reply = [this, deletion](const Result<kube::Response>& response) {
    if (is_transient_failure(response)) retry_later(deletion);
  };
  MachineStep::SendRequest sending{.id = 0, .request = std::move(deletion), .time = MachineSettings{}.request_timeout};
  send(FlowKey{}, Entry{std::move(sending), permanent_sender_, reply});
}

void RequestQueue::retry_later(kube::Request deletion) {
  deletions_to_retry_.push_back(std::move(deletion));
  if (deletions_to_retry_.size() > 1) return;  // the timer already runs
  retry_timer_.expires_after(deletion_retry_delay);
  retry_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    for (kube::Request& retry : std::exchange(deletions_to_retry_, {})) delete_until_done(std::move(retry));
  });
}

void RequestQueue::admit(const FlowKey& flow, std::function<void()> begin) {
  queue_.push_call(flow, std::move(begin));
  advance();
}

void RequestQueue::advance() {
  if (!is_logged_in_ || is_advancing_) return;
  is_advancing_ = true;
  if (in_flight_ == 0) last_response_at_ = kube::mono_now();
  const bool has_stalled = kube::mono_now() >= last_response_at_ + stall_timeout;
  while (in_flight_ < max_in_flight || has_stalled) {
    // After a stall the limit still applies to requests, but no longer to the start of queued calls.
    const FairQueue::Task next = in_flight_ < max_in_flight ? queue_.pop() : queue_.pop_any_call();
    if (!next) break;
    next();
  }
  is_advancing_ = false;
  watch_for_stall();
  if (is_empty()) drained_();
}

void RequestQueue::watch_for_stall() {
  if (!queue_.has_calls()) return;
  stall_timer_.expires_at(last_response_at_ + stall_timeout);
  stall_timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) advance();
  });
}

bool RequestQueue::reply_from_cache(const Entry& entry) {
  if (entry.reuse_for <= Duration{0}) return false;
  const auto found = cache_.find(entry.sending.request);
  if (found == cache_.end() || kube::mono_now() >= found->second.until) return false;
  // A cached reply counts as in flight. Otherwise all new calls would begin before the first of them has sent its next
  // request.
  ++in_flight_;
  deliver(entry, found->second.response);
  return true;
}

void RequestQueue::cache_response(const Entry& entry, const kube::Response& response) {
  if (entry.reuse_for == Duration{0} || response.status >= 300) return;
  if (cache_.size() == max_cached_responses) cache_.clear();
  cache_[entry.sending.request] = {response, kube::mono_now() + entry.reuse_for};
}

boost::asio::awaitable<void> RequestQueue::send_renewal(Entry entry) {
  const auto response = co_await renewals_->send(entry.sending.request, entry.sending.time);
  boost::asio::post(session_.io, std::bind_front(std::move(entry.reply), response));
}

boost::asio::awaitable<void> RequestQueue::send_queued(Entry entry) {
  auto response = co_await session_.client->send(entry.sending.request, entry.sending.time);
  if (response) {
    last_response_at_ = kube::mono_now();
    cache_response(entry, *response);
  }
  deliver(entry, std::move(response));
}

/// The call handles the response before the queue advances, so that its next request precedes any new call.
void RequestQueue::deliver(const Entry& entry, Result<kube::Response> response) {
  boost::asio::post(session_.io, [this, reply = entry.reply, response = std::move(response)] {
    reply(response);
    --in_flight_;
    advance();
  });
}

}  // namespace konductor::kondctl
