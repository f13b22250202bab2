#include "kondctl/tables/claim_order.hpp"

#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;
using testing::ElementsAre;

json ticket(const std::string& name, int priority) {
  return {{"metadata",
           {{"name", name},
            {"namespace", "team"},
            {"uid", "uid-" + name},
            {"resourceVersion", "7"},
            {"creationTimestamp", "2024-01-15T10:29:15Z"}}},
          {"spec", {{"widget", "q"}, {"size", 1}, {"priority", priority}}}};
}

const json widget = {{"metadata",
                      {{"name", "q"},
                       {"namespace", "team"},
                       {"uid", "w"},
                       {"resourceVersion", "5"},
                       {"generation", 1},
                       {"creationTimestamp", "2024-01-15T10:00:00Z"}}},
                     {"spec", {{"size", 1}}}};

GroupedClaims waiting(const core::KindDeclaration& kind) {
  return sorted_claims({ticket("a", 3), ticket("b", 2), ticket("c", 1), ticket("d", 0)}, kind, {"team", "q"});
}

std::vector<std::string> names(const GroupedClaims& claims) {
  std::vector<std::string> all;
  for (const ListedClaim& shown : claims.waiting) all.push_back(shown.view.claim.metadata.name.name);
  return all;
}

/// Speaks of the claims by these indexes, in this order.
core::KindDeclaration speaking_of(std::vector<std::size_t> order) {
  auto kind = widget_kind();
  kind.decide = [order](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    for (const std::size_t index : order) {
      if (index >= seen.claims.size()) return std::unexpected(Error{Errc::invalid, "no such claim", 0});
      const auto verdict = plan.verdicts.empty() ? core::VerdictKind::grant : core::VerdictKind::wait;
      plan.verdicts.push_back({index, verdict, {}, {}, 0});
    }
    return plan;
  };
  return kind;
}

TEST(ClaimOrder, is_that_in_which_the_plugin_speaks_of_them) {
  const auto kind = speaking_of({3, 0, 2, 1});
  auto claims = waiting(kind);
  EXPECT_THAT(names(claims), ElementsAre("a", "b", "c", "d"));
  sort_by_plugin_order(claims, kind, widget, now);
  EXPECT_THAT(names(claims), ElementsAre("d", "a", "c", "b"));
}

TEST(ClaimOrder, puts_those_of_whom_the_plugin_says_nothing_behind_the_others) {
  const auto kind = speaking_of({2});
  auto claims = waiting(kind);
  sort_by_plugin_order(claims, kind, widget, now);
  EXPECT_THAT(names(claims), ElementsAre("c", "a", "b", "d"));
}

TEST(ClaimOrder, stays_as_it_is_where_the_plugin_cannot_decide) {
  auto kind = speaking_of({17});
  auto claims = waiting(kind);
  sort_by_plugin_order(claims, kind, widget, now);
  EXPECT_THAT(names(claims), ElementsAre("a", "b", "c", "d"));
  sort_by_plugin_order(claims, speaking_of({3}), json::object(), now);
  EXPECT_THAT(names(claims), ElementsAre("a", "b", "c", "d")) << "a primitive that can't be read";
  kind.decide = nullptr;
  sort_by_plugin_order(claims, kind, widget, now);
  EXPECT_THAT(names(claims), ElementsAre("a", "b", "c", "d"));
}

TEST(ClaimOrder, shows_the_plugin_who_holds_and_what_time_it_is) {
  auto kind = widget_kind();
  std::size_t holding = 0;
  std::int64_t time = 0;
  kind.decide = [&](const core::Observation& seen) -> Result<core::Plan> {
    for (const auto& claim : seen.claims) holding += claim.state == core::ClaimState::granted ? 1 : 0;
    time = seen.now;
    return core::Plan{};
  };
  auto held = ticket("held", 9);
  held["status"] = {{"phase", "Granted"}, {"token", 4}, {"units", 1}};
  auto claims = sorted_claims({held, ticket("a", 0)}, kind, {"team", "q"});
  sort_by_plugin_order(claims, kind, widget, now);
  EXPECT_EQ(holding, 1U);
  EXPECT_EQ(time, now.time_since_epoch().count());
}

