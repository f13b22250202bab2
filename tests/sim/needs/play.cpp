#include "tests/sim/needs/play.hpp"

#include "jobs/workloads/pod.hpp"
#include "kube/values/json_fields.hpp"
#include "tests/sim/needs/judges.hpp"
#include "tests/sim/needs/sim_jobs.hpp"
#include "tests/sim/needs/sim_run.hpp"
#include "tests/sim/needs/windows.hpp"
#include "tests/sim/oracle.hpp"
#include "tests/sim/sim_operator.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace konductor::sim::needs {
namespace {

using nlohmann::json;
using std::chrono::seconds;

constexpr Duration turbulent = seconds{90};
constexpr Duration longest = std::chrono::hours{1};

const kube::Resource& job_type() {
  return jobs::default_types().front().resource;
}

json job_for(const Cast& cast, const Work& work) {
  json annotations = {{jobs::priority_annotation, std::to_string(work.priority)},
                      {jobs::on_replace_annotation, "Cancel"}};
  // With one key the Job names it for all its needs, also for those that take none.
  const bool shares_key = std::ranges::count(work.uses, "", &Use::key) == std::ssize(work.uses) - 1;
  std::string items;
  for (const Use& use : work.uses) {
    const Object& object = cast.objects[use.object];
    items += fmt::format("{}/{}{},", object.kind().display_name(), object.name,
                         use.units > 1 ? "=" + std::to_string(use.units) : "");
    if (use.reads) items += "mode=Read,";
    if (!use.key.empty() && shares_key) annotations["sync.konductor.io/key"] = use.key;
    if (!use.key.empty() && !shares_key) items += "key=" + use.key + ",";
  }
  annotations[jobs::for_annotation] = items;
  return {{"apiVersion", "batch/v1"},
          {"kind", "Job"},
          {"metadata", {{"name", work.name}, {"labels", {{jobs::wait_label, "true"}}}, {"annotations", annotations}}},
          {"spec", {{"suspend", true}}}};
}

json pod_for(const Cast& cast, const Work& work) {
  json annotations = job_for(cast, work)["metadata"]["annotations"];
  annotations.erase(jobs::on_replace_annotation);
  if (work.holds_until_ready) annotations[jobs::until_annotation] = "Ready";
  return {{"apiVersion", "v1"},
          {"kind", "Pod"},
          {"metadata", {{"name", work.name}, {"annotations", annotations}}},
          {"spec", {{"schedulingGates", json::array({{{"name", jobs::wait_gate}}})}}}};
}

void note_life(const Commit& commit, const core::Claim& claim, ClaimLife& life) {
  const json& object = commit.after ? *commit.after : *commit.before;
  if (!commit.before)
    life = {claim.spec.holder, kube::text_at(object, "spec.key"), claim.spec.units, claim.spec.priority};
  const auto note = [&commit](WallTime& first, bool is_so) { first = is_so ? std::min(first, commit.when) : first; };
  if (claim.spec.intent == core::Intent::announce) life.asked = ClaimLife::never;
  note(life.asked, claim.spec.intent != core::Intent::announce);
  note(life.reserved, claim.status.is_reserved);
  note(life.succeeded, claim.spec.outcome == "Succeeded");
  life.is_deleted = !commit.after;
  note(life.ended, !commit.after || is_terminal(claim.status.phase));
}

void note_grants(const Commit& commit, Object& object) {
  for (const json& entry : newly_recorded(commit)) {
    ClaimLife& life = object.claims.at(entry.at("uid").get<std::string>());
    life.granted = commit.when;
    life.token = entry.at("token").get<std::int64_t>();
    life.given = entry.value("given", "");
    if (object.sort == Sort::rate || object.sort == Sort::window)
      life.dated = kube::parse_rfc3339(entry.value("at", "")).value();
  }
}

/// The programs of one world. It plays the users, the Job controller and the kubelet itself.
class Play {
 public:
  Play(std::uint64_t seed, Typo typo, const std::function<Cast(World&)>& draw)
      : world_(seed), cast_(draw(world_)), typo_(std::move(typo)) {
    for (Object& object : cast_.objects) create(object);
    serve_workloads(job_type(), "Job");
    serve_workloads(jobs::pod_type().resource, "Pod");
    world_.api().observe([this](const Commit& commit) { on_commit(commit); });
    for (auto& one : operators_) one.start();
    jobs_.emplace(world_, kinds_, jobs::default_types());
    if (has_pods()) pods_[0].emplace(world_, kinds_, jobs::pod_types());
    if (has_pods() && cast_.has_faults) plan_faults_of_pods();
    for (Work& work : cast_.works) world_.after(seconds{3} + work.arrives, [this, &work] { submit(work); });
    if (cast_.has_faults) plan_faults();
  }

