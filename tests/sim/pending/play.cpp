#include "tests/sim/pending/play.hpp"

#include "jobs/workloads/keys.hpp"
#include "kube/values/json_fields.hpp"
#include "tests/sim/kinds.hpp"
#include "tests/sim/needs/sim_jobs.hpp"
#include "tests/sim/pending/job_controller.hpp"
#include "tests/sim/pending/judges.hpp"
#include "tests/sim/sim_operator.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <memory>

namespace konductor::sim::pending {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration turbulent = seconds{150};
constexpr Duration recovery = seconds{150};  // for the last restart, the longest back-off, and a minute of contact
constexpr Duration longest = std::chrono::minutes{30};

json manifest_of(const Job& job) {
  json annotations = {{jobs::for_annotation, "semaphore/shared"}};
  if (!job.annotation.empty()) annotations[jobs::pending_timeout_annotation] = job.annotation;
  return {{"apiVersion", "batch/v1"},
          {"kind", "Job"},
          {"metadata", {{"name", job.name}, {"labels", {{jobs::wait_label, "true"}}}, {"annotations", annotations}}},
          {"spec", {{"suspend", true}}}};
}

/// The operator, two replicas of `konductor jobs`, and the users.
class Play {
 public:
  explicit Play(std::uint64_t seed) : world_(seed), cast_(draw_cast(world_.rng())) {
    world_.serve(kind_, {});
    world_.api().serve(
        {.resource = job_resource, .kind = "Job", .status_subresource = true, .selectable = {}, .rules = {}});
    const json semaphore = {{"apiVersion", "sync.konductor.io/v1"},
                            {"kind", kind_.names.kind},
                            {"metadata", {{"name", "shared"}}},
                            {"spec", {{"permits", cast_.permits}}}};
    world_.command("user", kube::create(kind_.primitive_resource(), home, semaphore));
    world_.api().observe([this](const Commit& commit) { on_commit(commit); });
    operator_.lead(true);
    operator_.start();
    for (std::size_t replica = 0; replica < replicas_.size(); ++replica) start(replica);
    for (const Job& job : cast_.jobs)
      world_.after(job.arrives,
                   [this, &job] { world_.command("user", kube::create(job_resource, home, manifest_of(job))); });
    cast_.calm = world_.wall();
    if (cast_.has_faults) plan_faults();
  }

  Played run() {
    const auto has_finished = [](const Job& job) { return job.finished != never; };
    const auto has_claims = [this] { return !world_.api().objects(kind_.claim_resource()).empty(); };
    while ((!std::ranges::all_of(cast_.jobs, has_finished) || has_claims()) && world_.step(longest)) {
    }
    outcome_.violations = broken_promises(cast_);
    if (has_claims()) outcome_.violations.emplace_back("a claim is left");
    outcome_.trace = story_of(cast_);
    outcome_.operations = world_.requests();
    outcome_.faults = world_.harm();
    return {cast_, outcome_};
  }

 private:
  /// For each Job, when the API server read the last list of its Pods that one process has received.
  using Lists = std::map<const Job*, WallTime>;

  void plan_faults() {
    world_.faults() = {.request_lost = 30,
                       .answer_lost = 80,
                       .late_commit = 20,
                       .throttled = 10,
                       .slow = 50,
                       .watch_cut = 20,
                       .watch_gone = 300,
                       .watch_stalled = 10};
    world_.after(turbulent, [this] { world_.faults() = {}; });
    cast_.calm += turbulent + recovery;
  }

  void start(std::size_t replica) {
    jobs::MachineSettings settings;
    settings.pending_timeout = cast_.default_timeout.value_or(jobs::no_pending_timeout);
    replicas_[replica].emplace(world_, std::vector{kind_}, jobs::default_types(), settings);
    replicas_[replica]->on_send = [this, replica, lists = std::make_shared<Lists>()](Sending& sending,
                                                                                     World::Reply& reply) {
      for (Job& job : cast_.jobs) {
        const ObjectPtr stored = world_.api().find(job_resource, {home, job.name});
        if (!stored) continue;
        const std::string& target = sending.request.target;
        if (target.contains("/pods?") && target.contains(uid_of(*stored))) follow_list(job, lists, sending, reply);
        if (target.contains("/jobs/" + job.name + "/status"))
          follow_failure(job, replica, lists->try_emplace(&job, never).first->second, sending);
      }
    };
    assign_roles();
  }

