// Jobs that wait for widgets of another namespace.
#include "tests/unit/jobs/job_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

core::KindDeclaration widgets_without_claims() {
  auto kind = widgets();
  kind.mode = core::Mode::observed;
  kind.wait.open_phase = "Open";
  return kind;
}

/// An open widget of namespace team-a. `allowed` is its spec.allowedNamespaces, as JSON.
nlohmann::json open_widget(const std::string& allowed) {
  auto made = Widget{.status = {{"phase", "Open"}}}.object();
  made["metadata"]["namespace"] = "team-a";
  made["spec"]["allowedNamespaces"] = nlohmann::json::parse(allowed);
  return made;
}

nlohmann::json job_for_team_a() {
  const JobObject job{.labels = {{"sync.konductor.io/wait", "true"}},
                      .annotations = {{"sync.konductor.io/for", "widget/team-a/w"}}};
  return job.object();
}

const std::string allows_gold = R"({"from": "Selector", "selector": {"matchLabels": {"tier": "gold"}}})";

TEST(OtherNamespaces, give_the_same_answer_if_the_widget_is_absent_or_does_not_allow_the_job) {
  const std::vector<std::string> cases = {"absent", "{}", R"({"from": "Same"})", allows_gold};
  for (const auto& allowed : cases) {
    JobBench bench({widgets_without_claims()});
    bench.name_space("ns", {{"tier", "silver"}});
    if (allowed != "absent") bench.widget(open_widget(allowed));
    bench.widgets_listed();
    bench.start({job_for_team_a()});
    EXPECT_THAT(bench.work(), IsEmpty()) << allowed;
    EXPECT_THAT(bench.events, ElementsAre("Warning NotAvailable: widget team-a/w does not exist, or its "
                                          "spec.allowedNamespaces does not include namespace ns"))
        << allowed;
  }
}

TEST(OtherNamespaces, let_a_job_start_once_the_widget_allows_it) {
  JobBench bench({widgets_without_claims()});
  bench.name_space("ns");
  bench.widget(open_widget("{}"));
  bench.widgets_listed();
  bench.start({job_for_team_a()});
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.widget(open_widget(allows_gold));
  EXPECT_THAT(bench.work(), IsEmpty());
  bench.name_space("ns", {{"tier", "gold"}});
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(OtherNamespaces, are_not_looked_at_before_the_labels_of_the_own_one_are_known) {
  JobBench bench({widgets_without_claims()});
  bench.widget(open_widget(R"({"from": "All"})"));
  bench.widgets_listed();
  bench.start({job_for_team_a()});
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, IsEmpty()) << "nobody can say yet that the widget is not available";
  kube::ViewEvent refused;
  refused.kind = kube::ViewEvent::Kind::failed;
  refused.code = Errc::forbidden;
  refused.message = "list namespaces: you may not";
  bench.machine.on_namespace(refused);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events,
              ElementsAre("Normal Waiting: konductor jobs cannot serve it: list namespaces: you may not"));
  bench.name_space("ns");
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(OtherNamespaces, answer_on_a_claim_that_is_in_the_namespace_of_the_job) {
  auto kind = counting_widgets();
  kind.wait.open_phase = "Open";
  JobBench bench({kind});
  bench.widget(Widget{.status = {{"phase", "Open"}}}.object());  // the Job's own namespace has another widget w
  bench.widgets_listed();
  bench.start({job_for_team_a()});
  const auto asks = bench.only();
  EXPECT_EQ(about(asks), "POST tickets");
  EXPECT_EQ(body(asks)["spec"]["namespace"], "team-a");
  EXPECT_FALSE(body(asks)["metadata"].contains("ownerReferences")) << "the garbage collector would delete the claim";

  auto ticket = KeptTicket{}.object();
  ticket["spec"]["namespace"] = "team-a";
  bench.answer(asks, ticket);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, IsEmpty()) << "nobody can say yet whether the widget is available";
  ticket = patched(ticket, R"({"status": {"primitiveUID": "w-1"}})", 310);
  bench.ticket(ticket);
  EXPECT_THAT(bench.work(), IsEmpty());
  EXPECT_THAT(bench.events, ElementsAre("Normal Waiting: widget team-a/w is not Open"));
  ticket = patched(ticket, R"({"status": {"conditions": [{"type": "Served", "status": "True"}]}})", 320);
  bench.ticket(ticket);
  const auto reads = bench.only();
  EXPECT_EQ(about(reads), "GET tickets/nightly-w-j1");
  bench.answer(reads, ticket);
  EXPECT_EQ(about(bench.only()), "PATCH jobs/nightly");
}

TEST(OtherNamespaces, refuse_a_claim_with_the_words_of_the_operator) {
  auto kind = counting_widgets();
  kind.wait.open_phase = "Open";
  JobBench bench({kind});
  bench.widgets_listed();
  auto ticket = KeptTicket{.phase = "Denied", .reason = "NotAvailable", .message = "it is not there for you"}.object();
  ticket["spec"]["namespace"] = "team-a";
  bench.start({job_for_team_a()}, {ticket});
  EXPECT_EQ(about(bench.only()), "DELETE tickets/nightly-w-j1") << "the Job asks again";
  EXPECT_THAT(bench.events, ElementsAre("Warning NotAvailable: widget team-a/w: it is not there for you"));
}

}  // namespace
}  // namespace konductor::test
