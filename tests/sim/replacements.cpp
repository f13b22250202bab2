#include "tests/sim/replacements.hpp"

#include "kube/values/json_fields.hpp"
#include "tests/sim/crew.hpp"
#include "tests/sim/kinds.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <set>

namespace konductor::sim {
namespace {

class Replacements {
 public:
  explicit Replacements(std::uint64_t seed) : world_(seed), chaos_(world_.rng().fork()) {}

  std::vector<std::string> run() {
    world_.serve(kind_, {});
    world_.api().serve({.resource = jobs_, .kind = "Job", .status_subresource = true, .selectable = {}, .rules = {}});
    world_.api().observe([this](const Commit& commit) { on_commit(commit); });
    if (chaos_.chance(700)) world_.faults() = rough_weather;
    create(kind_.primitive_resource(), kind_.names.kind, {{"name", "all"}}, {{"expected", workers_}});
    const Json policy = waits_for_end_ ? "Failed" : "TerminatingOrFailed";
    job_uid_ = create(jobs_, "Job", {{"name", "load"}}, {{"completions", workers_}, {"podReplacementPolicy", policy}});
    crew_.start(static_cast<int>(chaos_.between(1, 3)));
    for (int worker = 1; worker < workers_; ++worker)
      world_.after(chaos_.between(Seconds{1}, Seconds{15}), [this, worker] { start_pod(worker); });
    world_.after(chaos_.between(Seconds{30}, turbulence), [this] { start_pod(/*worker=*/0); });
    disturb();
    run_until(turbulence);
    world_.faults() = {};
    world_.heal();
    crew_.quieten();
    run_until(turbulence + Seconds{150});
    if (!is_open_) violations_.emplace_back("all workers have arrived, and the Barrier stays shut");
    return violations_;
  }

 private:
  using Json = nlohmann::json;
  using Seconds = std::chrono::seconds;
  using Milliseconds = std::chrono::milliseconds;
  static constexpr Seconds turbulence{50};
  static constexpr const char* home = "team-a";

  void run_until(Duration end) {
    while (violations_.empty() && world_.step(end)) {
    }
  }

  /// Returns the UID of the new object.
  std::string create(const kube::Resource& resource, const std::string& kind, const Json& metadata, const Json& spec) {
    const auto version = resource.group.empty() ? resource.version : resource.group + "/" + resource.version;
    const Json object = {{"apiVersion", version}, {"kind", kind}, {"metadata", metadata}, {"spec", spec}};
    world_.command("user", kube::create(resource, home, object));
    return uid_of(*world_.api().find(resource, {home, kube::text_at(metadata, "name")}));
  }

  void start_pod(int worker) {
    const auto name = fmt::format("load-{:05}", ++pods_);
    const Json owner = {{"apiVersion", is_job_ ? "batch/v1" : "apps/v1"},
                        {"kind", is_job_ ? "Job" : "ReplicaSet"},
                        {"name", "load"},
                        {"uid", job_uid_},
                        {"controller", true}};
    const auto uid =
        create(pod_type_, "Pod", {{"name", name}, {"ownerReferences", Json::array({owner})}}, Json::object());
    arrived_.insert(worker);
    create(kind_.claim_resource(), kind_.claim.kind, {{"name", name}},
           {{kind_.primitive_field, "all"}, {"holder", name}, {"pod", {{"name", name}, {"uid", uid}}}});
    const Duration lifetime = chaos_.between(Milliseconds{5}, Milliseconds{8000});
    if (world_.elapsed() + lifetime < turbulence && chaos_.chance(600))
      return world_.after(lifetime, [this, worker, name] { replace(worker, name); });
    if (is_job_ && chaos_.chance(600)) world_.after(lifetime, [this, name] { succeed(name); });
  }

  void replace(int worker, const std::string& pod) {
    if (chaos_.chance(600)) crew_.stall_pods(chaos_.between(Seconds{1}, Seconds{10}));
    const bool is_deleted = chaos_.chance(500);
    const Json deletion = {{"metadata", {{"deletionTimestamp", kube::to_rfc3339(world_.wall())}}}};
    if (is_deleted) world_.command("user", kube::merge_patch(pod_type_, {home, pod}, deletion));
    if (is_deleted && !waits_for_end_) {  // it is replaced while it terminates, and then exits with 0
      world_.after(chaos_.between(Milliseconds{1}, Milliseconds{5000}), [this, pod] { set_phase(pod, "Succeeded"); });
    } else {
      set_phase(pod, "Failed");
    }
    count_in_job("failed");
    if (is_deleted) world_.after(Seconds{5}, [this, pod] { remove(pod); });
    world_.after(chaos_.between(Milliseconds{1}, Milliseconds{200}), [this, worker] { start_pod(worker); });
  }

  void succeed(const std::string& pod) {
    set_phase(pod, "Succeeded");
    count_in_job("succeeded");
    // Once the claim records the success, the Pod may be cleaned up.
    world_.after(chaos_.between(Seconds{1}, Seconds{10}), [this, pod] {
      const auto* condition =
          kube::condition_of(*world_.api().find(kind_.claim_resource(), {home, pod}), "Participant");
      if (condition != nullptr && kube::text_at(*condition, "reason") == "PodFinished") remove(pod);
    });
  }

  void set_phase(const std::string& pod, const char* phase) {
    world_.command("kubelet", kube::merge_patch(pod_type_, {home, pod}, {{"status", {{"phase", phase}}}}, "status"));
  }

  void remove(const std::string& pod) { world_.command("kubelet", kube::delete_object(pod_type_, {home, pod}, {})); }

  void count_in_job(const std::string& outcome) {
    const auto before = kube::integer_at(*world_.api().find(jobs_, {home, "load"}), "status." + outcome).value_or(0);
    world_.command("job-controller",
                   kube::merge_patch(jobs_, {home, "load"}, {{"status", {{outcome, before + 1}}}}, "status"));
  }

  void disturb() {
    if (world_.elapsed() >= turbulence) return;
    Rng rng = chaos_.fork();
    crew_.disturb(rng);
    world_.after(chaos_.between(Seconds{1}, Seconds{10}), [this] { disturb(); });
  }

  void on_commit(const Commit& commit) {
    crew_.on_commit(commit);
    if (is_open_ || commit.resource != kind_.primitive_resource() || !commit.after) return;
    is_open_ = kube::text_at(*commit.after, "status.phase") == kind_.wait.open_phase;
    if (is_open_ && std::ssize(arrived_) < workers_)
      violations_.push_back(fmt::format("it opens when {} of {} workers have arrived", arrived_.size(), workers_));
  }

  const kube::Resource pod_type_{"", "v1", "pods"};
  const kube::Resource jobs_{"batch", "v1", "jobs"};
  const core::KindDeclaration kind_ = barrier_kind().declaration;
  World world_;
  Rng chaos_;
  Crew crew_{world_, kind_};
  const std::int64_t workers_ = chaos_.between(2, 5);
  const bool is_job_ = chaos_.chance(700);
  const bool waits_for_end_ = is_job_ && chaos_.chance(400);
  std::string job_uid_;
  int pods_ = 0;
  std::set<int> arrived_;
  bool is_open_ = false;
  std::vector<std::string> violations_;
};

}  // namespace

std::vector<std::string> play_replacements(std::uint64_t seed) {
  return Replacements(seed).run();
}

}  // namespace konductor::sim
