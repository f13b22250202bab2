#include "operator/policies/opening_collection.hpp"

#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace konductor::test {
namespace {

using engine::OpeningCollection;
using nlohmann::json;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

kube::MonoTime at(int ms) {
  return kube::MonoTime{milliseconds{10'000 + ms}};
}

core::KnownClaim arrived_at(int ms) {
  core::KnownClaim known;
  known.claim.spec.is_after_opening = true;
  known.claim.spec.wait = true;
  known.claim.status.phase = core::Phase::pending;
  known.notes.first_seen = at(ms);
  return known;
}

TEST(OpeningCollection, ends_after_a_gap_or_after_two_seconds) {
  struct Row {
    const char* name;
    std::vector<int> arrivals;
    int first;  // the earliest arrival that is hidden
    int end;
  };
  const std::vector<Row> rows = {{"one claim", {0}, 0, 250},
                                 {"each arrival extends it", {0, 200, 450}, 0, 700},
                                 {"a gap begins a new collection", {0, 251}, 251, 501},
                                 {"a repeated arrival changes nothing", {0, 300, 0, 300}, 300, 550},
                                 {"out of order", {200, 0}, 0, 450},
                                 {"a stream", {0, 250, 500, 750, 1000, 1250, 1500, 1750, 1990}, 0, 2000}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.name);
    OpeningCollection collection;
    for (const int arrival : row.arrivals) collection.add(at(arrival));
    EXPECT_EQ(collection.active_until(at(row.end - 1)), at(row.end));
    EXPECT_EQ(collection.active_until(at(row.end)), std::nullopt);
    for (const int arrival : row.arrivals) {
      EXPECT_EQ(collection.hides(arrived_at(arrival), at(row.end - 1)), arrival >= row.first) << arrival;
      EXPECT_FALSE(collection.hides(arrived_at(arrival), at(row.end))) << arrival;
    }
  }
}

TEST(OpeningCollection, hides_only_waiting_requests_with_the_annotation) {
  OpeningCollection collection;
  collection.add(at(0));
  const std::vector<void (*)(core::Claim&)> changes = {
      [](core::Claim& claim) { claim.spec.is_after_opening = false; },
      [](core::Claim& claim) { claim.spec.wait = false; },
      [](core::Claim& claim) { claim.spec.intent = core::Intent::announce; },
      [](core::Claim& claim) { claim.status.is_reserved = true; },
      [](core::Claim& claim) { claim.status.phase = core::Phase::granted; }};
  for (const auto change : changes) {
    auto known = arrived_at(0);
    change(known.claim);
    EXPECT_FALSE(collection.hides(known, at(1)));
  }
}

json after_opening(const Ticket& ticket) {
  json object = ticket.object();
  object["metadata"]["annotations"][core::after_opening_annotation] = "true";
  return object;
}

std::vector<std::string> recorded(const std::vector<engine::Outgoing>& sent) {
  return pending_of(one_about("PATCH widgets/w/status", sent));
}

KindBench with_free_widget() {
  KindBench bench;
  const json widget = Widget{.status = ledger(1, "100")}.object();
  bench.start({.widgets = {widget}});
  for (const auto& write : bench.work()) bench.store(write, widget, 111);
  return bench;
}

TEST(OpeningCollection, lets_the_higher_priority_win_over_the_quicker_request) {
  KindBench bench = with_free_widget();
  bench.ticket(after_opening({.name = "quick", .rv = 112}));
  EXPECT_THAT(about(bench.work_within(milliseconds{200})), IsEmpty());
  bench.ticket(after_opening({.name = "urgent", .rv = 113, .priority = 100}));
  EXPECT_THAT(about(bench.work_within(milliseconds{249})), IsEmpty());
  EXPECT_THAT(recorded(bench.work_within(milliseconds{2})), ElementsAre("ns/urgent"));
}

TEST(OpeningCollection, delays_no_other_claim) {
  KindBench bench = with_free_widget();
  bench.ticket(after_opening({.name = "collected", .rv = 112}));
  bench.ticket(Ticket{.name = "plain", .rv = 113}.object());
  EXPECT_THAT(recorded(bench.work()), ElementsAre("ns/plain"));
}

TEST(OpeningCollection, does_not_collect_again_after_a_restart) {
  const json waits = {{"phase", "Pending"},
                      {"conditions", json::array({{{"type", "Granted"}, {"status", "False"}, {"reason", "Waiting"}}})}};
  KindBench bench;
  bench.start({.widgets = {Widget{.status = ledger(1, "100")}.object()},
               .tickets = {after_opening({.name = "a", .status = waits}), Ticket{.name = "b"}.object()}});
  EXPECT_THAT(recorded(bench.work()), ElementsAre("ns/a"));
}

}  // namespace
}  // namespace konductor::test
