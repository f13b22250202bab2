#include "operator/program/kind_runner.hpp"

#include "core/drivers/log.hpp"
#include "core/drivers/pacing.hpp"
#include "kube/os/background.hpp"
#include "kube/values/response.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include <random>
#include <utility>

// Each input goes to the KindMachine, and then calls schedule(), which posts one run_round().
namespace konductor::engine {
namespace {

namespace asio = boost::asio;

constexpr auto request_deadline = std::chrono::seconds{10};
constexpr auto crd_poll_interval = std::chrono::seconds{2};
// Each timer is set this much later. If it fired too early, it would only have to be set again.
constexpr auto oversleep = std::chrono::microseconds{500};

kube::WatchSettings watch_of(const kube::Resource& resource) {
  kube::WatchSettings settings;
  settings.resource = resource;
  settings.by_page = true;
  return settings;
}

std::string random_process_name() {
  std::random_device random;
  return fmt::format("{:08x}{:04x}", random(), random() & 0xffffU);
}

void write_log(const KindMachine::LogLine& line) {
  using Level = KindMachine::LogLine::Level;
  switch (line.level) {
    case Level::debug: spdlog::debug("{}", line.text); break;
    case Level::info: spdlog::info("{}", line.text); break;
    case Level::warning: spdlog::warn("{}", line.text); break;
    case Level::error: spdlog::error("{}", line.text); break;
  }
}

}  // namespace

KindRunner::KindRunner(asio::any_io_executor executor, kube::KubeClient& client, kube::Pacer& pacer,
                       core::KindDeclaration kind, const KindSettings& settings, std::function<bool()> may_lead,
                       HistoryRunner& history_runner, const std::optional<std::string>& history_ns)
    : executor_(std::move(executor)),
      client_(client),
      pacer_(pacer),
      machine_(std::move(kind), settings),
      history_(machine_.kind(), random_process_name(), history_ns),
      history_runner_(history_runner),
      may_lead_(std::move(may_lead)),
      crds_(client_, machine_.kind()),
      primitives_{{},
                  kube::WatchDriver(executor_, client_, watch_of(machine_.kind().primitive_resource()),
                                    feed(&KindMachine::on_primitive, primitives_))},
      claims_{{},
              kube::WatchDriver(executor_, client_, watch_of(machine_.kind().claim_resource()),
                                feed(&KindMachine::on_claim, claims_))},
      timer_(executor_),
      observed_(executor_, client_, observe()) {}

kube::WatchDriver::Consumer KindRunner::feed(Sink sink, Watched& watched) {
  return [this, sink, &watched](const kube::ViewEvent& event) {
    using Kind = kube::ViewEvent::Kind;
    const kube::Now now = client_.now();
    watched.health.see(event);
    if (event.kind == Kind::begin) watched.is_listing = true;
    if (event.kind == Kind::synced) watched.is_listing = false;
    const bool after_gap = event.kind == Kind::begin || event.kind == Kind::failed;  // changes may have been missed
    history_.on_watch_event(after_gap, now.server);
    (machine_.*sink)(event, now);
    schedule();
  };
}

std::optional<std::string> KindRunner::find_problem() const {
  if (crds_.problem()) return crds_.problem();
  if (primitives_.health.why()) return primitives_.health.why();
  if (claims_.health.why()) return claims_.health.why();
  return machine_.find_missing_permission();
}

asio::awaitable<void> KindRunner::run() {
  while (!stopped_) {
    co_await read_crds();
    if (!crds_.problem()) break;
    timer_.expires_after(crd_poll_interval);
    const auto await_tuple = asio::as_tuple(asio::use_awaitable);
    co_await timer_.async_wait(await_tuple);
  }
  if (stopped_) co_return;
  if (machine_.kind().mode != core::Mode::observed) kube::run_in_background(executor_, claims_.watch.run());
  co_await primitives_.watch.run();
}

asio::awaitable<void> KindRunner::read_crds() {
  const auto requested_at = client_.now().mono;
  const auto schemas = co_await crds_.run();
  if (!schemas) co_return;
  machine_.on_schemas(*schemas, requested_at);
  schedule();
}

void KindRunner::on_pod(const kube::ViewEvent& event) {
  machine_.on_pod(event, client_.now());
  schedule();
}

void KindRunner::on_namespace(const kube::ViewEvent& event) {
  machine_.on_namespace(event, client_.now());
  schedule();
}

/// After a change of a CRD, the API server serves open watches with the previous schema for a second or more. Their
/// events lack the new fields, and no later event corrects them. So both watches list again.
void KindRunner::on_crd(const kube::ViewEvent& event) {
  constexpr auto relist_delay = std::chrono::milliseconds{500};
  if (!crds_.note_change(event) || crds_.problem()) return;
  primitives_.watch.relist(relist_delay);
  claims_.watch.relist(relist_delay);
  kube::run_in_background(executor_, read_crds());
}

void KindRunner::on_tick() {
  if (machine_.on_time(client_.now())) schedule();
}

void KindRunner::stop() {
  advance_history();
  publish_history(history_.stop(client_.now()));
  stopped_ = true;
  primitives_.watch.stop();
  claims_.watch.stop();
  observed_.stop();
  timer_.cancel();
}

void KindRunner::schedule() {
  if (scheduled_ || stopped_) return;
  scheduled_ = true;
  // Events that arrive together share one round.
  asio::post(executor_, [this] {
    scheduled_ = false;
    run_round();
  });
}

void KindRunner::run_round() {
  if (stopped_) return;
  if (const bool is_leader = may_lead_(); is_leader != leading_) {
    leading_ = is_leader;
    machine_.lead(is_leader, client_.now());
  }
  for (auto& outgoing : machine_.work(client_.now())) kube::run_in_background(executor_, send(std::move(outgoing)));
  if (machine_.begin_schema_read(client_.now().mono)) kube::run_in_background(executor_, read_crds());
  watch_dependencies();
  for (const auto& line : machine_.take_log()) write_log(line);
  advance_history();
  set_timer();
}

void KindRunner::advance_history() {
  const HistoryLog::State state{.leads = leading_,
                                .watches = machine_.synced() && primitives_.is_current() && claims_.is_current(),
                                .has_objects = machine_.has_objects()};
  publish_history(history_.advance(machine_.take_history(), state, client_.now()));
}

void KindRunner::publish_history(const std::string& lines) {
  history_runner_.serve(history_.writers());
  if (lines.empty() || !spdlog::should_log(spdlog::level::info)) return;
  if (!core::log_verbatim(lines)) history_.on_dropped(client_.now().mono);
}

core::ObservedWatches::Consumer KindRunner::observe() {
  return {.on_event =
              [this](const core::WatchTarget& target, const kube::ViewEvent& event) {
                // A watch gets an entry at its first failure. The entry only serves to log each failure and its end
                // once.
                if (event.kind == kube::ViewEvent::Kind::failed || observed_health_.contains(target))
                  observed_health_[target].see(event);
                if (machine_.on_observed(target, event, client_.now())) schedule();
              },
          .on_types =
              [this](const Result<core::ObservedView::Types>& types) {
                if (!types) spdlog::warn("{}", types.error().detail);
                machine_.on_types(types);
                schedule();
              }};
}

void KindRunner::watch_dependencies() {
  const auto& targets = machine_.watch_targets();
  observed_.follow(targets, machine_.seeks_types());
  std::erase_if(observed_health_, [&](const auto& known) { return !targets.contains(known.first); });
}

void KindRunner::set_timer() {
  auto at = machine_.wake_at();
  const auto next_heartbeat = history_.wake_at();
  if (next_heartbeat && (!at || *next_heartbeat < *at)) at = next_heartbeat;
  if (!at) return;
  if (crds_.problem()) return;  // run() still uses the timer to poll the CRDs
  // The machine returns MonoTime::min() if it has work to do at once.
  timer_.expires_at(*at == kube::MonoTime::min() ? client_.now().mono : *at + oversleep);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) schedule();
  });
}

asio::awaitable<void> KindRunner::send(Outgoing outgoing) {
  const bool has_waited = co_await core::wait_for_pacer(pacer_);
  // If this replica lost the lock while the request waited, the request must not be sent.
  if (has_waited && (stopped_ || !may_lead_())) {
    machine_.on_response(outgoing.id,
                         std::unexpected(Error{Errc::unavailable, "not sent: this replica no longer leads", 0}),
                         client_.now());
    schedule();
    co_return;
  }
  const auto response = co_await client_.send(outgoing.request, request_deadline);
  spdlog::debug("{} {} -> {}", kube::to_string(outgoing.request.method), outgoing.request.target,
                response ? std::to_string(response->status) : response.error().detail);
  machine_.on_response(outgoing.id, response, client_.now());
  schedule();
}

}  // namespace konductor::engine