  Outcome run(bool with_writes) {
    const auto has_ended = [](const Work& work) { return work.ended.has_value(); };
    while (!std::ranges::all_of(cast_.works, has_ended) && world_.step(longest)) {
    }
    // The claims of Pods must go, also if a program is still away.
    Duration last = has_pods() ? std::max(world_.elapsed(), 2 * turbulent) + turbulent : world_.elapsed();
    for (const Object& object : cast_.objects)
      for (const Pause& pause : object.pauses) last = std::max(last, seconds{3} + pause.arrives);
    while (world_.step(last + seconds{5})) {
    }
    outcome_.violations = broken_promises(cast_);
    outcome_.trace = (with_writes ? outcome_.trace : "") + story_of(cast_);
    outcome_.operations = world_.requests();
    outcome_.faults = world_.harm();
    return outcome_;
  }

  [[nodiscard]] const Cast& cast() const { return cast_; }

 private:
  void serve_workloads(const kube::Resource& resource, const std::string& kind) {
    const UpdateRule admission = [this](const json& before, const json& after) {
      const Work& work = work_called(kube::text_at(before, "metadata.name"));
      if (!work.is_refused(world_.wall())) return "";
      const bool changes =
          before["spec"] != after["spec"] || (work.refusal->of_each_write && before["metadata"] != after["metadata"]);
      return changes ? "not now" : "";
    };
    world_.api().serve({.resource = resource,
                        .kind = kind,
                        .status_subresource = true,
                        .selectable = {"status.phase"},
                        .rules = {admission}});
  }

  void create(Object& object) {
    const auto& kind = object.kind();
    if (!std::ranges::contains(kinds_, kind.display_name(), &core::KindDeclaration::display_name)) {
      world_.serve(kinds_.emplace_back(kind), {});
      operators_.emplace_back(world_, static_cast<int>(kinds_.size()), kind, [](const auto&) {}).lead(true);
    }
    create(kind.primitive_resource(), kind.names.kind, object.name, object.spec());
    if (!object.overrides.empty()) world_.after(object.resumes, [this, &object] { resume_keys(object); });
    for (const Pause& pause : object.pauses)
      world_.after(seconds{3} + pause.arrives, [this, &object, &pause] { submit(object, pause); });
  }

  void create(const kube::Resource& resource, const std::string& kind, const std::string& name, const json& spec) {
    std::string text = spec.dump();
    if (const auto at = text.find(typo_.meant); at != std::string::npos)
      text.replace(at, typo_.meant.size(), typo_.written);
    const json manifest = {{"apiVersion", resource.group + "/" + resource.version},
                           {"kind", kind},
                           {"metadata", {{"name", name}}},
                           {"spec", json::parse(text)}};
    world_.command("user", kube::create(resource, home, manifest));
  }

  void resume_keys(Object& object) {
    object.resumed = world_.wall();
    json overrides;
    for (const auto& [key, permits] : object.overrides)
      overrides.push_back({{"key", key}, {"permits", object.limit_of(key, object.resumed)}});
    world_.command("user", kube::merge_patch(object.kind().primitive_resource(), {home, object.name},
                                             {{"spec", {{"perKey", {{"overrides", overrides}}}}}}));
  }

  void submit(const Object& object, const Pause& pause) {
    json spec = {{"rateLimit", object.name},
                 {"holder", pause.name},
                 {"ttl", "1h"},
                 {"pause", fmt::format("{}s", pause.seconds)}};
    if (!pause.key.empty()) spec["key"] = pause.key;
    create(object.kind().claim_resource(), object.kind().claim.kind, pause.name, spec);
  }

  void submit(Work& work) {
    if (work.is_job) {
      work.created = world_.wall();
      world_.command("user", kube::create(job_type(), home, job_for(cast_, work)));
    } else if (work.is_pod) {
      work.created = world_.wall();
      world_.command("user", kube::create(jobs::pod_type().resource, home, pod_for(cast_, work)));
    } else {
      runs_.emplace_back(world_, cast_, work);
    }
  }