json ticket_with_reason(const std::string& name, const std::string& reason, const std::string& message) {
  json claim = ticket(name, 0);
  const json condition = {{"type", "Granted"}, {"status", "False"}, {"reason", reason}, {"message", message}};
  claim["status"] = {{"phase", "Pending"}, {"conditions", json::array({condition})}};
  return claim;
}

/// Returns the column WHY of the first waiting claim.
std::string why_first_waits(std::vector<json> tickets, const core::KindDeclaration& kind,
                            const json& primitive = widget, bool has_all = true) {
  auto claims = sorted_claims(std::move(tickets), kind, {"team", "q"});
  sort_by_plugin_order(claims, kind, primitive, now);
  const std::string table = queue_table(claims, kind, now, has_all);
  const std::size_t start = table.find('\n') + 1 + table.find("WHY");
  return table.substr(start, table.find('\n', start) - start);
}

TEST(PresentReason, replaces_the_stored_message_or_marks_it) {
  const auto waits = [](const char* reason, const char* message) {
    core::Plan plan;
    plan.verdicts.push_back({0, core::VerdictKind::wait, reason, message});
    return plan;
  };
  core::Plan granting = waits("Step", "new");
  granting.verdicts[0].kind = core::VerdictKind::grant;
  core::Plan observing = waits("Step", "new");
  observing.dependencies.emplace_back();
  const std::unexpected failure(Error{Errc::timeout, "it hangs"});
  struct Case {
    std::string reason;
    std::string stored;
    Result<core::Plan> plan;
    std::string shown;
  };
  const std::vector<Case> cases = {{"Step", "old", waits("Step", "new"), "new"},
                                   {"Step", "old", waits("Step", "\x1b[2J"), "\\x1b[2J"},
                                   {"Step", "old", waits("Step", ""), "Step"},
                                   {"Waiting", "old", waits("Waiting", ""), "its turn has not come"},
                                   {"Step", "old", waits("Other", "new"), "last known reason: old"},
                                   {"Step", "old", granting, "last known reason: old"},
                                   {"Step", "old", observing, "last known reason: old"},
                                   {"Step", "old", core::Plan{}, "last known reason: old"},
                                   {"Step", "old", failure, "last known reason: old"},
                                   {"ImageNotFound", "old", failure, "last known reason: old"},
                                   {"Waiting", "its turn has not come", failure, "its turn has not come"},
                                   {"ExceedsLimit", "too much", waits("ExceedsLimit", ""), "too much"},
                                   {"GrantsWithheld", "until noon", granting, "until noon"},
                                   {"WidgetNotFound", "there is none", failure, "there is none"}};
  for (const Case& one : cases) {
    auto kind = widget_kind();
    kind.decide = [&one](const core::Observation&) { return one.plan; };
    EXPECT_EQ(why_first_waits({ticket_with_reason("a", one.reason, one.stored)}, kind), one.shown)
        << "case " << &one - cases.data();
  }
}

/// Tells each claim how many claims the plugin sees.
core::KindDeclaration counting_kind() {
  auto kind = widget_kind();
  kind.decide = [](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    for (std::size_t i = 0; i < seen.claims.size(); ++i)
      plan.verdicts.push_back({i, core::VerdictKind::wait, "Step", "one of " + std::to_string(seen.claims.size())});
    return plan;
  };
  return kind;
}

TEST(PresentReason, rests_on_the_claims_that_the_operator_shows_to_the_plugin) {
  json deleted = ticket_with_reason("deleted", "Step", "old");
  deleted["metadata"]["deletionTimestamp"] = "2024-01-15T10:29:20Z";
  const std::vector<json> tickets = {ticket_with_reason("a", "Step", "old"), ticket_with_reason("b", "Step", "old"),
                                     ticket_with_reason("c", "UnknownField", "new field"),
                                     ticket_with_reason("d", "NotAvailable", "not allowed"), deleted};
  EXPECT_EQ(why_first_waits(tickets, counting_kind()), "one of 2");
  json with_ended_grant = widget;
  with_ended_grant["status"]["ledger"] = core::to_json(core::Ledger{3, "4", {{"team/gone", "uid-gone", 1, 3, "4"}}});
  EXPECT_EQ(why_first_waits(tickets, counting_kind(), with_ended_grant), "one of 2");
  EXPECT_EQ(why_first_waits(tickets, counting_kind(), widget, /*has_all=*/false), "last known reason: old");
}

