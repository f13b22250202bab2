#include "operator/program/app.hpp"

#include "core/decision/running_pods.hpp"
#include "core/drivers/changed_files.hpp"
#include "core/drivers/controller_process.hpp"
#include "core/drivers/log.hpp"
#include "core/drivers/namespace_watch.hpp"
#include "core/drivers/watch_health.hpp"
#include "core/loader/plugin_process.hpp"
#include "core/loader/plugin_registry.hpp"
#include "core/manifests/admission.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/manifests/pod_label.hpp"
#include "jobs/manifests/pod_manifests.hpp"
#include "jobs/manifests/rule_manifests.hpp"
#include "jobs/program/jobs_app.hpp"
#include "jobs/program/type_setup.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/http/watch_driver.hpp"
#include "kube/os/background.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"
#include "operator/program/installation_check.hpp"
#include "operator/program/kind_runner.hpp"
#include "operator/program/manifests.hpp"
#include "operator/program/metrics.hpp"
#include "operator/program/missing_plugin_runner.hpp"
#include "operator/program/staging.hpp"

#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

constexpr int startup_failure = 2;
constexpr auto final_write_timeout = std::chrono::seconds{5};

int fail_startup(const Error& error) {
  std::fprintf(stderr, "konductor: %s\n", error.detail.c_str());
  return startup_failure;
}

int exit_code_of(const Result<void>& done) {
  return done ? 0 : fail_startup(done.error());
}

/// Loads the plugins, and logs which were loaded or refused. It is an Error if none was loaded.
Result<core::PluginRegistry> load(const Options& options, const kube::Environment& environment) {
  const auto directories =
      core::plugin_directories(options.plugin_dirs, options.trusted_plugin_dirs,
                               environment.variable("KONDUCTOR_PLUGIN_DIR").value_or(""), kube::executable_path());
  auto registry = core::load_plugins(directories, kube::thread_now);
  if (!registry) return registry;
  for (const auto& refused : registry->refused)
    spdlog::log(refused.is_replaced ? spdlog::level::warn : spdlog::level::err, "plugin refused: {}", refused.reason);
  for (const auto& directory : registry->empty)
    spdlog::warn("there is no plugin in {}: no file there ends in .so", directory);
  if (registry->loaded.empty()) {
    std::vector<std::string> paths;
    paths.reserve(directories.size());
    for (const auto& directory : directories) paths.push_back(directory.path.string());
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("no plugin could be loaded from {}: give --plugin-dir, or see kondctl plugin list",
                          fmt::join(paths, ", ")),
              0});
  }
  for (const auto& plugin : registry->loaded)
    spdlog::info("plugin {} {} from {}", plugin.declaration.name, plugin.declaration.version, plugin.file);
  return registry;
}

int print_gating(const Options& options, std::span<const core::KindDeclaration> kinds) {
  const auto text = options.rule ? jobs::rule_manifests(*options.rule, kinds) : jobs::pod_label_manifests();
  if (!text) return fail_startup(text.error());
  // This command does not know the cluster's version. If the cluster lacks the API, kubectl's own error message advises
  // to install CRDs, which would not help. So always print this note.
  const char* required_api = "the beta API of MutatingAdmissionPolicy, which is off by default";
  if (options.admission_version == "v1") required_api = "MutatingAdmissionPolicy of Kubernetes 1.36 or later";
  std::fprintf(stderr,
               "konductor: these policies need %s. If kubectl says \"no matches for kind\", see "
               "docs/impose.md#before-kubernetes-136 for the alternative\n",
               required_api);
  return print_result(core::with_mutating_version(*text, options.admission_version));
}

