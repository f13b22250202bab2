#include "tests/support/kind_bench.hpp"
#include "tests/support/view_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace konductor::test {
namespace {

using std::chrono::seconds;
using testing::IsEmpty;
using Kind = kube::ViewEvent::Kind;

nlohmann::json holder() {
  return Ticket{.status = granted(9, 1, "10s")}.object();
}

TEST(ClaimList, reaches_the_view_only_when_it_is_complete) {
  KindBench bench;
  bench.machine.on_claim(mark(Kind::begin), bench.now);
  for (int number = 0; number < 600; ++number) bench.ticket(Ticket{.name = "t" + std::to_string(number)}.object());
  EXPECT_EQ(bench.machine.counters().claims, 0U);
  bench.machine.on_claim(mark(Kind::synced, 110), bench.now);
  EXPECT_EQ(bench.machine.counters().claims, 600U);
}

TEST(ClaimList, that_begins_again_forgets_its_earlier_pages) {
  for (const bool fails : {false, true}) {
    KindBench bench;
    bench.machine.on_claim(mark(Kind::begin), bench.now);
    bench.ticket(Ticket{.name = "deleted-meanwhile", .rv = 120}.object());
    if (fails) bench.machine.on_claim(mark(Kind::failed), bench.now);
    bench.list_tickets({Ticket{}.object()}, 130);
    EXPECT_EQ(bench.machine.counters().claims, 1U) << fails;
  }
}

TEST(ClaimList, keeps_a_claim_that_has_not_changed_and_its_clock) {
  auto bench = held_by(holder());
  EXPECT_THAT(bench.work_within(seconds{6}), IsEmpty());
  bench.list_tickets({holder()}, 130);
  EXPECT_EQ(news(bench.only_within(seconds{6})), "a Expired TTLExpired");
}

TEST(ClaimList, that_takes_long_shortens_no_ttl) {
  auto bench = held_by(holder());
  bench.machine.on_claim(mark(Kind::begin), bench.now);
  bench.ticket(Ticket{.rv = 120, .renewed = "2026-01-01T00:00:00Z", .status = granted(9, 1, "10s")}.object());
  bench.conflict(bench.only_within(seconds{12}));  // its end, for the state before that renewal
  bench.pass(seconds{20});
  bench.machine.on_claim(mark(Kind::synced, 130), bench.now);
  EXPECT_THAT(bench.work_within(seconds{9}), IsEmpty());
}

TEST(ClaimList, that_fails_halfway_stops_no_clock) {
  auto bench = held_by(holder());
  bench.machine.on_claim(mark(Kind::begin), bench.now);
  bench.machine.on_claim(mark(Kind::failed), bench.now);
  EXPECT_EQ(news(bench.only_within(seconds{12})), "a Expired TTLExpired");
}

}  // namespace
}  // namespace konductor::test
