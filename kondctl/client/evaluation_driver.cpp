#include "kondctl/client/evaluation_driver.hpp"

#include "kondctl/os/signals.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>

#include <chrono>
#include <csignal>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::chrono::milliseconds shutdown_timeout{200};

/// Retries and polls come sooner than in the operator, because a user is waiting.
kube::WatchSettings interactive_watch_settings() {
  kube::WatchSettings settings;
  settings.retry_max = std::chrono::seconds{2};
  settings.poll_every = std::chrono::seconds{1};
  settings.lists_after_outage = true;
  return settings;
}

}  // namespace

EvaluationDriver::EvaluationDriver(Session& session, EvaluationMachine& machine)
    : session_(session),
      machine_(machine),
      timer_(session.io.get_executor()),
      watches_(session.io.get_executor(), *session.client,
               {.on_event = [this](const core::WatchTarget& target,
                                   const kube::ViewEvent& event) { dispatch(ObjectObserved{target, event}); },
                .on_types = [this](const Result<core::ObservedView::Types>& types) { dispatch(TypesListed{types}); }},
               interactive_watch_settings()) {}

WaitOutcome EvaluationDriver::run() {
  session_.io.restart();
  boost::asio::signal_set signals(session_.io);
  catch_signals(signals, fatal_signals());
  signals.async_wait([this](const boost::system::error_code& error, int number) {
    if (!error) signal(number == SIGINT ? Signal::interrupt : Signal::terminate);
  });
  start([this](const WaitOutcome&) { session_.io.stop(); });
  // The machine can finish in its first step, inside of start().
  if (!outcome_) session_.io.run();
  signals.cancel();
  watches_.stop();
  session_.client->close();
  session_.io.restart();
  session_.io.run_for(shutdown_timeout);  // lets the cancelled watches finish
  return outcome_.value_or(WaitOutcome{});
}

void EvaluationDriver::start(std::function<void(const WaitOutcome& outcome)> finished) {
  finished_ = std::move(finished);
  dispatch(Woken{});
}

void EvaluationDriver::dispatch(const EvaluationEvent& event) {
  if (outcome_) return;
  EvaluationStep step = machine_.resume(event, session_.client->now());
  for (const Note& note : step.notes) session_.console.note(note.text, note.topic);
  outcome_ = std::move(step.finish);
  // The watches are changed in a posted handler, because dispatch() may run inside the callback of a watch, and a watch
  // must not be stopped from its own callback.
  boost::asio::post(session_.io, [this] {
    if (!outcome_) return watches_.follow(machine_.watch_targets(), machine_.seeks_types());
    watches_.stop();
    has_stopped_ = true;
  });
  wake_at(outcome_ ? std::nullopt : step.wake_at);
  if (outcome_) finished_(*outcome_);
}

void EvaluationDriver::wake_at(std::optional<MonoTime> time) {
  timer_.cancel();
  if (!time) return;
  timer_.expires_at(*time);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) dispatch(Woken{});
  });
}

}  // namespace konductor::kondctl