TEST(ClaimOrder, lets_namespaces_take_turns_as_the_operator_does) {
  json away = ticket("z", 0);
  away["metadata"]["namespace"] = "team-b";
  away["spec"]["namespace"] = "team";
  json fair = widget;
  fair["spec"]["fairness"] = "Namespace";
  away["metadata"]["creationTimestamp"] = "2024-01-15T10:29:30Z";
  const auto kind = counting_kind();
  auto claims = sorted_claims({ticket("a", 0), ticket("b", 0), away}, kind, {"team", "q"});
  sort_by_plugin_order(claims, kind, fair, now);
  EXPECT_THAT(names(claims), ElementsAre("a", "z", "b"));
  auto held = ticket("held", 9);
  held["status"] = {{"phase", "Granted"}, {"token", 4}, {"units", 1}};
  claims = sorted_claims({held, ticket("a", 0), ticket("b", 0), away}, kind, {"team", "q"});
  sort_by_plugin_order(claims, kind, fair, now);
  EXPECT_THAT(names(claims), ElementsAre("z", "a", "b")) << "its namespace holds less";
}

TEST(ClaimOrder, names_the_place_in_line) {
  auto held = ticket("held", 9);
  held["status"] = {{"phase", "Granted"}, {"token", 4}, {"units", 1}};
  const json list = {{"items", {held, ticket("a", 3), ticket("b", 2), ticket("c", 1)}}};
  const auto kind = speaking_of({3, 1, 2});
  EXPECT_EQ(describe_queue_position(list, kind, widget, "uid-c", now), "1 of 3 in line; held by held");
  EXPECT_EQ(describe_queue_position(list, kind, widget, "uid-b", now), "3 of 3 in line; held by held");
  EXPECT_EQ(describe_queue_position(list, kind, widget, "uid-held", now), "");
  EXPECT_EQ(describe_queue_position(list, kind, widget, "of nobody", now), "");
  EXPECT_EQ(describe_queue_position(json::object(), kind, widget, "uid-c", now), "");
  json shared = widget;
  shared["spec"]["allowedNamespaces"]["from"] = "All";
  EXPECT_EQ(describe_queue_position(list, kind, shared, "uid-c", now), "") << "others may wait in other namespaces";
}

TEST(FindDone, trusts_only_a_verdict_on_a_stored_state_and_a_known_spec) {
  core::Plan done;
  done.verdicts.push_back({0, core::VerdictKind::satisfied, {}, "it succeeded\nyesterday", 0});
  const auto find = [](const Result<core::Plan>& plan, const char* known_field = "size") {
    auto kind = widget_kind();
    kind.decide = [plan](const core::Observation&) { return plan; };
    ClaimRequest request;
    request.kind = &kind;
    request.primitive = {"team", "q"};
    request.claim = {"team", "new"};
    const auto known = std::make_shared<const json>(json{{"properties", {{known_field, json::object()}}}});
    return find_done(request, core::parse_primitive(std::make_shared<const json>(widget)).value(),
                     [&] { return core::SpecSchemas{known, {}, {}}; }, {});
  };
  EXPECT_THAT(find(done), testing::Optional(testing::MatchesRegex("it succeeded[^\n]+yesterday")));
  EXPECT_EQ(find(done, "colour"), std::nullopt);
  EXPECT_EQ(find(std::unexpected(Error{Errc::invalid, "a newer state", 0})), std::nullopt);
  core::Plan unstored = done;
  unstored.state = "{}";
  EXPECT_EQ(find(unstored), std::nullopt);
  core::Plan granted = done;
  granted.verdicts.front().kind = core::VerdictKind::grant;
  EXPECT_EQ(find(granted), std::nullopt);
}

}  // namespace
}  // namespace konductor::kondctl::test
