#include "graph_world.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "kondctl/why/advice/findings.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "kube/values/api_messages.hpp"
#include "tests/unit/kondctl/table_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

GraphWorld pipeline() {
  GraphWorld world;
  world.widget("db", 2);
  world.job("backup");
  world.pod("backup-0", "backup");
  world.pod("fix-7");
  world.holds("job/backup", "db");
  world.holds("pod/fix-7", "db");
  world.waits("early", "db");
  world.job("load", "widget/db");
  world.waits("job/load", "db");
  world.job("fetch")["status"]["conditions"] = {{{"type", "Complete"}, {"status", "True"}}};
  world.mobile("loaded", {"fetch", "load"})["status"]["hold"] = "1/2";
  world.job("report", "mobile/loaded");
  return world;
}

void client(json& pod, const json& command, const json& state) {
  pod["spec"]["initContainers"] = {{{"name", "wait"}, {"command", command}}};
  pod["status"]["initContainerStatuses"] = {{{"name", "wait"}, {"state", state}}};
}

TEST(Why, follows_the_chain_to_its_end) {
  EXPECT_EQ(pipeline().why("job/report"),
            "job/report has waited 12m\n"
            "└─ mobile loaded: 1 of 2 hold\n"
            "   └─ job/load has waited 12m: place 2 of 2\n"
            "      └─ widget db: 2 of 2 in use, held by job/backup (4m) and pod/fix-7 (4m)\n"
            "\n"
            "Widget db is in use (2 of 2), and the oldest holder, job/backup, has held it for 4m. The queue moves when "
            "a holder ends.\n"
            "  To serve job/load next, raise its priority: kubectl annotate job load -n team --overwrite "
            "sync.konductor.io/priority=1\n"
            "  [owner's decision] A higher limit protects less. To serve it now, also raise the limit to 3: "
            "kubectl scale widgets.sync.konductor.io db -n team --replicas=3\n"
            "  To see what job/backup does: kubectl logs job/backup -n team --all-containers --tail=50\n"
            "  [ends work] If the queue cannot wait, end a holder: kubectl delete job backup -n team\n");
}

TEST(Why, names_who_keeps_free_units_from_a_claim) {
  GraphWorld world;
  world.widget("gpu", 4);
  world.holds("train", "gpu", 3);
  world.waits("big", "gpu", 3);
  world.waits("mine", "gpu");
  EXPECT_THAT(world.why("holder/mine"),
              AllOf(HasSubstr("held by holder/train (3 units, 4m)"),
                    HasSubstr("It has room for holder/mine, but holder/big is ahead in the queue, and asks for 3"),
                    HasSubstr("To serve holder/mine now, raise its priority"), HasSubstr("take it out of the queue"),
                    Not(HasSubstr("holder/train is gone"))));
  EXPECT_THAT(world.why("holder/big"),
              HasSubstr("Only if the process holder/train is gone, release its claim: kondctl widget giveback gpu"));
}

TEST(Why, advises_to_end_a_holder_only_if_that_frees_enough) {
  GraphWorld world;
  json& limit = world.widget("gpu", 8)["spec"]["size"];
  world.holds("pod/small", "gpu", 2);
  world.holds("pod/large", "gpu", 6);
  world.pod("small");
  world.pod("large");
  world.waits("mine", "gpu", 3);
  EXPECT_THAT(world.why("holder/mine"), HasSubstr("kubectl delete pod large"));
  limit = 4;
  EXPECT_THAT(world.why("holder/mine"), AllOf(HasSubstr("have freed 7 units"), Not(HasSubstr("kubectl delete"))));
}

TEST(Why, names_the_pod_that_keeps_the_claim_of_a_deleted_job) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("job/gone", "db");
  world.waits("next", "db");
  json& pod = world.pod("gone-1", "gone");
  pod["spec"]["nodeName"] = "n1";
  pod["metadata"]["deletionTimestamp"] = "2024-01-15T10:30:20Z";
  EXPECT_THAT(world.why("holder/next"),
              AllOf(HasSubstr("└─ pod/gone-1 is terminating\n"), HasSubstr("Widget db is in use")));
  pod["metadata"]["deletionTimestamp"] = "2024-01-15T10:28:00Z";
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("PodTerminating"));
  EXPECT_THAT(world.why("holder/next"), HasSubstr("kubectl describe node n1\n"));

  pod["metadata"].erase("deletionTimestamp");
  pod["metadata"].erase("ownerReferences");
  pod["metadata"]["labels"]["batch.kubernetes.io/controller-uid"] = "uid-gone";
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("Orphaned"));
  EXPECT_THAT(world.why("holder/next"), HasSubstr("kubectl delete pod gone-1 -n team\n"));
}

