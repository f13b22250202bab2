#include "kondctl/serve/request_queue.hpp"

#include "kube/os/background.hpp"

#include <boost/asio/post.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_in_flight = 16;
constexpr std::size_t connections_for_renewals = 8;
constexpr std::size_t most_kept = 256;
constexpr Duration between_deletions = std::chrono::seconds{2};
// If the API server is silent for so long, all calls begin. Each can then fail in its usual time, with its own words.
constexpr Duration longest_stall = std::chrono::seconds{5};

}  // namespace

bool is_undecided(const Result<kube::Response>& answer) {
  const auto read = kube::parse_response(answer, "");
  return !read && is_retryable(read.error().code);
}

FlowKey turn_of(const ActionOptions& options, const std::string& ns) {
  FlowKey turn;
  if (options.command != nullptr) turn.command = options.command->verb;
  if (options.claim.wait) turn.command += " --wait";
  for (std::size_t i = 0; i <= options.with.size(); ++i) {
    const ActionOptions& one = i == 0 ? options : options.with[i - 1];
    turn.object += fmt::format("{}/{}/{} ", one.kind->display_name(), one.name_ns.empty() ? ns : one.name_ns, one.name);
    turn.key += one.claim.identity + '\n';
  }
  return turn;
}

RequestQueue::RequestQueue(Session& session, std::function<void()> drained)
    : session_(session),
      drained_(std::move(drained)),
      renewals_(session.client->sibling(session.io.get_executor(), connections_for_renewals)),
      repeat_timer_(session.io.get_executor()),
      stall_timer_(session.io.get_executor()) {
  renewals_->retry_transient_refusals();
  session.client->adapt_to_overload();
  renewals_->take_precedence_over(*session.client);
  boost::asio::co_spawn(session.io, session.client->log_in(MonoTime::max()), [this](const std::exception_ptr&) {
    is_logged_in_ = true;
    advance();
  });
}

void RequestQueue::send(const FlowKey& turn, Entry entry) {
  if (entry.sending.keeps_grant)
    return kube::run_in_background(session_.io.get_executor(), send_renewal(std::move(entry)));
  if (reuse(entry)) return;
  // If renewals of waiting claims and deletions came last, a slow server would get ever more new claims.
  const bool is_urgent = entry.sending.op == Operation::renew || entry.sending.op == Operation::withdraw;
  turns_.push_request(turn, is_urgent, [this, queued = std::move(entry)]() mutable {
    if (queued.sender.expired()) return;
    ++in_flight_;
    kube::run_in_background(session_.io.get_executor(), send_in_turn(std::move(queued)));
  });
  advance();
}

void RequestQueue::insist(kube::Request deletion) {
  const auto reply = [this, deletion](const Result<kube::Response>& response) {
    if (is_undecided(response)) repeat_later(deletion);
  };
  send(FlowKey{},
       {{.id = 0, .request = std::move(deletion), .time = MachineSettings{}.request_time}, lasting_sender_, reply});
}

void RequestQueue::repeat_later(kube::Request deletion) {
  to_repeat_.push_back(std::move(deletion));
  if (to_repeat_.size() > 1) return;
  repeat_timer_.expires_after(between_deletions);
  repeat_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    for (kube::Request& one : std::exchange(to_repeat_, {})) insist(std::move(one));
  });
}

void RequestQueue::admit(const FlowKey& turn, std::function<void()> begin) {
  turns_.push_call(turn, std::move(begin));
  advance();
}

void RequestQueue::advance() {
  if (!is_logged_in_ || std::exchange(is_advancing_, true)) return;
  if (in_flight_ == 0) answered_at_ = kube::mono_now();
  const bool has_stalled = kube::mono_now() >= answered_at_ + longest_stall;
  while (in_flight_ < most_in_flight || has_stalled) {
    const FairQueue::Task next = in_flight_ < most_in_flight ? turns_.pop() : turns_.pop_any_call();
    if (!next) break;
    next();
  }
  is_advancing_ = false;
  watch_for_stall();
  if (is_empty()) drained_();
}

void RequestQueue::watch_for_stall() {
  if (!turns_.has_calls()) return;
  stall_timer_.expires_at(answered_at_ + longest_stall);
  stall_timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) advance();
  });
}

bool RequestQueue::reuse(const Entry& entry) {
  const auto found = entry.reuse_for > Duration{0} ? kept_.find(entry.sending.request) : kept_.end();
  if (found == kept_.end() || kube::mono_now() >= found->second.until) return false;
  // It counts as in flight, or all new calls would begin before the first of them sends its next request.
  ++in_flight_;
  answer(entry, found->second.response);
  return true;
}

void RequestQueue::remember(const Entry& entry, const kube::Response& response) {
  if (entry.reuse_for == Duration{0} || response.status >= 300) return;
  if (kept_.size() == most_kept) kept_.clear();
  kept_[entry.sending.request] = {response, kube::mono_now() + entry.reuse_for};
}

boost::asio::awaitable<void> RequestQueue::send_renewal(Entry entry) {
  const auto response = co_await renewals_->send(entry.sending.request, entry.sending.time);
  boost::asio::post(session_.io, std::bind_front(std::move(entry.reply), response));
}

boost::asio::awaitable<void> RequestQueue::send_in_turn(Entry entry) {
  auto response = co_await session_.client->send(entry.sending.request, entry.sending.time);
  if (response) {
    answered_at_ = kube::mono_now();
    remember(entry, *response);
  }
  answer(entry, std::move(response));
}

/// The sender replies first, so that its next request comes before a new call.
void RequestQueue::answer(const Entry& entry, Result<kube::Response> response) {
  boost::asio::post(session_.io, [this, reply = entry.reply, response = std::move(response)] {
    reply(response);
    --in_flight_;
    advance();
  });
}

}  // namespace konductor::kondctl
