#include "jobs/program/workload_runner.hpp"

#include "core/decision/running_pods.hpp"
#include "core/drivers/namespace_watch.hpp"
#include "core/drivers/pacing.hpp"
#include "jobs/program/type_setup.hpp"
#include "kube/os/background.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

// Each watch event, each response and the timer call schedule(), which leads to one round in pump(). The types are
// either the Pod alone, or only types of `konductor jobs`, so types.front() stands for the program.
namespace konductor::jobs {
namespace {

namespace asio = boost::asio;

constexpr auto response_timeout = std::chrono::seconds{10};
constexpr int pods_in_a_page = 200;             // a parsed Pod takes about 100 KB
constexpr std::size_t workloads_per_round = 8;  // events and responses of other namespaces are read between two rounds

}  // namespace

WorkloadRunner::WorkloadRunner(asio::any_io_executor executor, kube::KubeClient& client, kube::Pacer& pacer,
                               const Configuration& configuration, std::function<bool()> may_lead)
    : executor_(std::move(executor)),
      client_(client),
      pacer_(pacer),
      machine_(configuration.kinds, configuration.settings, configuration.types),
      may_lead_(std::move(may_lead)),
      timer_(executor_) {
  const std::span<const WorkloadType> types = configuration.types;
  // Watch all workloads, with or without a label: a running workload keeps its claims if somebody removes the label.
  for (std::size_t type = 0; type < types.size(); ++type) {
    kube::WatchSettings all_workloads;
    all_workloads.resource = types[type].resource;
    all_workloads.by_page = true;
    if (types[type].is_pod()) {
      all_workloads.field_selector = core::running_pods;  // no selector can find Pods by their gates
      all_workloads.page = pods_in_a_page;
    }
    add_watch(all_workloads, [this, type](const kube::ViewEvent& event) { machine_.on_workload(event, type); });
    watches_.back()->is_optional = !types[type].is_native();
    watches_.back()->type = &types[type];
  }
  const auto& kinds = machine_.view().kinds();
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    if (kinds[kind].mode != core::Mode::observed) {
      kube::WatchSettings claims;
      claims.resource = kinds[kind].claim_resource();
      claims.label_selector = uid_label_of(types.front());
      claims.by_page = true;
      add_watch(claims, [this, kind](const kube::ViewEvent& event) { machine_.on_claim(kind, event); });
    }
    if (is_watched(kinds[kind], types.front())) {
      kube::WatchSettings primitives;
      primitives.resource = kinds[kind].primitive_resource();
      primitives.by_page = true;  // there can be one for each waiting workload
      add_watch(primitives, [this, kind](const kube::ViewEvent& event) { machine_.on_primitive(kind, event); });
    }
  }
  if (types.front().is_pod() || std::ranges::any_of(kinds, is_read_across_namespaces)) watch_namespaces();
}

void WorkloadRunner::watch_namespaces() {
  add_watch(core::namespace_watch(), [this](const kube::ViewEvent& event) { machine_.on_namespace(event); });
  watches_.back()->is_optional = true;
}

void WorkloadRunner::add_watch(kube::WatchSettings settings, Feed feed) {
  auto watch = std::make_unique<Watch>();
  auto* added = watch.get();
  const auto consume = [this, added, feed = std::move(feed)](const kube::ViewEvent& event) {
    if (added->type == nullptr)
      added->errors.see(event);
    else if (const auto advised = with_advice(event, *added->type))
      added->errors.see(*advised);
    feed(event);
    schedule();
  };
  watch->driver = std::make_unique<kube::WatchDriver>(executor_, client_, std::move(settings), consume);
  watches_.push_back(std::move(watch));
}

void WorkloadRunner::start() {
  for (const auto& watch : watches_) kube::run_in_background(executor_, watch->driver->run());
}

void WorkloadRunner::stop() {
  stopped_ = true;
  for (const auto& watch : watches_) watch->driver->stop();
  timer_.cancel();
}

std::optional<std::string> WorkloadRunner::find_problem() const {
  for (const auto& watch : watches_)
    if (!watch->is_optional && watch->errors.why()) return watch->errors.why();
  if (!machine_.view().synced()) return "not everything is listed yet";
  return std::nullopt;
}

void WorkloadRunner::schedule() {
  if (scheduled_ || stopped_) return;
  scheduled_ = true;
  // Events that arrive together share one round.
  asio::post(executor_, [this] {
    scheduled_ = false;
    pump();
  });
}

void WorkloadRunner::pump() {
  if (stopped_) return;
  machine_.lead(may_lead_());
  const auto now = client_.exact_now();
  for (auto& outgoing : machine_.work(now, workloads_per_round))
    kube::run_in_background(executor_, send(std::move(outgoing)));
  for (const auto& line : machine_.take_log())
    spdlog::log(line.is_warning ? spdlog::level::warn : spdlog::level::info, "{}", line.text);
  const auto at = machine_.wake_at();
  if (!at) return;
  if (*at <= now.mono) return schedule();
  timer_.expires_at(*at);
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) schedule();
  });
}

asio::awaitable<void> WorkloadRunner::send(Outgoing outgoing) {
  co_await core::wait_for_pacer(pacer_);
  // Each write carries the resourceVersion that it was decided on. So it is safe even if another replica leads by now.
  const auto response = co_await client_.send(outgoing.request, response_timeout);
  spdlog::debug("{} {} -> {}", kube::to_string(outgoing.request.method), outgoing.request.target,
                response ? std::to_string(response->status) : response.error().detail);
  machine_.on_response(outgoing.id, response, client_.exact_now());
  schedule();
}

}  // namespace konductor::jobs