  void plan_faults() {
    Rng& rng = world_.rng();
    world_.faults() = {.request_lost = 20,
                       .answer_lost = 20,
                       .throttled = 10,
                       .watch_cut = 20,
                       .watch_gone = 300,
                       .watch_stalled = 10};
    world_.after(turbulent, [this] { world_.faults() = {}; });
    for (auto left = rng.between(1, 6); left > 0; --left)
      world_.after(rng.between(Duration{0}, turbulent), [this] { crash_one(); });
    if (!has_refusals()) return;
    second_jobs_.emplace(world_, kinds_, jobs::default_types());
    world_.after(turbulent, [this] { second_jobs_.reset(); });
  }

  [[nodiscard]] bool has_refusals() const {
    return std::ranges::any_of(cast_.works, [](const Work& work) { return work.refusal.has_value(); });
  }
  [[nodiscard]] bool has_pods() const { return std::ranges::any_of(cast_.works, &Work::is_pod); }

  /// `konductor pods` crashes, a second one leads beside it, and people delete Pods that wait or run.
  void plan_faults_of_pods() {
    Rng& rng = world_.rng();
    if (rng.chance(500) || has_refusals()) pods_[1].emplace(world_, kinds_, jobs::pod_types());
    world_.after(turbulent, [this] { pods_[1].reset(); });
    for (auto left = rng.between(0, 3); left > 0; --left) {
      const Duration at = rng.between(Duration{0}, turbulent);
      world_.after(at, [this] { pods_[0].reset(); });
      world_.after(at + rng.between(seconds{1}, seconds{30}),
                   [this] { pods_[0].emplace(world_, kinds_, jobs::pod_types()); });
    }
    for (Work& work : cast_.works) {
      if (!work.is_pod || rng.chance(800)) continue;
      world_.after(work.arrives + rng.between(seconds{4}, seconds{30}), [this, &work] {
        work.failure = "deleted";
        if (!work.ended) work.ended = world_.wall();
        world_.command("user", kube::delete_object(jobs::pod_type().resource, {home, work.name}, {}));
      });
    }
  }

  void crash_one() {
    Rng& rng = world_.rng();
    const auto one_of = [&rng](auto& all) {
      return &all[static_cast<std::size_t>(rng.between(0, std::ssize(all) - 1))];
    };
    const Duration away = rng.between(Duration{0}, seconds{rng.chance(200) ? 90 : 15});
    world_.count_harm();
    if (jobs_ && rng.chance(400)) {
      jobs_.reset();
      world_.after(away, [this] { jobs_.emplace(world_, kinds_, jobs::default_types()); });
    } else if (!runs_.empty() && rng.chance(400)) {
      one_of(runs_)->kill();
    } else if (auto* one = one_of(operators_); one->running()) {
      one->crash();
      world_.after(away, [one] { one->start(); });
    }
  }

  void on_commit(const Commit& commit) {
    for (auto& one : operators_) one.on_commit(commit);
    for (auto& one : runs_) one.on_commit(commit);
    if (jobs_) jobs_->on_commit(commit);
    if (second_jobs_) second_jobs_->on_commit(commit);
    for (auto& one : pods_)
      if (one) one->on_commit(commit);
    if (commit.resource == jobs::pod_type().resource && commit.after)
      run_pod(work_called(commit.object.name), *commit.after);
    if (commit.resource == job_type()) control_job(work_called(commit.object.name), *commit.after);
    for (const auto& kind : kinds_) {
      if (commit.resource == kind.claim_resource()) note_claim(commit, kind);
      if (commit.resource == kind.primitive_resource()) note_grants(commit, object_called(commit.object.name));
    }
  }

  void control_job(Work& work, const json& job) {
    const auto finish = [this, &work](const char* condition) {
      if (work.ended) return;
      work.ended = world_.wall();
      const json conditions = json::array({{{"type", condition}, {"status", "True"}}});
      world_.command("job-controller", kube::merge_patch(job_type(), {home, work.name},
                                                         {{"status", {{"conditions", conditions}}}}, "status"));
    };
    if (kube::condition_of(job, jobs::failing_condition) != nullptr)
      return world_.after(Duration{1000}, [finish] { finish("Failed"); });
    if (kube::condition_of(job, "Complete") != nullptr && !work.ended) work.ended = world_.wall();
    if (work.started || job["spec"]["suspend"] == true) return;
    work.started = world_.wall();
    world_.after(work.takes, [finish] { finish("Complete"); });
  }