TEST(Why, says_that_a_deleted_holder_still_has_a_claim) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("job/gone", "db");
  world.holds("pod/lost", "db");
  for (const char* holder : {"job/gone", "pod/lost"})
    EXPECT_THAT(world.why(holder), AllOf(StartsWith("there is no"), HasSubstr("`kondctl why widget/db -n team`")));
  EXPECT_THAT(world.why("pod/gone"), Not(HasSubstr("widget/db")));
}

TEST(Why, finds_an_orphan_of_a_type_that_labels_pods_only_with_a_name) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("job/gone", "db")["metadata"]["annotations"][jobs::job_kind_annotation] = "PyTorchJob.kubeflow.org";
  world.waits("next", "db");
  json& labels = world.pod("gone-1")["metadata"]["labels"];
  labels["training.kubeflow.org/job-name"] = "gone";
  labels["training.kubeflow.org/operator-name"] = "mpi-operator";
  EXPECT_THAT(world.why("holder/next"), Not(HasSubstr("gone-1")));
  labels["training.kubeflow.org/operator-name"] = "pytorchjob-controller";
  EXPECT_THAT(world.reasons("holder/next"), ElementsAre("Orphaned"));
}

TEST(Why, follows_an_init_container_between_its_attempts) {
  GraphWorld world;
  world.job("broken")["status"]["conditions"] = {{{"type", "Failed"}, {"status", "True"}}};
  json& pod = world.pod("web");
  client(pod, {"kondctl", "mobile", "admire", "--thread=broken"}, {{"waiting", {{"reason", "CrashLoopBackOff"}}}});
  pod["status"]["initContainerStatuses"][0]["lastState"]["terminated"]["exitCode"] = 7;
  EXPECT_THAT(world.reasons("pod/web"), ElementsAre("Failed", "PodNotRunning"));
}

TEST(Why, ends_a_deadlock_of_processes_at_a_claim_that_waits) {
  GraphWorld world;
  world.widget("x", 1);
  const std::string outer = world.holds("ann@desk", "x")["metadata"]["uid"];
  world.waits("ann@desk", "x")["metadata"]["annotations"]["sync.konductor.io/inside"] = outer;
  EXPECT_THAT(
      world.why("widget/x"),
      AllOf(HasSubstr("Deadlock: holder/ann@desk waits for widget x, which is held by holder/ann@desk (claim t00001)."),
            HasSubstr("--claim t00002\n")));
}

TEST(Why, says_that_a_job_runs_without_its_claim) {
  GraphWorld world = pipeline();
  world.job("freed", "widget/db")["spec"]["suspend"] = false;
  EXPECT_THAT(world.reasons("job/freed"), ElementsAre("RunsWithoutClaim"));
  world.holds("job/freed", "db");
  EXPECT_THAT(world.reasons("job/freed"), ElementsAre());
}

TEST(Why, takes_names_as_people_type_them) {
  const GraphWorld world = pipeline();
  for (const char* typed :
       {"report", "Jobs/Report", "job.batch/report", "jobs.v1.batch/team/report", " job/report\r\n"})
    EXPECT_EQ(world.why(typed), world.why("job/report")) << typed;
  for (const char* typed : {"po/fix-7", "pods./fix-7"})
    EXPECT_EQ(world.why(typed), "pod/fix-7 is running, and holds widget db\n");
  EXPECT_THAT(world.why("tk/t00006"), StartsWith("holder/early has waited 12m: place 1 of 2\n"));
  EXPECT_THAT(world.why("job/reprot"), AllOf(HasSubstr("there is no job"), HasSubstr("did you mean \"report\"")));
  EXPECT_THAT(world.why("wigdet/db"), HasSubstr("did you mean \"widget\""));
  EXPECT_THAT(world.why("job/a/b/c"), HasSubstr("write TYPE/NAME"));
}

