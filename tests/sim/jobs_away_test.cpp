#include "jobs/controller/workload_machine.hpp"
#include "operator/engine/kind_machine.hpp"
#include "tests/sim/api_model.hpp"
#include "tests/support/objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace konductor::sim {
namespace {

using kube::Duration;
using kube::ViewEvent;
using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using namespace std::chrono_literals;

const kube::Resource widgets{"sync.konductor.io", "v1", "widgets"};
const kube::Resource tickets{"sync.konductor.io", "v1", "tickets"};
const kube::Resource jobs_type{"batch", "v1", "jobs"};
const kube::Resource pods{"", "v1", "pods"};

/// The operator and `konductor jobs`, on the model of the API server. The test plays the Job controller and the Pods.
/// Each Job has one Pod, and asks for a unit of widget w unless it names others. There are the namespaces ns, team-a
/// and team-b.
class Cluster {
 public:
  explicit Cluster(std::int64_t limit, unsigned seed = 0, const core::KindDeclaration& kind = test::widgets())
      : random_(seed * 2654435761U + 1), kind_(kind), operator_(kind, {}) {
    api_.serve({.resource = namespaces, .kind = "Namespace", .namespaced = false, .selectable = {}, .rules = {}});
    api_.serve({.resource = widgets, .kind = "Widget", .status_subresource = true, .selectable = {}, .rules = {}});
    api_.serve({.resource = tickets, .kind = "Ticket", .status_subresource = true, .selectable = {}, .rules = {}});
    api_.serve({.resource = jobs_type, .kind = "Job", .selectable = {}, .rules = {}});
    api_.serve({.resource = pods, .kind = "Pod", .selectable = {"status.phase"}, .rules = {}});
    api_.serve({.resource = {"", "v1", "events"}, .kind = "Event", .selectable = {}, .rules = {}});
    api_.observe([this](const Commit& commit) { commits_.push_back(commit); });
    tell_time();
    for (const char* name : {"ns", "team-a", "team-b"})
      create(namespaces, {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", name}}}}, "");
    create_widget("w", limit);
    commits_.clear();
    list(widgets, [this](const ViewEvent& event) { operator_.on_primitive(event, now_); });
    list(tickets, [this](const ViewEvent& event) { operator_.on_claim(event, now_); });
    list(pods, [this](const ViewEvent& event) { operator_.on_pod(event, now_); });
    list(namespaces, [this](const ViewEvent& event) { operator_.on_namespace(event, now_); });
    operator_.lead(true, now_);
  }

  void start_program() {
    flush();
    program_ = std::make_unique<jobs::WorkloadMachine>(std::vector{kind_});
    list(jobs_type, [this](const ViewEvent& event) { program_->on_workload(event); });
    ViewEvent missing;
    missing.kind = ViewEvent::Kind::failed;
    missing.code = Errc::not_installed;
    program_->on_workload(missing, 1);
    list(tickets, [this](const ViewEvent& event) { program_->on_claim(0, event); });
    if (watches_widgets()) list(widgets, [this](const ViewEvent& event) { program_->on_primitive(0, event); });
    program_->lead(true);
  }
  void kill_program() { program_.reset(); }
  /// From now on the program is killed at about one of so many requests, before it gets the answer.
  void kill_often(unsigned one_of) { one_of_ = one_of; }

  void create_widget(const std::string& name, std::int64_t limit) {
    limits_[name] = limit;
    // The TTL is short, so that a claim that had one would end.
    create(widgets, {{"apiVersion", "sync.konductor.io/v1"},
                     {"kind", "Widget"},
                     {"metadata", {{"name", name}}},
                     {"spec", {{"limit", limit}, {"ttl", "5s"}}}});
  }

  void create_job_for(const std::string& name, const std::vector<std::string>& needed) {
    std::string items;
    for (const auto& widget : needed) items += "widget/" + widget + ",";
    create_job(name, "ns",
               {{"labels", {{"sync.konductor.io/wait", "true"}}}, {"annotations", {{"sync.konductor.io/for", items}}}});
    widgets_[name] = needed;
  }
  void create_job(const std::string& name) {
    create_job(name, "ns", {{"labels", {{"sync.konductor.io/widget", "w"}}}});
  }
  /// The Job is in another namespace than widget w.
  void create_job_elsewhere(const std::string& name, const std::string& ns) {
    create_job(name, ns,
               {{"labels", {{"sync.konductor.io/wait", "true"}}},
                {"annotations", {{"sync.konductor.io/for", "widget/ns/w"}}}});
  }
  /// From now on widget w serves all namespaces.
  void share_widget() {
    const json shared = {{"spec", {{"allowedNamespaces", {{"from", "All"}}}}}};
    ASSERT_EQ(api_.handle(kube::merge_patch(widgets, {"ns", "w"}, shared)).status, 200);
  }
  /// The Pod of the Job works on for five seconds.
  void delete_job(const std::string& name) {
    api_.handle(kube::delete_object(jobs_type, {"ns", name}, {}));
    if (const auto pod = ends_.find({"ns", name}); pod != ends_.end())
      pod->second = std::min(pod->second, now_.mono + 5s);
  }

  void pass(Duration time, Duration step = 250ms) {
    for (const auto end = now_.mono + time; now_.mono < end;) {
      now_.mono += step;
      now_.server += step;
      tell_time();
      play_jobs();
      work();
      auto free = limits_;
      for (const auto& [job, unused] : ends_)
        for (const auto& widget : widgets_.at(job.name)) ASSERT_GE(--free.at(widget), 0) << "widget " << widget;
    }
  }

  [[nodiscard]] const std::vector<std::string>& started() const { return started_; }
  [[nodiscard]] bool has_started(const std::string& job) const { return std::ranges::contains(started_, job); }
  [[nodiscard]] std::size_t count(const kube::Resource& type) const { return api_.objects(type).size(); }
  [[nodiscard]] std::size_t running() const { return ends_.size(); }

 private:
  template <typename Feed>
  void list(const kube::Resource& type, const Feed& feed) {
    ViewEvent event;
    feed(event);  // the list begins
    for (const auto& object : api_.objects(type)) feed(about(ViewEvent::Kind::apply, object));
    event.kind = ViewEvent::Kind::synced;
    event.resource_version = std::to_string(api_.revision());
    feed(event);
  }

  static ViewEvent about(ViewEvent::Kind kind, const ObjectPtr& object) {
    ViewEvent event;
    event.kind = kind;
    event.object = object;
    event.resource_version = (*object)["metadata"]["resourceVersion"].get<std::string>();
    return event;
  }

  void create(const kube::Resource& type, const json& object, const std::string& ns = "ns") {
    ASSERT_EQ(api_.handle(kube::create(type, ns, object)).status, 201) << object;
  }
  void create_job(const std::string& name, const std::string& ns, json metadata) {
    metadata["name"] = name;
    widgets_[name] = {"w"};
    create(jobs_type,
           {{"apiVersion", "batch/v1"}, {"kind", "Job"}, {"metadata", metadata}, {"spec", {{"suspend", true}}}}, ns);
  }
  /// The program looks at widgets only if they grant nothing.
  [[nodiscard]] bool watches_widgets() const { return kind_.mode != core::Mode::granted; }
  void tell_time() { api_.set_time(now_.server, now_.mono.time_since_epoch()); }

  /// Passes on what the watches show.
  void flush() {
    for (const auto& commit : std::exchange(commits_, {})) {
      const auto event =
          commit.after ? about(ViewEvent::Kind::apply, commit.after) : about(ViewEvent::Kind::remove, commit.before);
      if (commit.resource == widgets) operator_.on_primitive(event, now_);
      if (commit.resource == tickets) operator_.on_claim(event, now_);
      if (program_ && commit.resource == jobs_type) program_->on_workload(event);
      if (program_ && commit.resource == tickets) program_->on_claim(0, event);
      if (program_ && commit.resource == widgets && watches_widgets()) program_->on_primitive(0, event);
    }
  }

  void work() {
    for (bool busy = true; busy;) {
      flush();
      const auto of_operator = operator_.work(now_);
      for (const auto& out : of_operator) operator_.on_response(out.id, api_.handle(out.request, "operator"), now_);
      const auto of_program = program_ ? program_->work(now_) : std::vector<jobs::Outgoing>{};
      for (const auto& out : of_program) {
        const auto answer = api_.handle(out.request, "jobs");
        if (one_of_ > 0 && pick(one_of_) == 0) {
          start_program();
          break;
        }
        program_->on_response(out.id, answer, now_);
      }
      busy = !of_operator.empty() || !of_program.empty() || !commits_.empty();
    }
  }

  /// Creates a Pod for each Job that may run, and ends those whose time is over.
  void play_jobs() {
    for (const auto& job : api_.objects(jobs_type)) {
      const json& metadata = (*job)["metadata"];
      const kube::NamespacedName name{metadata["namespace"].get<std::string>(), metadata["name"].get<std::string>()};
      if ((*job)["spec"]["suspend"] == true || job->contains("status") || ends_.contains(name)) continue;
      const json labels = {{"batch.kubernetes.io/controller-uid", metadata["uid"]}};
      create(pods,
             {{"apiVersion", "v1"},
              {"kind", "Pod"},
              {"metadata", {{"name", name.name}, {"labels", labels}}},
              {"status", {{"phase", "Running"}}}},
             name.ns);
      ends_[name] = now_.mono + 60s;
      started_.push_back(name.name);
    }
    for (auto pod = ends_.begin(); pod != ends_.end();) {
      if (now_.mono < pod->second) {
        ++pod;
        continue;
      }
      const auto& name = pod->first;
      api_.handle(kube::merge_patch(pods, name, {{"status", {{"phase", "Succeeded"}}}}));
      const json complete = {{"type", "Complete"}, {"status", "True"}};
      api_.handle(kube::merge_patch(jobs_type, name, {{"status", {{"conditions", json::array({complete})}}}}));
      pod = ends_.erase(pod);
    }
  }

  std::size_t pick(std::size_t below) {
    random_ = random_ * 1664525U + 1013904223U;
    return static_cast<std::size_t>(random_ >> 16U) % below;
  }

  std::map<std::string, std::int64_t> limits_;               // by widget
  std::map<std::string, std::vector<std::string>> widgets_;  // that each Job needs
  unsigned random_;
  unsigned one_of_ = 0;
  kube::Now now_{kube::MonoTime{50s}, kube::WallTime{3000s}};
  const core::KindDeclaration kind_;
  ApiModel api_;
  engine::KindMachine operator_;
  std::unique_ptr<jobs::WorkloadMachine> program_;
  std::vector<Commit> commits_;
  std::map<kube::NamespacedName, kube::MonoTime> ends_;  // when the Pods that run will end, by Job
  std::vector<std::string> started_;
};

TEST(JobsProgram, may_be_away_for_an_hour_while_the_limit_and_the_order_stay) {
  Cluster cluster(1);
  cluster.start_program();
  for (const char* name : {"a", "d", "b"}) {
    cluster.create_job(name);
    cluster.pass(2s);
  }
  EXPECT_THAT(cluster.started(), ElementsAre("a"));
  cluster.kill_program();
  for (const char* name : {"e", "c"}) {
    cluster.create_job(name);
    cluster.pass(2s);
  }
  cluster.delete_job("d");
  cluster.pass(1h, 1s);
  EXPECT_THAT(cluster.started(), ElementsAre("a")) << "nobody starts a Job";
  EXPECT_EQ(cluster.running(), 0U);
  EXPECT_EQ(cluster.count(tickets), 3U) << "places stay taken";

  cluster.start_program();
  cluster.pass(5min);
  EXPECT_THAT(cluster.started(), ElementsAre("a", "b", "e", "c"));
  EXPECT_EQ(cluster.count(tickets), 0U);
}

TEST(JobsProgram, keeps_the_place_of_a_deleted_job_until_its_pod_has_ended) {
  Cluster cluster(1);
  cluster.start_program();
  cluster.create_job("a");
  cluster.pass(15s);
  cluster.create_job("b");
  cluster.pass(2s);
  cluster.delete_job("a");
  cluster.pass(4s);
  EXPECT_THAT(cluster.started(), ElementsAre("a"));
  cluster.pass(5s);
  EXPECT_THAT(cluster.started(), ElementsAre("a", "b"));
}

TEST(JobsProgram, exceeds_no_limit_and_leaves_no_claim_however_often_it_is_killed) {
  for (unsigned seed = 0; seed < 20; ++seed) {
    Cluster cluster(2, seed);
    cluster.kill_often(4);
    cluster.start_program();
    for (int number = 0; number < 8; ++number) cluster.create_job("job-" + std::to_string(number));
    cluster.pass(10min, 1s);
    EXPECT_EQ(cluster.started().size(), 8U) << "seed " << seed;
    EXPECT_EQ(cluster.count(tickets), 0U) << "seed " << seed;
  }
}

TEST(JobsProgram, starts_all_jobs_with_one_to_three_needs_in_any_order_however_often_it_is_killed) {
  for (unsigned seed = 0; seed < 12; ++seed) {
    std::mt19937 random(seed);
    Cluster cluster(1, seed);
    std::vector<std::string> names = {"a", "b", "c", "d"};
    for (const auto& name : names) cluster.create_widget(name, 1 + static_cast<std::int64_t>(random() % 2));
    cluster.kill_often(seed % 3 * 6);
    cluster.start_program();
    for (int number = 0; number < 10; ++number) {
      std::ranges::shuffle(names, random);
      cluster.create_job_for("job-" + std::to_string(number),
                             {names.begin(), names.begin() + 1 + static_cast<int>(random() % 3)});
      cluster.pass(std::chrono::seconds{random() % 2 * 7}, 1s);
    }
    cluster.pass(14min, 1s);
    EXPECT_EQ(cluster.started().size(), 10U) << "seed " << seed;
    EXPECT_EQ(cluster.count(tickets), 0U) << "seed " << seed;
  }
}

TEST(JobsProgram, starts_another_team_at_any_time_while_one_team_is_at_its_own_limit) {
  for (const char* team : {"a", "z"}) {  // before and behind the shared widget in the order of names
    Cluster cluster(2);
    cluster.create_widget(team, 1);
    cluster.create_widget("other", 1);
    cluster.start_program();
    for (int number = 0; number < 50; ++number) cluster.create_job_for("many-" + std::to_string(number), {team, "w"});
    for (int number = 0; number < 8; ++number) {
      const std::string name = "other-" + std::to_string(number);
      cluster.create_job_for(name, {"other", "w"});
      cluster.pass(3s);
      EXPECT_TRUE(cluster.has_started(name)) << team << " " << name;
      cluster.pass(68s, 1s);
    }
    EXPECT_GE(cluster.started().size(), 8U + 9U) << "the first team is not slowed down";
  }
}

TEST(JobsProgram, does_not_let_a_job_with_two_needs_starve_behind_jobs_with_one) {
  Cluster cluster(1);
  cluster.create_widget("v", 1);
  cluster.start_program();
  // The two widgets are never free at the same time.
  for (int number = 0; number < 20; ++number) {
    const std::string widget = number % 2 == 0 ? "v" : "w";
    cluster.create_job_for("single-" + std::to_string(number), {widget});
    if (number == 1) cluster.create_job_for("both", {"v", "w"});
    cluster.pass(28s, 1s);
    cluster.start_program();
  }
  EXPECT_TRUE(cluster.has_started("both"));
}

/// Widgets that open when so many Jobs wait as their limit says.
core::KindDeclaration opening_widgets() {
  auto kind = test::counting_widgets();
  kind.wait.open_phase = "Open";
  kind.wait.failed_phase = "Failed";
  return kind;
}

TEST(JobsProgram, starts_jobs_of_two_namespaces_together_when_a_widget_of_a_third_one_opens) {
  Cluster cluster(2, 0, opening_widgets());
  cluster.share_widget();
  cluster.start_program();
  cluster.create_job_elsewhere("a", "team-a");
  cluster.pass(1min, 1s);
  EXPECT_THAT(cluster.started(), IsEmpty());
  cluster.create_job_elsewhere("b", "team-b");
  cluster.pass(5s);
  EXPECT_THAT(cluster.started(), UnorderedElementsAre("a", "b"));
  cluster.pass(2min, 1s);
  EXPECT_EQ(cluster.count(tickets), 0U);
}

TEST(JobsProgram, asks_again_after_the_widget_did_not_allow_the_namespace_of_the_job) {
  Cluster cluster(1, 0, opening_widgets());
  cluster.start_program();
  cluster.create_job_elsewhere("a", "team-a");
  cluster.pass(1min, 1s);
  cluster.share_widget();
  cluster.pass(3s);
  EXPECT_THAT(cluster.started(), ElementsAre("a"));
}

}  // namespace
}  // namespace konductor::sim