int print_manifests(const Options& options, const core::PluginRegistry& registry,
                    std::span<const jobs::WorkloadType> types) {
  if (options.plugin) {
    const auto text = plugin_manifests(*options.plugin, registry.kinds(), options.guards, types);
    return text ? print_result(*text) : fail_startup(text.error());
  }
  const bool names_types = !options.workloads.empty() || !options.workload_files.empty();
  if (names_types && !options.jobs)
    return fail_startup({Errc::bad_config, "--workloads and --workload-types need --jobs role or --jobs workloads"});
  if (!names_types && options.jobs == jobs::JobManifests::workloads)
    return fail_startup({Errc::bad_config, "--jobs workloads needs --workloads or --workload-types"});
  // Print nothing if a plugin was refused and no other file replaces it. The manifests would lack the plugin's CRDs. A
  // tool that prunes would then delete these CRDs, and all their objects with them.
  const auto missing = std::ranges::find(registry.refused, false, &core::RefusedPlugin::is_replaced);
  if (missing != registry.refused.end())
    return fail_startup(
        {Errc::bad_config,
         fmt::format(
             "no manifests are printed, because they would lack the refused plugin {}: correct or remove this file",
             missing->file)});
  const auto kinds = registry.kinds();
  if (options.pods) return print_result(jobs::pod_manifests(kinds));
  if (options.rule || options.pod_label) return print_gating(options, kinds);
  if (options.jobs)
    return print_result(
        core::with_mutating_version(jobs::job_manifests(kinds, *options.jobs, types), options.admission_version));
  return print_result(options.guards ? guard_manifests(kinds, *options.guards) : manifests(kinds));
}

/// Requests of one kind may hang in a webhook. They must leave connections for the other kinds.
std::size_t connections_for(const core::PluginRegistry& registry) {
  return 2 * std::size_t{KindSettings{}.parallel} * registry.kinds().size();
}

/// The operator's process: a KindRunner for each kind, and the watches and background checks that all kinds share.
class App final : public core::ControllerProcess {
 public:
  /// `options` and `registry` must outlive this object.
  App(const Options& options, const core::PluginRegistry& registry)
      : core::ControllerProcess(options, {.lock = core::lock_name,
                                          .connections = connections_for(registry),
                                          .plugins = core::origins_of(registry.kinds())}),
        options_(options),
        registry_(registry) {}

 private:
  void start() override {
    history_ = std::make_unique<HistoryRunner>(executor(), client());
    start_kinds();
    kube::run_in_background(executor(), tick());
    start_pods();
    // Without these two watches the operator still serves all claims of a primitive's own namespace.
    namespaces_ = watch_for_all(core::namespace_watch(), namespaces_health_, &KindRunner::on_namespace);
    crds_ = watch_for_all(crd_watch(), crds_health_, &KindRunner::on_crd);
    start_missing_plugins();
    installation_ = std::make_unique<InstallationCheck>(executor(), client(), pacer(), registry_.kinds());
    kube::run_in_background(executor(), installation_->run());
    std::vector<std::string> files;
    files.reserve(registry_.loaded.size());
    for (const auto& plugin : registry_.loaded) files.push_back(plugin.file);
    kube::run_in_background(executor(),
                            core::warn_of_changes(std::move(files), "restart the operator to load the new plugin"));
  }

  void stop() override {
    stopped_at_ = kube::mono_now();
    for (auto& runner : runners_) runner->stop();
    pods_->stop();
    namespaces_->stop();
    crds_->stop();
    missing_plugins_->stop();
    installation_->stop();
  }

  boost::asio::awaitable<void> finish_writes() override { return history_->finish(stopped_at_ + final_write_timeout); }

  void on_leadership_change() override {
    for (auto& runner : runners_) runner->on_leadership_change();
  }