TEST(Why, names_what_is_missing_or_has_failed) {
  GraphWorld world = pipeline();
  world.job("typo", "widget/dbb");
  world.job("broken")["status"]["conditions"] = {
      {{"type", "Failed"}, {"status", "True"}, {"message", "too many tries"}}};
  world.mobile("both", {"broken", "lod"});
  world.job("wrong", "gadget/x");
  EXPECT_THAT(world.why("job/typo"),
              AllOf(HasSubstr("Widget dbb does not exist in namespace team. "), HasSubstr("Did you mean db?")));
  EXPECT_THAT(world.why("mobile/both"), AllOf(HasSubstr("job/broken has failed: too many tries"),
                                              HasSubstr("Did you mean load?"), HasSubstr("ttlSecondsAfterFinished")));
  EXPECT_THAT(world.reasons("job/wrong"), ElementsAre("InvalidRequest"));
}

TEST(Why, blames_a_program_once_and_first) {
  GraphWorld world = pipeline();
  json& lease = world.election("konductor", "2024-01-15T10:29:50Z");
  EXPECT_THAT(world.reasons("job/report"), ElementsAre("InUse"));
  world.waits("a", "db").erase("status");
  world.waits("b", "db").erase("status");
  EXPECT_THAT(world.why("widget/db"), HasSubstr("An operator leads, but"));
  lease["spec"]["renewTime"] = "2024-01-15T10:29:40Z";
  world.election("konductor-jobs", "2024-01-15T10:29:59Z")["spec"]["holderIdentity"] = "";
  EXPECT_THAT(world.reasons("widget/db"), ElementsAre("NoOperator", "NoJobsController"));
  EXPECT_THAT(world.why("job/report"), HasSubstr("No operator leads"));
}

TEST(Why, joins_the_state_of_an_awaited_job_as_a_clause) {
  GraphWorld world;
  world.job("load");
  world.mobile("loaded", {"load"});
  EXPECT_THAT(world.why("mobile/loaded"), HasSubstr("waits for job/load, which is running"));
}

TEST(Why, takes_a_waiting_annotation_without_a_message) {
  GraphWorld world;
  world.widget("db", 1);
  world.job("load", "widget/db")["metadata"]["annotations"]["sync.konductor.io/waiting"] = "Waiting";
  EXPECT_THAT(world.why("job/load"), StartsWith("job/load has waited"));
}

TEST(Why, says_that_a_job_was_denied_and_when_it_asks_again) {
  GraphWorld world;
  world.widget("db", 1);
  json& job = world.job("load", "widget/db");
  job["spec"]["suspend"] = true;
  job["metadata"]["annotations"]["sync.konductor.io/waiting"] = "TooLate: widget db: it is closed";
  const std::string why = world.why("job/load");
  EXPECT_THAT(why, HasSubstr("refused: TooLate"));
  EXPECT_THAT(why, HasSubstr("asks again in 10m"));
}

TEST(Why, suggests_a_role_binding_if_no_kind_can_be_listed) {
  const auto sources = sources_of(GraphWorld::catalogue().kinds.front(), "team");
  Inventory inventory(GraphWorld::catalogue(), "team", sources);
  kube::ViewEvent event;
  event.kind = kube::ViewEvent::Kind::failed;
  event.code = Errc::forbidden;
  event.message = R"(widgets.sync.konductor.io is forbidden: User "ann" cannot list resource "widgets" in API group )"
                  R"("sync.konductor.io" in the namespace "team")";
  event.cause = kube::cause_of_message(event.code, event.message);
  for (const Source& source : sources) inventory.apply(source, event, now);
  EXPECT_THAT(inventory.find_read_error().value().detail, HasSubstr("to allow this: kubectl create rolebinding"));
}

