#include "tests/support/kind_bench.hpp"
#include "tests/support/view_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::test::stalls {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

/// The ticket a waits for a free widget.
struct Stall : testing::Test {
  void start(const std::string& seen, const std::vector<Pending>& pending = {}) {
    w = Widget{.status = ledger(9'000'000, seen, pending)}.object();
    bench.start({.widgets = {w}, .tickets = {a}});
  }

  /// Answers each request for so long. Those that begin with `refused` get a 403.
  void serve(kube::Duration time, const std::string& refused = "nothing") {
    for (const auto end = bench.now.mono + time; bench.now.mono < end;)
      for (const auto& request : bench.work_within(end - bench.now.mono)) respond(request, refused);
  }

  void respond(const engine::Outgoing& request, const std::string& refused) {
    const std::string what = about(request);
    if (what.starts_with(refused)) return bench.refuse(request, 403, "Forbidden", "denied by a webhook");
    if (what == "LIST tickets") return bench.answer(request, page_of(json::array({a}), std::to_string(rv - list_lag)));
    if (what == "GET widgets/w") return bench.answer(request, w);
    json& object = what == "PATCH widgets/w/status" ? w : a;
    object = bench.store(request, object, ++rv);
  }

  [[nodiscard]] std::string ready() const { return condition_of(w, "Ready").dump(); }
  [[nodiscard]] std::string not_ready() const { return w["status"].value("notReady", ""); }

  KindBench bench;
  json w;
  json a = Ticket{}.object();
  std::uint64_t rv = 120;
  std::uint64_t list_lag = 0;
};

TEST_F(Stall, does_not_follow_a_copy_from_a_store_with_higher_versions) {
  start("5000");
  serve(1s);
  EXPECT_EQ(a["status"]["token"], 9'000'001);
  EXPECT_THAT(bench.events, ElementsAre(testing::AllOf(HasSubstr("LedgerRebased"), HasSubstr("--withhold-grants"))));
}

TEST_F(Stall, does_not_follow_a_copy_of_a_pending_grant_without_its_claim) {
  start("90", {{"lost", 9'000'000, "5000"}});
  serve(1s);
  EXPECT_EQ(a["status"]["token"], 9'000'001);
}

TEST_F(Stall, a_list_from_before_the_ledger_was_read_proves_no_copy) {
  start("5000");
  const auto list = bench.only_within(1s);
  bench.widget(patched(w, "{}", 115));
  respond(list, "nothing");
  EXPECT_EQ(about(bench.only_within(1s)), "LIST tickets");
}

TEST_F(Stall, shows_after_30_s_with_the_error_and_ends_by_itself) {
  start("5000");
  serve(29s, "LIST");
  EXPECT_EQ(not_ready(), "");
  serve(2s, "LIST");
  EXPECT_EQ(not_ready(), "DecisionStalled");
  EXPECT_THAT(ready(), HasSubstr("denied by a webhook"));
  serve(2min, "LIST");
  EXPECT_EQ(rv, 121U) << "one write";
  serve(10s);
  EXPECT_EQ(not_ready(), "");
  EXPECT_EQ(a["status"]["phase"], "Granted");
}

TEST_F(Stall, names_lists_that_lag) {
  start("5000");
  list_lag = 50;
  serve(31s);
  EXPECT_THAT(ready(), HasSubstr("too old for status.ledger"));
  EXPECT_EQ(w["status"]["ledger"]["seen"], "5000");
}

TEST_F(Stall, names_a_grant_that_cannot_be_published) {
  start("100");
  serve(29s, "PATCH tickets");
  EXPECT_EQ(not_ready(), "");
  serve(7s, "PATCH tickets");
  EXPECT_EQ(not_ready(), "GrantNotPublished");
  EXPECT_THAT(ready(), HasSubstr("denied by a webhook"));
  serve(10s);
  EXPECT_EQ(not_ready(), "");
}

TEST_F(Stall, names_a_first_list_that_never_ends) {
  w = Widget{.status = ledger(7000, "100")}.object();
  bench.widget(w);
  bench.machine.on_primitive(mark(kube::ViewEvent::Kind::synced, 90), bench.now);
  bench.list_tickets({a}, 110);
  serve(1min);
  EXPECT_EQ(not_ready(), "") << "a standby writes nothing";
  bench.machine.lead(true, bench.now);
  serve(31s);
  EXPECT_THAT(ready(), HasSubstr("its list of pods is not complete"));
}

TEST_F(Stall, that_the_status_cannot_show_counts_as_unwritable) {
  start("100");
  const auto record = bench.only();
  EXPECT_THAT(bench.work_within(31s), IsEmpty());
  EXPECT_EQ(bench.machine.unwritable(bench.now.mono).size(), 1U);
  respond(record, "nothing");
  EXPECT_THAT(bench.machine.unwritable(bench.now.mono), IsEmpty());
}

}  // namespace
}  // namespace konductor::test::stalls