  void start_kinds() {
    KindSettings settings;
    settings.withhold_grants = options_.withhold_grants;
    settings.metrics_objects = options_.metrics_objects;
    settings.keeps_history = own_namespace() || spdlog::should_log(spdlog::level::info);
    settings.cluster_types = options_.cluster_types;
    settings.rbac_hint =
        fmt::format("; an administrator adds it in a ClusterRole with the label {}=true", core::observer_label);
    // Each watch needs a connection. Half of the process's open files stay free for everything else.
    auto kinds = registry_.kinds();
    const auto count = std::max<std::size_t>(kinds.size(), 1);
    constexpr std::size_t min_watches = 8, max_watches = 1000, min_parallel = 4;  // for each kind
    const std::size_t files_per_kind = kube::raise_file_limit() / 2 / count;
    settings.watches = static_cast<std::uint32_t>(std::clamp(files_per_kind, min_watches, max_watches));
    // Requests get stale while they wait in the rate limiter. So each kind may have only as many requests in flight as
    // it can send in one second. `min_parallel` ensures that a slot remains for grants.
    if (options_.kube_api_qps > 0) {
      settings.requests_per_second = static_cast<std::uint32_t>(options_.kube_api_qps);
      const auto share = static_cast<std::size_t>(options_.kube_api_qps) / count;
      settings.parallel = static_cast<std::uint32_t>(std::clamp<std::size_t>(share, min_parallel, settings.parallel));
    }
    for (const auto& kind : kinds)
      if (kind.can_be_shared()) settings.shared_types.push_back(kind.primitive_resource());
    settings.kinds = core::awaitable_kinds(kinds);
    for (auto& kind : kinds) {
      runners_.push_back(std::make_unique<KindRunner>(
          executor(), client(), pacer(), std::move(kind), settings, [this] { return may_lead(); }, *history_,
          own_namespace()));
      kube::run_in_background(executor(), runners_.back()->run());
    }
  }

  /// The election, or else the check for a restore, brings the server's time every few seconds.
  boost::asio::awaitable<void> tick() {
    kube::BootTimer timer(executor());
    while (true) {
      timer.expires_after(std::chrono::seconds{1});
      co_await timer.async_wait(boost::asio::use_awaitable);
      for (auto& runner : runners_) runner->on_tick();
    }
  }

  void start_pods() {
    kube::WatchSettings pods;
    pods.resource = {"", "v1", "pods"};
    pods.field_selector = core::running_pods;
    pods.metadata_only = true;
    pods.by_page = true;
    pods_ = watch_for_all(pods, pods_health_, &KindRunner::on_pod);
  }

  std::unique_ptr<kube::WatchDriver> watch_for_all(const kube::WatchSettings& settings, core::WatchHealth& health,
                                                   void (KindRunner::*sink)(const kube::ViewEvent&)) {
    const auto feed = [this, &health, sink](const kube::ViewEvent& event) {
      health.see(event);
      for (auto& runner : runners_) (*runner.*sink)(event);
    };
    auto watch = std::make_unique<kube::WatchDriver>(executor(), client(), settings, feed);
    kube::run_in_background(executor(), watch->run());
    return watch;
  }

  void start_missing_plugins() {
    std::set<std::string> served;
    for (const auto& runner : runners_) {
      const auto& kind = runner->machine().kind();
      served.insert({kind.names.plural + "." + kind.group, kind.claim.plural + "." + kind.group});
    }
    missing_plugins_ = std::make_unique<MissingPluginRunner>(executor(), client(), pacer(), std::move(served),
                                                             [this] { return may_lead(); });
    kube::run_in_background(executor(), missing_plugins_->run());
  }

  [[nodiscard]] std::optional<std::string> find_readiness_problem() const override {
    std::string why;
    for (const auto& problem : connection_problems()) why += problem + "\n";
    if (pods_health_.why()) why += fmt::format("pods: {}\n", *pods_health_.why());
    for (const auto& runner : runners_) {
      const auto name = runner->machine().kind().display_name();
      if (const auto problem = runner->find_problem()) {
        why += fmt::format("{}: {}\n", name, *problem);
      } else if (!pods_health_.why() && !runner->machine().synced()) {
        why += name + ": not listed yet\n";
      }
    }
    if (why.empty()) return std::nullopt;
    return why;
  }