TEST(Why, reports_a_forbidden_list_of_all_namespaces_if_the_home_namespace_has_no_kinds) {
  const auto& kind = GraphWorld::catalogue().kinds.front();
  auto sources = sources_of(kind, "team");
  for (const Source& source : sources_of(kind, "")) sources.push_back(source);
  Inventory inventory(GraphWorld::catalogue(), "team", sources);
  kube::ViewEvent event;
  event.kind = kube::ViewEvent::Kind::failed;
  event.message = R"(widgets.sync.konductor.io is forbidden: User "ann" cannot list resource "widgets" in API group )"
                  R"("sync.konductor.io" at the cluster scope)";
  for (const Source& source : sources) {
    event.code = source.ns.empty() ? Errc::forbidden : Errc::not_installed;
    event.cause = kube::cause_of_message(event.code, event.message);
    inventory.apply(source, event, now);
  }
  EXPECT_THAT(inventory.find_read_error().value().detail, HasSubstr("at the cluster scope"));
}

TEST(Why, gives_a_new_claim_time_for_its_answer) {
  GraphWorld world;
  world.widget("x", 1);
  json& ticket = world.waits("a", "x");
  ticket.erase("status");
  EXPECT_THAT(world.reasons("holder/a"), ElementsAre("NoOperator"));
  ticket["metadata"]["creationTimestamp"] = "2024-01-15T10:29:55Z";
  EXPECT_THAT(world.reasons("holder/a"), ElementsAre("InProgress"));
}

TEST(Why, shows_the_holders_of_the_status_if_claims_are_hidden) {
  GraphWorld world;
  json& status = world.widget("x", 1)["status"];
  status["waiting"] = 3;
  status["inUse"] = 1;
  status["holders"] = {{{"name", "team/t"}, {"holder", "ann"}, {"units", 1}}};
  world.forbid("tickets");
  EXPECT_THAT(world.why("widget/x"), AllOf(StartsWith("widget x: 1 of 1 in use, held by holder/ann\n└─ 3 waiting\n"),
                                           HasSubstr("you may not list tickets in namespace team")));
  EXPECT_EQ(world.why("ticket/other"), "it is forbidden");
}

TEST(Why, names_the_namespace_of_a_guest_and_takes_that_name) {
  GraphWorld world;
  world.widget("x", 3)["status"]["holders"] = {{{"name", "team/t"}, {"holder", "ann"}},
                                               {{"name", "team/u"}, {"holder", "ci/7"}},
                                               {{"name", "guests/t"}, {"holder", "ann"}}};
  world.forbid("tickets");
  EXPECT_THAT(world.why("widget/x"), HasSubstr("held by holder/ann, holder/ci/7 and holder/guests/ann"));
  for (const std::string label : {"holder/ann", "holder/ci/7", "holder/guests/ann"})
    EXPECT_THAT(world.why(label), StartsWith(label + " holds widget x"));
  EXPECT_THAT(GraphWorld{}.why("holder/guests/ann"), HasSubstr("write holder/NAME -n NAMESPACE"));
}

TEST(Why, does_not_advise_to_release_a_claim_that_it_cannot_see) {
  GraphWorld world;
  world.widget("x", 1)["status"]["holders"] = json::array({{{"name", "team/x-1"}, {"holder", "job/backup"}}});
  world.job("load", "widget/x");
  world.forbid("tickets");
  EXPECT_THAT(world.why("job/load"), AllOf(HasSubstr("ask the owner"), Not(HasSubstr("--claim"))));
}

TEST(Why, reads_the_command_of_an_init_container) {
  GraphWorld world = pipeline();
  const json running = {{"running", {{"startedAt", "2024-01-15T10:29:00Z"}}}};
  client(world.pod("stored"), {"/bin/kondctl", "mobile", "admire", "--timeout", "1h", "loaded"}, running);
  client(world.pod("by-flags"), {"kondctl", "mobile", "admire", "--thread=load"}, running);
  client(world.pod("backup-1", "backup"), {"kondctl", "widget", "take", "db"}, {{"terminated", {{"exitCode", 5}}}});
  client(world.pod("other"), {"sleep", "mobile", "admire", "loaded"}, running);
  EXPECT_THAT(world.why("pod/stored"), StartsWith("pod/stored has waited 60s\n└─ mobile loaded"));
  EXPECT_THAT(world.why("pod/by-flags"), HasSubstr("└─ job/load has waited"));
  EXPECT_THAT(world.reasons("job/report"), ElementsAre("Forbidden"));
  json& scripted = world.pod("scripted");
  scripted["status"]["phase"] = "Pending";
  client(scripted, {"sh", "-c", "kondctl mobile admire loaded"}, running);
  EXPECT_THAT(world.reasons("pod/scripted"), ElementsAre("NotFollowed"));
  EXPECT_THAT(world.why("pod/other"), HasSubstr("waits for nothing"));
}

