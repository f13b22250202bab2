#include "core/model/claim_lifetime.hpp"

#include "core/model/claim.hpp"
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace konductor::test {
namespace {

using core::ClaimLifetime;
using nlohmann::json;
using std::chrono::hours;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr auto unsaid = ClaimLifetime::unspecified;
constexpr auto ttl = ClaimLifetime::ttl;
constexpr auto holders_pod = ClaimLifetime::pod;
constexpr auto until_released = ClaimLifetime::until_released;

TEST(ClaimLifetime, is_the_claims_own_else_the_primitives_else_ttl) {
  struct Case {
    ClaimLifetime own, primitive, expected;
  };
  for (const auto& [own, primitive, expected] :
       {Case{unsaid, unsaid, ttl}, Case{unsaid, holders_pod, holders_pod}, Case{unsaid, ttl, ttl},
        Case{ttl, unsaid, ttl}, Case{ttl, holders_pod, ttl}, Case{holders_pod, unsaid, holders_pod},
        Case{holders_pod, holders_pod, holders_pod}, Case{holders_pod, ttl, ttl}}) {
    core::Claim claim;
    claim.spec.lifetime = own;
    claim.spec.pod_uid = "p1";
    EXPECT_EQ(lifetime_of(claim, primitive), expected) << to_string(own) << ' ' << to_string(primitive);
    claim.spec.pod_uid.clear();
    EXPECT_EQ(lifetime_of(claim, primitive), ttl) << "nothing but renewals shows that it lives";
  }
}

TEST(ClaimLifetime, that_was_granted_stays_whatever_the_primitive_says_since) {
  core::Claim claim;
  claim.spec.pod_uid = "p1";
  claim.status.granted_lifetime = holders_pod;
  for (const auto primitive : {unsaid, ttl, holders_pod}) EXPECT_EQ(lifetime_of(claim, primitive), holders_pod);
}

TEST(ClaimLifetime, until_released_needs_neither_a_pod_nor_the_primitives_consent) {
  for (const auto primitive : {unsaid, ttl, holders_pod}) {
    for (const char* of_pod : {"", "p1"}) {
      core::Claim claim;
      claim.spec.pod_uid = of_pod;
      claim.spec.lifetime = until_released;
      EXPECT_EQ(lifetime_of(claim, primitive), until_released);
      claim.spec.lifetime = unsaid;
      claim.status.granted_lifetime = until_released;
      EXPECT_EQ(lifetime_of(claim, primitive), until_released);
    }
  }
  EXPECT_EQ(lifetime_of(core::Claim{}, until_released), ttl) << "only a claim can say this";
}

TEST(ClaimLifetime, is_read_in_any_letter_case) {
  for (const char* text : {"Pod", "pod", "POD"}) EXPECT_EQ(core::parse_claim_lifetime(text), holders_pod);
  for (const char* text : {"TTL", "ttl", "Ttl"}) EXPECT_EQ(core::parse_claim_lifetime(text), ttl);
  EXPECT_EQ(core::parse_claim_lifetime("untilreleased"), until_released);
  for (const char* text : {"", "po", "pods", "Until"}) EXPECT_EQ(core::parse_claim_lifetime(text), unsaid);
}

json with_lifetime(json object, const char* lifetime) {
  object["spec"]["lifetime"] = lifetime;
  return object;
}

/// What the one write on ticket a says.
json told(KindBench& bench) {
  return body(one_about("PATCH tickets/a/status", bench.work()))["status"];
}

json held_with_pod() {
  auto status = granted(9, 1, "8760h");
  status["lifetime"] = "Pod";
  return status;
}

TEST(KindMachineLifetime, of_a_pod_is_published_with_the_grant) {
  KindBench bench;
  const auto widget =
      with_lifetime(Widget{.ttl = "5s", .status = ledger(9, "100", {{.name = "a", .token = 9}})}.object(), "Pod");
  bench.start({.widgets = {widget}, .tickets = {Ticket{.pod = "p1"}.object()}, .pods = {"p1"}});
  const auto status = told(bench);
  EXPECT_EQ(status["phase"], "Granted");
  EXPECT_EQ(status["lifetime"], "Pod");
  EXPECT_EQ(status["ttl"], "8760h") << "an operator that knows no lifetime leaves it alone for so long";
}

TEST(KindMachineLifetime, of_a_ttl_is_published_as_it_always_was) {
  KindBench bench;
  const auto widget =
      with_lifetime(Widget{.ttl = "5s", .status = ledger(9, "100", {{.name = "a", .token = 9}})}.object(), "TTL");
  const auto ticket = with_lifetime(Ticket{.pod = "p1"}.object(), "Pod");
  bench.start({.widgets = {widget}, .tickets = {ticket}, .pods = {"p1"}});
  const auto status = told(bench);
  EXPECT_EQ(status["ttl"], "5s");
  EXPECT_FALSE(status.contains("lifetime"));
}

/// What is written on tickets, not on the widget.
std::vector<std::string> on_tickets(const std::vector<engine::Outgoing>& sent) {
  std::vector<std::string> all;
  for (const auto& one : about(sent))
    if (one.contains("tickets")) all.push_back(one);
  return all;
}

/// For more than a year nothing is written on a ticket, while the server refuses every request.
void expect_that_it_lasts(KindBench& bench) {
  bench.pass(hours{24 * 400});
  for (int look = 0; look < 50; ++look) {
    for (const auto& out : bench.work_within(hours{24 * 30})) {
      ASSERT_EQ(about(out).find("tickets"), std::string::npos) << about(out);
      bench.refuse(out, 500, "InternalError");
    }
  }
}

TEST(KindMachineLifetime, of_a_pod_is_over_with_the_pod_and_not_before) {
  for (const char* phase : {"Granted", "Revoking"}) {
    KindBench bench;
    auto status = held_with_pod();
    status["phase"] = phase;
    const auto ticket = Ticket{.pod = "p1", .ttl = "5s", .status = status}.object();
    bench.start({.widgets = {Widget{.status = ledger(9, "100")}.object()}, .tickets = {ticket}, .pods = {"p1"}});
    expect_that_it_lasts(bench);
    bench.pod_gone("p1", 300);
    const auto ends = bench.work();
    EXPECT_THAT(on_tickets(ends), ElementsAre("PATCH tickets/a/status")) << phase;
    for (const auto& out : ends) {
      if (about(out) != "PATCH tickets/a/status") continue;
      EXPECT_EQ(body(out)["status"]["phase"], std::string(phase) == "Granted" ? "Expired" : "Revoked");
      EXPECT_EQ(body(out)["status"]["conditions"][0]["reason"], "PodEnded");
    }
  }
}

TEST(KindMachineLifetime, until_released_is_published_with_the_grant) {
  KindBench bench;
  const auto widget =
      with_lifetime(Widget{.ttl = "5s", .status = ledger(9, "100", {{.name = "a", .token = 9}})}.object(), "TTL");
  bench.start({.widgets = {widget}, .tickets = {with_lifetime(Ticket{}.object(), "UntilReleased")}});
  const auto status = told(bench);
  EXPECT_EQ(status["lifetime"], "UntilReleased");
  EXPECT_EQ(status["ttl"], "8760h") << "an operator that knows no lifetime leaves it alone for so long";
}

TEST(KindMachineLifetime, until_released_outlasts_every_ttl_and_the_pod) {
  for (const char* phase : {"Pending", "Granted", "Revoking"}) {
    KindBench bench;
    auto status = granted(9, 1, "8760h");
    status["lifetime"] = "UntilReleased";
    status["phase"] = phase;
    const bool waits = std::string(phase) == "Pending";
    const auto ticket = with_lifetime(
        Ticket{.pod = "p1", .ttl = "5s", .status = waits ? nlohmann::json{} : status}.object(), "UntilReleased");
    // A limit of 0 keeps the waiting ticket where it is.
    const auto widget = Widget{.limit = waits ? 0 : 1, .ttl = "5s", .status = ledger(9, "100")}.object();
    bench.start({.widgets = {widget}, .tickets = {ticket}, .pods = {"p1"}});
    bench.pod_gone("p1", 300);
    bench.pass(hours{24 * 400});
    for (int look = 0; look < 20; ++look) {
      for (const auto& out : bench.work_within(hours{24 * 30})) {
        const auto phase_written = about(out) == "PATCH tickets/a/status" ? body(out)["status"]["phase"] : json{};
        ASSERT_TRUE(phase_written.is_null() || phase_written == "Pending") << phase << ": " << out.request.body;
        bench.refuse(out, 500, "InternalError");
      }
    }
  }
}

TEST(ControllerSilent, names_a_claim_that_its_controller_has_not_renewed_for_ten_minutes) {
  auto status = granted(9, 1, "8760h");
  status["lifetime"] = "UntilReleased";
  auto ticket = with_lifetime(Ticket{.status = status}.object(), "UntilReleased");
  auto bench = held_by(ticket);
  const auto silent = bench.only_after(std::chrono::minutes{10});
  ASSERT_EQ(about(silent), "PATCH widgets/w/status");
  const auto said = condition_of(body(silent), "ControllerSilent");
  EXPECT_EQ(said["status"], "True");
  EXPECT_THAT(said["message"].get<std::string>(), testing::HasSubstr("ticket ns/a of holder-a"));
  EXPECT_EQ(bench.machine.counters().unattended, 1U);
  bench.store(silent, settled_widget({"a"}), 320);
  EXPECT_THAT(bench.work_within(hours{24}), IsEmpty()) << "and nothing else happens";

  bench.ticket(patched(ticket, R"({"spec": {"renewTime": "2030-01-01T00:00:00Z"}})", 330));
  const auto renewed = bench.only();
  EXPECT_EQ(condition_of(body(renewed), "ControllerSilent")["status"], "False");
  EXPECT_EQ(bench.machine.counters().unattended, 0U);
}

// Somebody notices that work outlasts its TTL: the Pods that work now are safe too.
TEST(KindMachineLifetime, said_by_the_primitive_later_counts_for_who_holds_already) {
  KindBench bench;
  const auto ticket = Ticket{.pod = "p1", .status = granted(9, 1, "5s")}.object();
  auto widget = Widget{.status = ledger(9, "100")}.object();
  bench.start({.widgets = {widget}, .tickets = {ticket}, .pods = {"p1"}});
  widget["spec"]["lifetime"] = "Pod";
  bench.widget(patched(widget, "{}", 130));
  expect_that_it_lasts(bench);
}

}  // namespace
}  // namespace konductor::test