  [[nodiscard]] std::string metrics() const override {
    Metrics result;
    result.leading = may_lead();
    result.synced = !find_readiness_problem();
    result.throttled = throttled();
    result.failed_history_writes = history_->failures();
    for (const auto& runner : runners_) {
      const auto& machine = runner->machine();
      const auto& kind = machine.kind();
      // Two series must not have the same labels.
      const bool is_taken = std::ranges::contains(result.kinds, kind.names.kind, &KindMetrics::kind);
      const auto label = kind.yields_name || is_taken ? kind.names.kind + "." + kind.group : kind.names.kind;
      const auto serial = machine.statistics().serial();
      auto& last_serial = scraped_.try_emplace(label, serial).first->second;
      const auto scraped = std::exchange(last_serial, serial);
      result.kinds.push_back(metrics_of(machine, label, client().now(), scraped));
    }
    for (const auto& refused : registry_.refused) result.refused_plugins.push_back(refused.file);
    return render(result);
  }

  const Options& options_;
  const core::PluginRegistry& registry_;
  std::unique_ptr<HistoryRunner> history_;
  kube::MonoTime stopped_at_{};
  std::vector<std::unique_ptr<KindRunner>> runners_;
  mutable std::map<std::string, std::uint64_t> scraped_;  // by kind: Statistics::serial() at the last scrape
  std::unique_ptr<kube::WatchDriver> pods_;
  std::unique_ptr<MissingPluginRunner> missing_plugins_;
  std::unique_ptr<InstallationCheck> installation_;
  core::WatchHealth pods_health_;
  std::unique_ptr<kube::WatchDriver> namespaces_;
  core::WatchHealth namespaces_health_;
  std::unique_ptr<kube::WatchDriver> crds_;
  core::WatchHealth crds_health_;
};

Result<void> run_controller(const Options& options, core::PluginRegistry& registry,
                            std::vector<jobs::WorkloadType> types, const kube::Environment& environment) {
  const core::BackgroundLog log;
  const auto warn = [](const core::PluginWarning& warning) { spdlog::warn("{}", warning.message); };
  core::decide_in_children(registry, {.warn = warn, .elapsed = kube::mono_now, .output = log.plugin_output()});
  if (options.task == Task::run) return App(options, registry).run(environment);
  if (options.task == Task::pods) {
    types.assign(1, jobs::pod_type());
    types.front().later_gates = options.later_gates;
  }
  jobs::Configuration configuration{registry.kinds(), std::move(types), options.workload_files,
                                    options.allow_unconfined};
  configuration.settings.pending_timeout = options.pending_timeout.value_or(jobs::no_pending_timeout);
  configuration.metrics_objects = options.metrics_objects;
  return jobs::run_jobs(options, std::move(configuration), environment);
}

}  // namespace

int print_result(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0) return 0;
  std::perror("konductor: the result could not be written to standard output");
  return 1;
}

int run(const Options& options) {
  if (options.task == Task::stage_bundle) return exit_code_of(stage_bundle(options.stage_to));
  if (options.task == Task::stage_self) return exit_code_of(stage_self(options.stage_to));
  if (options.task == Task::stage_copy) return exit_code_of(stage_file(options.stage_from, options.stage_to));
  const bool serves = options.task == Task::run || options.task == Task::jobs || options.task == Task::pods;
  if (serves) core::exit_at_termination();  // SIGTERM ends the process at once, until the controller handles it
  // The other tasks print their result. So their log has only warnings and errors.
  core::start_log(serves ? options.log_level : "warning", options.log_format);
  std::signal(SIGPIPE, SIG_IGN);
  auto environment = kube::system_environment();
  // A login plugin may print a code that somebody has to type in. The operator shows it if its stderr is a terminal.
  environment.terminal_access.shows_stderr = isatty(STDERR_FILENO) == 1;
  auto types = jobs::read_workload_types(options.workloads, options.workload_files);
  if (!types) return fail_startup(types.error());
  auto registry = load(options, environment);
  if (!registry) return fail_startup(registry.error());
  if (options.task == Task::manifests) return print_manifests(options, *registry, *types);
  if (options.task == Task::stage_check) return exit_code_of(check_staged(*registry, options.trusted_plugin_dirs));
  return exit_code_of(run_controller(options, *registry, std::move(*types), environment));
}

}  // namespace konductor::engine