TEST(Why, keeps_the_text_of_others_out_of_the_terminal_and_of_commands) {
  GraphWorld world;
  world.widget("x", 1);
  world.widget("y", 1);
  world.holds("\x1b[2J\nb", "y");
  world.holds("job/$(it's)", "x")["status"]["grantedAt"] = "2024-01-15T10:29:00Z";
  world.waits("job/$(it's)", "y");
  world.waits("\x1b[2J\nb", "x");
  world.forbid("jobs");
  EXPECT_THAT(world.why("widget/x"), AllOf(Not(HasSubstr("\x1b")), HasSubstr("holder/\\x1b[2J b"),
                                           HasSubstr("delete job '$(it'\\''s)' -n team")));
}

/// The plugin's message has changed since the operator wrote it, and `konductor jobs` quoted it.
GraphWorld with_outdated_message(const std::string& allowed_namespaces = "Same") {
  GraphWorld world;
  json& spec = world.widget("db", 1)["spec"];
  spec["notice"] = "step 2 runs";
  spec["allowedNamespaces"]["from"] = allowed_namespaces;
  world.holds("ann", "db");
  world.job("load", "widget/db")["metadata"]["annotations"]["sync.konductor.io/waiting"] =
      "Waiting: widget db: step 1 runs";
  world.waits("job/load", "db")["status"]["conditions"][0]["message"] = "step 1 runs";
  return world;
}

TEST(Why, shows_the_present_reason) {
  const GraphWorld world = with_outdated_message();
  EXPECT_THAT(world.why("job/load"), AllOf(HasSubstr("place 1 of 1, step 2 runs\n"), Not(HasSubstr("step 1"))));
  const Graph graph = world.graph();
  EXPECT_EQ(as_json(find_waiting(graph, {}), graph)["items"][0]["message"], "step 2 runs");
  EXPECT_EQ(graph.valid_until, now + std::chrono::seconds{5});
}

TEST(Why, marks_the_stored_reason_if_other_namespaces_may_have_claims) {
  EXPECT_THAT(with_outdated_message("All").why("job/load"),
              AllOf(HasSubstr("last known reason: step 1 runs"), Not(HasSubstr("step 2"))));
}

TEST(Why, marks_the_annotation_of_a_job_whose_claim_is_hidden) {
  GraphWorld world = with_outdated_message();
  world.forbid("tickets");
  EXPECT_THAT(world.why("job/load"), HasSubstr("last known reason: widget db: step 1 runs"));
}

TEST(WaitingList, has_jobs_without_a_claim_and_without_a_need) {
  GraphWorld world = pipeline();
  world.job("wrong", "widget/A!");
  const Graph graph = world.graph();
  EXPECT_EQ(as_names(find_waiting(graph, {}), graph), "job/wrong\njob/report\nholder/early\njob/load\n");
  EXPECT_EQ(as_table(find_waiting(graph, {"mobile", {}, {}}), graph, now),
            "NAME         WAITS FOR       PLACE   AGE   WHY\n"
            "job/report   mobile/loaded           12m   1 of 2 hold, waits for job/load\n");
}

TEST(Why, shows_the_notes_of_holders_and_waiters_as_text) {
  GraphWorld world;
  world.widget("db", 1);
  world.holds("ann", "db")["metadata"]["annotations"]["sync.konductor.io/note"] = "a \"demo\"\n\x1b[2J";
  world.waits("bob", "db")["metadata"]["annotations"]["sync.konductor.io/note"] = "run 7";
  const std::string anns = R"x((4m, note "a \"demo\" \x1b[2J"))x";
  const auto has_both = AllOf(HasSubstr("held by holder/ann " + anns), HasSubstr("holder/bob (note \"run 7\") has"));
  EXPECT_THAT(world.why("holder/bob"), has_both);
  EXPECT_THAT(world.why("widget/db"), has_both);
  EXPECT_THAT(world.why("holder/ann"), HasSubstr("holds widget db " + anns));
}

}  // namespace
}  // namespace konductor::kondctl::test