  void run_pod(Work& work, const json& pod) {
    if (work.started || kube::find_path(pod, "spec.schedulingGates") != nullptr) return;
    work.started = world_.wall();
    world_.after(work.takes, [this, &work] {
      if (work.ended) return;
      work.ended = world_.wall();
      json status = {{"phase", work.holds_until_ready ? "Running" : "Succeeded"}};
      if (work.holds_until_ready) status["conditions"].push_back({{"type", "Ready"}, {"status", "True"}});
      world_.command("kubelet",
                     kube::merge_patch(jobs::pod_type().resource, {home, work.name}, {{"status", status}}, "status"));
    });
  }

  void note_claim(const Commit& commit, const core::KindDeclaration& kind) {
    const auto claim = core::parse_claim(commit.after ? *commit.after : *commit.before, kind).value();
    const auto& status = claim.status;
    outcome_.trace +=
        fmt::format("{} {}: {} on {}: {} {} {}\n", kube::to_rfc3339_micro(commit.when), commit.actor, claim.spec.holder,
                    claim.spec.primitive.name, commit.after ? to_string(status.phase) : "deleted", status.reason,
                    claim.spec.intent == core::Intent::acquire ? "" : "(intent)");
    Object& object = object_called(claim.spec.primitive.name);
    ClaimLife& life = object.claims[claim.metadata.uid];
    note_life(commit, claim, life);
    life.is_done_already = is_done_already(claim, kind);
    if (const auto pause = std::ranges::find(object.pauses, life.name, &Pause::name); pause != object.pauses.end()) {
      life.pause = seconds{pause->seconds};
      return;
    }
    Work& work = work_called(claim.spec.holder.substr(claim.spec.holder.find('/') + 1));
    if (!work.created) work.created = commit.when;
    if (!commit.after && core::holds(status.phase) && (commit.actor == "jobs" || commit.actor == "pods"))
      life.was_freed_unmarked = may_start_with(work, claim);
    if (!commit.before || !commit.after || kube::text_at(*commit.before, "status.phase") == to_string(status.phase))
      return;
    if (is_superseded(claim) && !work.superseded) work.superseded = commit.when;
    if (is_done_already(claim, kind)) work.is_done_already = true;
    Use& use = *std::ranges::find(work.uses, claim.spec.primitive.name,
                                  [this](const Use& one) { return cast_.objects[one.object].name; });
    if (status.phase == core::Phase::finished && status.reason == core::grant_unused) use.charges.pop_back();
    if (status.phase != core::Phase::granted) return;
    use.charges.push_back(commit.when);
    ++outcome_.grants;
  }

  [[nodiscard]] bool may_start_with(const Work& work, const core::Claim& claim) const {
    const auto& type = work.is_pod ? jobs::pod_type() : jobs::default_types().front();
    const auto stored = world_.api().find(type.resource, {home, work.name});
    if (!stored) return false;
    const auto job = jobs::parse_workload(*stored, type).value();
    return job.is_waiting() && !job.annotation(jobs::started_annotation).contains(claim.metadata.uid);
  }

  Work& work_called(const std::string& name) { return *std::ranges::find(cast_.works, name, &Work::name); }
  Object& object_called(const std::string& name) { return *std::ranges::find(cast_.objects, name, &Object::name); }

  World world_;
  Cast cast_;
  Typo typo_;
  std::vector<core::KindDeclaration> kinds_;
  std::deque<SimOperator> operators_;  // one for each kind
  std::optional<SimJobs> jobs_;
  std::optional<SimJobs> second_jobs_;  // leads at the same time
  std::array<std::optional<SimJobs>, 2> pods_;
  std::deque<SimRun> runs_;
  Outcome outcome_;
};

Cast draw_random(std::uint64_t seed, Rng& rng) {
  return seed % 20 == 19 ? draw_tenants(rng) : draw_cast(rng);
}

}  // namespace

Outcome play(std::uint64_t seed, bool with_writes, const Typo& typo) {
  return Play(seed, typo, [seed](World& world) { return draw_random(seed, world.rng()); }).run(with_writes);
}

Outcome play_with_windows(std::uint64_t seed, bool with_writes, const Typo& typo) {
  const auto draw = [seed](World& world) {
    Cast cast = draw_random(seed, world.rng());
    add_windows(world.rng(), world.wall(), cast);
    return cast;
  };
  return Play(seed, typo, draw).run(with_writes);
}

Played play_cast(std::uint64_t seed, const std::function<Cast(WallTime)>& draw) {
  Play play(seed, {}, [&draw](World& world) { return draw(world.wall()); });
  Outcome outcome = play.run(/*with_writes=*/false);
  return {std::move(outcome), play.cast()};
}

}  // namespace konductor::sim::needs
