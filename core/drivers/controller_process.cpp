#include "core/drivers/controller_process.hpp"

#include "core/drivers/exposition.hpp"
#include "core/drivers/log.hpp"
#include "core/manifests/rbac.hpp"
#include "kube/http/config_loader.hpp"
#include "kube/os/background.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/process.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <fmt/format.h>
#include <utility>

// run() creates the API clients, starts the probes and the election, and runs the event loop. A shutdown goes through
// shut_down(), which stops the work and the election, and then finish(), which stops the event loop.
//
// The process also detects a restore of etcd from a backup, after which etcd may have forgotten grants whose work still
// runs. With an election, the elector checks the version of its Lease. Without an election, detect_restore() polls.
// Both report a kube::Restore to on_restore().
namespace konductor::core {
namespace {

namespace asio = boost::asio;

constexpr std::size_t election_connections = 2;

std::string election_namespace(const ControllerOptions& options, const kube::ClusterAccess& access) {
  if (!options.leader_elect_namespace.empty()) return options.leader_elect_namespace;
  if (!access.ns.empty()) return access.ns;
  return lock_namespace;
}

kube::ElectorSettings election_settings(const ControllerOptions& options, const kube::ClusterAccess& access,
                                        const ControllerProcess::Settings& process) {
  kube::ElectorSettings settings;
  settings.ns = election_namespace(options, access);
  settings.name = process.lock;
  settings.plugins = published_text(process.plugins);
  settings.identity = options.identity.empty() ? kube::unique_identity() : options.identity;
  settings.version = KONDUCTOR_VERSION;
  settings.lease_duration = options.lease_duration;
  settings.renew_deadline = options.renew_deadline;
  settings.retry_period = options.retry_period;
  // docs/backup.md restores etcd with --bump-revision, and restarts only the operator. The Job and Pod controllers may
  // keep running, because they start no work that the operator has not granted.
  const bool is_operator = process.lock == lock_name;
  settings.accepts_bump = !is_operator;
  return settings;
}

}  // namespace

void exit_at_termination() {
  for (const int number : {SIGTERM, SIGINT}) std::signal(number, [](int) { std::_Exit(0); });
}

ControllerProcess::ControllerProcess(const ControllerOptions& options, Settings settings)
    : options_(options), settings_(std::move(settings)), pacer_(options.kube_api_qps, options.kube_api_burst) {}

Result<void> ControllerProcess::run(const kube::Environment& environment) {
  const auto access = kube::load_config({options_.kubeconfig, options_.context}, environment);
  if (!access) return std::unexpected(access.error());
  if (access->warning) spdlog::warn("{}", *access->warning);
  kube::TransportSettings transport;
  transport.user_agent = "konductor/" KONDUCTOR_VERSION;
  transport.max_connections = std::max(transport.max_connections, settings_.connections);
  // Treat a 404 that may come from a proxy as an outage even before the first success, because a controller retries.
  transport.proxy_outage->suspect_from_start();
  auto client = kube::KubeClient::create(context_.get_executor(), *access, environment, transport);
  if (!client) return std::unexpected(client.error());
  client_ = std::move(*client);
  client_->adapt_to_overload();
  // The election has its own connections, so that a renewal never waits behind other requests.
  election_client_ = client_->sibling(context_.get_executor(), election_connections);
  election_client_->take_precedence_over(*client_);
  spdlog::info("API server {}", client_->origin());
  if (options_.metrics_address != "off") {
    const auto served = serve_probes();
    if (!served) return std::unexpected(served.error());
  }
  if (options_.leader_elect) {
    start_election(*access);
  } else {
    kube::run_in_background(executor(), detect_restore());
  }
  asio::signal_set signals(context_, SIGTERM, SIGINT);
  signals.async_wait([this](const boost::system::error_code& error, int) {
    if (!error) shut_down();
  });
  start();
  context_.run();
  signals.clear();
  exit_at_termination();  // the shutdown is complete, so a further signal may end the process at once
  return outcome_;
}

void ControllerProcess::refuse_start(Error error) {
  outcome_ = std::unexpected(std::move(error));
  shut_down();
}

Result<void> ControllerProcess::serve_probes() {
  auto probes = kube::ProbeServer::listen(context_.get_executor(), options_.metrics_address,
                                          [this](std::string_view path) { return probe_response(path); });
  if (!probes) return std::unexpected(probes.error());
  probes_ = std::move(*probes);
  spdlog::info("metrics and probes on port {}", probes_->port());
  return {};
}

void ControllerProcess::start_election(const kube::ClusterAccess& access) {
  const auto settings = election_settings(options_, access, settings_);
  lock_namespace_ = settings.ns;
  spdlog::info("{} contends for the lock {}/{}", settings.identity, settings.ns, settings.name);
  const auto on_change = [this, identity = settings.identity](bool leading, const std::optional<std::string>& problem) {
    on_restore(elector_->elector().restore());
    // The Lease can still name this process after it has stopped leading.
    const std::string& holder = elector_->elector().holder();
    const bool other_leads = !leading && !holder.empty() && holder != identity && restore_ == kube::Restore::none;
    if (problem) {
      spdlog::warn("election: {}", *problem);
    } else if (leading) {
      spdlog::info("leading");
    } else if (other_leads) {
      spdlog::info("not leading: {} leads", holder);
    } else {
      spdlog::info("not leading");
    }
    on_leadership_change();
  };
  elector_ = std::make_unique<kube::ElectorDriver>(context_.get_executor(), *election_client_, settings, on_change);
  asio::co_spawn(context_, elector_->run(), [this](const std::exception_ptr& exception) {
    if (stopping_) return kube::run_in_background(executor(), finish());
    // Without the election this process would never lead again. So it ends, and Kubernetes starts it again.
    kube::rethrow_if_failed(exception);
  });
}

/// Detects a restore of etcd without an election, by polling for a resourceVersion that goes back. Only the list's
/// version matters, so the Pod need not exist. Every program may list Pods, and a name makes etcd read only one key.
asio::awaitable<void> ControllerProcess::detect_restore() {
  constexpr kube::Duration deadline = std::chrono::seconds{10};
  kube::ListOptions by_name;
  by_name.field_selector = "metadata.name=" + settings_.lock;
  by_name.metadata_only = true;
  const kube::Request request = kube::list({"", "v1", "pods"}, lock_namespace, by_name);
  kube::ListVersions versions;
  kube::BootTimer timer(executor());
  while (!stopping_) {
    const auto list = co_await election_client_->send(request, deadline);
    versions.observe(list);
    on_restore(versions.restore());
    timer.expires_after(std::chrono::seconds{kube::ListVersions::seconds_between_lists});
    co_await timer.async_wait(asio::use_awaitable);
  }
}

void ControllerProcess::on_restore(kube::Restore restore) {
  if (restore == restore_) return;
  restore_ = restore;
  if (restore == kube::Restore::none) {
    spdlog::info("the resourceVersions of the API server are up to date again");
  } else {
    spdlog::log(restore == kube::Restore::proven ? spdlog::level::err : spdlog::level::warn, "{}", restore_problem());
  }
  if (restore == kube::Restore::acknowledged) asio::post(context_, [this] { shut_down(); });
  on_leadership_change();
}

std::string ControllerProcess::restore_problem() const {
  switch (restore_) {
    case kube::Restore::none: return {};
    case kube::Restore::suspected:
      return "paused until the API server shows that its resourceVersions have not gone back";
    case kube::Restore::acknowledged:
      return "the restore of etcd is acknowledged. This process exits to drop its caches, and must be started again";
    case kube::Restore::proven: break;
  }
  std::string resume = "restart this process";
  if (lock_namespace_)
    resume = fmt::format("run `kubectl -n {} annotate leases.coordination.k8s.io {} {}-`", *lock_namespace_,
                         settings_.lock, kube::restored_annotation);
  return fmt::format(
      "etcd was restored from a backup: its resourceVersions went back. This process grants and starts nothing, "
      "because work that etcd has forgotten may still run. Stop that work, wait for the longest TTL in use, and then "
      "{}. If the data was only migrated to another store, stop no work. See docs/troubleshooting.md#etcd-was-restored",
      resume);
}

bool ControllerProcess::may_lead() const {
  return !stopping_ && restore_ == kube::Restore::none && (elector_ == nullptr || elector_->leading());
}

std::vector<std::string> ControllerProcess::connection_problems() const {
  std::vector<std::string> problems;
  if (restore_ != kube::Restore::none) problems.push_back(restore_problem());
  if (auto warning = client_->find_delay_warning()) problems.push_back(std::move(*warning));
  if (elector_ && elector_->elector().problem()) problems.push_back("election: " + *elector_->elector().problem());
  return problems;
}

kube::ProbeResponse ControllerProcess::probe_response(std::string_view path) const {
  if (path == "/healthz") return {200, "ok\n"};
  if (path == "/readyz") {
    if (const auto problem = find_readiness_problem()) return {503, *problem};
    return {200, "ok\n"};
  }
  if (path != "/metrics") return {404, "not found: use /healthz, /readyz or /metrics\n"};
  std::string text = metrics();
  // Manual on konductor_log_dropped_lines_total: An export of the log then has a gap. Consider an alert.
  append_metric_header(text, "konductor_log_dropped_lines_total", "counter",
                       "Lines of the log that were dropped, because its reader was too slow");
  text += fmt::format("konductor_log_dropped_lines_total {}\n", dropped_log_lines());
  append_metric_header(text, "konductor_etcd_restored", "gauge",
                       "1 if this process has stopped, because etcd was restored from a backup");
  text += fmt::format("konductor_etcd_restored {:d}\n", restore_ == kube::Restore::proven);
  return {200, std::move(text), "text/plain; version=0.0.4; charset=utf-8"};
}

void ControllerProcess::shut_down() {
  if (stopping_) return;
  spdlog::info("stopping");
  stopping_ = true;
  stop();
  if (elector_) {
    elector_->stop();
  } else {
    kube::run_in_background(executor(), finish());
  }
}

asio::awaitable<void> ControllerProcess::finish_writes() {
  co_return;
}

asio::awaitable<void> ControllerProcess::finish() {
  co_await finish_writes();
  client_->close();
  election_client_->close();
  context_.stop();
}

}  // namespace konductor::core
