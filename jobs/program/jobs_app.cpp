#include "jobs/program/jobs_app.hpp"

#include "core/drivers/changed_files.hpp"
#include "core/drivers/controller_process.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/program/job_metrics.hpp"
#include "jobs/program/job_runner.hpp"
#include "kube/os/background.hpp"

#include <memory>
#include <string>
#include <utility>

namespace konductor::jobs {
namespace {

/// The process of `konductor jobs`.
class JobsApp final : public core::ControllerProcess {
 public:
  JobsApp(const core::ControllerOptions& options, Configuration configuration)
      : core::ControllerProcess(options, {.lock = core::jobs_lock_name,
                                          .connections = 2 * JobSettings{}.parallel,
                                          .plugins = core::origins_of(configuration.kinds)}),
        configuration_(std::move(configuration)) {}

 private:
  void start() override {
    runner_ = std::make_unique<JobRunner>(executor(), client(), pacer(), configuration_.kinds, configuration_.types,
                                          [this] { return may_lead(); });
    runner_->start();
    kube::run_in_background(
        executor(),
        core::warn_of_changes(
            configuration_.type_files,
            "konductor jobs uses the former types until you restart it, so workloads of a new type do not start"));
  }
  void stop() override { runner_->stop(); }
  void nudge() override { runner_->nudge(); }

  [[nodiscard]] std::string why_not_ready() const override {
    const auto problems = connection_problems();
    const auto why = problems.empty() ? runner_->problem() : problems.front();
    return why.empty() ? why : why + "\n";
  }

  [[nodiscard]] std::string metrics() const override {
    return render(job_numbers(runner_->machine().view()), may_lead(), why_not_ready().empty());
  }

  const Configuration configuration_;
  std::unique_ptr<JobRunner> runner_;
};

}  // namespace

Result<void> run_jobs(const core::ControllerOptions& options, Configuration configuration,
                      const kube::Environment& environment) {
  JobsApp app(options, std::move(configuration));
  return app.run(environment);
}

}  // namespace konductor::jobs
