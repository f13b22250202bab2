#include "jobs/program/jobs_app.hpp"

#include "core/drivers/changed_files.hpp"
#include "core/drivers/controller_process.hpp"
#include "core/drivers/exposition.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/program/confinement_check.hpp"
#include "jobs/program/workload_metrics.hpp"
#include "jobs/program/workload_runner.hpp"
#include "kube/os/background.hpp"

#include <spdlog/spdlog.h>

#include <memory>
#include <utility>

namespace konductor::jobs {
namespace {

class JobsApp final : public core::ControllerProcess {
 public:
  JobsApp(const core::ControllerOptions& options, Configuration configuration)
      : core::ControllerProcess(
            options, {.lock = configuration.types.front().is_pod() ? core::pods_lock_name : core::jobs_lock_name,
                      .connections = 2 * configuration.settings.parallel,
                      .plugins = core::origins_of(configuration.kinds)}),
        configuration_(std::move(configuration)) {}

 private:
  void start() override {
    runner_ =
        std::make_unique<WorkloadRunner>(executor(), client(), pacer(), configuration_, [this] { return may_lead(); });
    if (configuration_.types.front().is_pod() && !configuration_.allow_unconfined) {
      confinement_ = std::make_unique<ConfinementCheck>(executor(), client());
      return kube::run_in_background(executor(), start_if_confined());
    }
    if (configuration_.allow_unconfined)
      spdlog::warn(
          "--allow-unconfined: the admission policy is not checked. Without it, these credentials can change the image "
          "of every Pod");
    runner_->start();
    kube::run_in_background(
        executor(),
        core::warn_of_changes(
            configuration_.type_files,
            "konductor jobs uses the previous types until you restart it, so workloads of a new type do not start"));
  }

  boost::asio::awaitable<void> start_if_confined() {
    const Confinement found = co_await confinement_->at_start();
    if (found.state == Confinement::State::unconfined)
      refuse_start({Errc::bad_config,
                    found.why + ". To start anyway, give --allow-unconfined: see docs/install.md#let-pods-wait"});
    // refuse_start() has begun the shutdown, or the state is unknown because stop() has interrupted the check.
    if (found.state != Confinement::State::confined) co_return;
    runner_->start();
    // If the policy is lost later, the process logs that and is no longer ready, but the runner continues.
    co_await confinement_->repeat();
  }

  void stop() override {
    if (confinement_) confinement_->stop();
    runner_->stop();
  }
  void on_leadership_change() override { runner_->on_leadership_change(); }

  [[nodiscard]] std::optional<std::string> find_readiness_problem() const override {
    if (confinement_ && confinement_->problem()) return *confinement_->problem() + "\n";
    const auto problems = connection_problems();
    if (!problems.empty()) return problems.front() + "\n";
    if (const auto problem = runner_->find_problem()) return *problem + "\n";
    return std::nullopt;
  }

  [[nodiscard]] std::string metrics() const override {
    WorkloadMetrics numbers = collect_metrics(runner_->machine(), client().now().server);
    numbers.max_named = configuration_.metrics_objects;
    std::string text = render(configuration_.types.front(), numbers,
                              /*leading=*/may_lead(), /*synced=*/!find_readiness_problem());
    core::append_throttled(text, throttled());
    return text;
  }

  const Configuration configuration_;
  std::unique_ptr<WorkloadRunner> runner_;
  std::unique_ptr<ConfinementCheck> confinement_;  // null: nothing is checked
};

}  // namespace

Result<void> run_jobs(const core::ControllerOptions& options, Configuration configuration,
                      const kube::Environment& environment) {
  JobsApp app(options, std::move(configuration));
  return app.run(environment);
}

}  // namespace konductor::jobs