  void follow_list(Job& job, const std::shared_ptr<Lists>& lists, Sending& sending, World::Reply& reply) {
    const auto read_at = std::make_shared<WallTime>();
    sending.before_commit = [this, &job, read_at] {
      *read_at = world_.wall();
      if (job.pod_start != PodStart::after_list || job.runs.empty()) return;
      world_.after(milliseconds{1}, [this, &job, run = job.runs.size() - 1] { controller_.start_container(job, run); });
    };
    reply = [&job, lists, read_at, reply](const Result<kube::Response>& response) {
      if (response && response->status == 200) (*lists)[&job] = *read_at;
      reply(response);
    };
  }

  void follow_failure(Job& job, std::size_t replica, WallTime listed, Sending& sending) {
    sending.before_commit = [&job, listed] {
      if (job.runs.back().failed == never) job.runs.back().listed = listed;
    };
    if (world_.rng().chance(200)) plan_restart(replica, Duration{0});  // the replica never sees the response
  }

  void plan_restart(std::size_t replica, Duration delay) {
    if (!cast_.has_faults || world_.elapsed() + delay >= turbulent) return;
    world_.after(delay, [this, replica] {
      if (!replicas_[replica]) return;
      replicas_[replica].reset();
      ++outcome_.crashes;
      world_.count_harm();
      world_.after(world_.rng().between(seconds{1}, seconds{20}), [this, replica] { start(replica); });
      if (leader_ != replica) return;
      leader_.reset();
      world_.after(world_.rng().between(seconds{1}, seconds{15}), [this, replica] {
        leader_ = 1 - replica;
        assign_roles();
      });
    });
  }

  void assign_roles() {
    for (std::size_t replica = 0; replica < replicas_.size(); ++replica)
      if (replicas_[replica]) replicas_[replica]->lead(cast_.both_lead || leader_ == replica);
  }

  void on_commit(const Commit& commit) {
    operator_.on_commit(commit);
    for (auto& replica : replicas_)
      if (replica) replica->on_commit(commit);
    if (commit.resource != job_resource) return;
    Job& job = *std::ranges::find(cast_.jobs, commit.object.name, &Job::name);
    controller_.wake(job);
    if (!commit.before) return;
    if ((*commit.before)["spec"]["suspend"] == true && (*commit.after)["spec"]["suspend"] == false) begin_run(job);
    if (kube::condition_of(*commit.after, "FailureTarget") != nullptr)
      job.runs.back().failed = std::min(job.runs.back().failed, commit.when);
  }

  void begin_run(Job& job) {
    job.runs.push_back({.started = world_.wall()});
    ++outcome_.grants;
    for (std::size_t replica = 0; job.timeout && replica < replicas_.size(); ++replica)
      if (world_.rng().chance(400)) plan_restart(replica, *job.timeout + world_.rng().between(seconds{-4}, seconds{2}));
    if (!job.suspended_after || job.runs.size() > 1) return;
    world_.after(*job.suspended_after, [this, &job] {
      if (job.finished != never) return;
      job.runs.back().suspended = world_.wall();
      world_.command("user", kube::merge_patch(job_resource, {home, job.name}, {{"spec", {{"suspend", true}}}}));
    });
  }

  World world_;
  Cast cast_;
  const core::KindDeclaration kind_ = semaphore_kind().declaration;
  SimOperator operator_{world_, 1, kind_, [](const auto&) {}};
  JobController controller_{world_, cast_};
  std::array<std::optional<needs::SimJobs>, 2> replicas_;
  std::optional<std::size_t> leader_ = 0;  // absent until the standby takes over
  Outcome outcome_;
};

}  // namespace

Played play(std::uint64_t seed) {
  return Play(seed).run();
}

}  // namespace konductor::sim::pending
