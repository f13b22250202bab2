#include "core/model/ledger.hpp"

#include "core/model/tokens.hpp"
#include "tests/support/objects.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <map>

namespace konductor::core {
namespace {

using nlohmann::json;

Claim claim(const std::string& name, Phase phase, std::uint64_t rv, const std::string& uid = {}) {
  Claim made;
  made.metadata.key = "ns/" + name;
  made.metadata.uid = uid.empty() ? "uid-" + name : uid;
  made.status.phase = phase;
  made.metadata.rv = rv;
  made.metadata.resource_version = std::to_string(rv);
  return made;
}

PendingGrant entry(const std::string& name, const std::string& rv = "50") {
  return {"ns/" + name, "uid-" + name, 1, 7, rv};
}

struct Known {
  std::map<std::string, Claim> claims;
  LedgerView at(std::uint64_t rv) const {
    return {rv, [this](const std::string& key) {
              const auto found = claims.find(key);
              return found == claims.end() ? nullptr : &found->second;
            }};
  }
};

TEST(Ledger, forgets_a_counted_failure_only_when_no_cache_can_show_its_holder) {
  Ledger ledger{41, "100", {}};
  for (const std::string name : {"holds", "ended", "deleted", "dropped"})
    ledger.counted.push_back({"ns/" + name, "uid-" + name});
  const Known known{
      {{"ns/holds", claim("holds", Phase::granted, 100)}, {"ns/ended", claim("ended", Phase::expired, 110)}}};
  const auto resolved_at = [&](std::uint64_t rv) {
    LedgerView view = known.at(rv);
    view.has_tombstone = [](const std::string& uid) { return uid == "uid-dropped"; };
    const Ledger next = resolved(ledger, view);
    std::string text = next.seen;
    for (const CountedFailure& one : next.counted) text += " " + one.claim;
    return text;
  };
  EXPECT_EQ(resolved_at(99), "110 ns/holds ns/deleted ns/dropped");
  EXPECT_EQ(resolved_at(120), "120 ns/holds ns/dropped");
}

TEST(Ledger, survives_a_round_trip) {
  Ledger ledger{41, "99", {entry("a"), entry("b")}};
  ledger.pending.back().schedule = Schedule{25, 20'000'000};
  ledger.counted = {{"ns/c", "uid-c"}};
  const auto read = parse_ledger({{"status", {{"ledger", to_json(ledger)}}}});
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, ledger);
}

TEST(Ledger, says_for_good_that_it_has_served_another_namespace_and_else_has_no_such_field) {
  EXPECT_FALSE(to_json({41, "99", {}}).contains("acrossNamespaces"));
  const Ledger ledger{41, "99", {entry("a")}, true, {{"team-a", 3}, {"team-b", 1}}, {{"team-b", 41}}};
  EXPECT_EQ(parse_ledger({{"status", {{"ledger", to_json(ledger)}}}}).value(), ledger);
  const auto left = resolved(ledger, Known{}.at(100));
  EXPECT_TRUE(left.across_namespaces);
  EXPECT_EQ(left.held_elsewhere, ledger.held_elsewhere);
  EXPECT_EQ(to_json({41, "99", {}, true, {}, {}})["heldElsewhere"], json::array())
      << "a merge patch keeps what it lacks";
  for (const json& bad : {json("text"), json{{{"namespace", "a"}}}, json{{{"units", 1}}}}) {
    auto written = to_json(ledger);
    written["heldElsewhere"] = bad;
    EXPECT_FALSE(parse_ledger({{"status", {{"ledger", written}}}})) << bad;
  }
}

TEST(Ledger, is_absent_or_an_error_but_never_half_read) {
  EXPECT_EQ(parse_ledger(json::object()).value(), std::nullopt);
  EXPECT_EQ(parse_ledger({{"status", {{"ledger", nullptr}}}}).value(), std::nullopt);
  const auto good = to_json({41, "99", {entry("a")}});
  for (const char* key : {"lastToken", "seen"}) {
    auto lacks = good;
    lacks.erase(key);
    EXPECT_FALSE(parse_ledger({{"status", {{"ledger", lacks}}}})) << key;
  }
  for (const char* key : {"claim", "uid", "units", "token"}) {
    auto lacks = good;
    lacks["pending"][0].erase(key);
    EXPECT_FALSE(parse_ledger({{"status", {{"ledger", lacks}}}})) << key;
  }
  for (const json& bad : {json("text"), json(7), json::array()})
    EXPECT_FALSE(parse_ledger({{"status", {{"ledger", bad}}}}));
  auto negative = good;
  negative["pending"][0]["units"] = -1;
  EXPECT_FALSE(parse_ledger({{"status", {{"ledger", negative}}}}));
  auto no_list = good;
  no_list["pending"] = "none";
  EXPECT_FALSE(parse_ledger({{"status", {{"ledger", no_list}}}}));
}

TEST(LedgerSettled, drops_an_entry_exactly_when_its_fate_is_known) {
  struct Case {
    const char* what;
    std::optional<Claim> shown;
    std::uint64_t view_rv;
    bool dropped;
    const char* seen;
  };
  const Case cases[] = {
      {"still waiting", claim("a", Phase::pending, 60), 90, false, "40"},
      {"told", claim("a", Phase::granted, 70), 60, true, "70"},
      {"told, and seen is newer", claim("a", Phase::granted, 30), 60, true, "40"},
      {"revoking", claim("a", Phase::revoking, 70), 90, true, "70"},
      {"of an unknown phase: holds", claim("a", Phase::unknown, 70), 90, true, "70"},
      {"denied", claim("a", Phase::denied, 71), 90, true, "71"},
      {"expired", claim("a", Phase::expired, 71), 90, true, "71"},
      {"absent in a newer view", std::nullopt, 51, true, "40"},
      {"absent in an older view", std::nullopt, 49, false, "40"},
      {"absent in a view of unknown age", std::nullopt, 0, false, "40"},
      {"another one, newer view", claim("a", Phase::pending, 80, "other"), 80, true, "40"},
      {"another one, older view", claim("a", Phase::granted, 45, "other"), 49, false, "40"},
  };
  for (const auto& one : cases) {
    Known known;
    if (one.shown) known.claims.emplace("ns/a", *one.shown);
    const auto left = resolved({9, "40", {entry("a")}}, known.at(one.view_rv));
    EXPECT_EQ(left.pending.empty(), one.dropped) << one.what;
    EXPECT_EQ(left.seen, one.seen) << one.what;
    EXPECT_EQ(left.last_token, 9) << one.what;
  }
}

TEST(LedgerSettled, keeps_an_absent_entry_whose_version_cannot_be_compared) {
  EXPECT_EQ(resolved({9, "40", {entry("a", "x1")}}, Known{}.at(1000)).pending.size(), 1U);
}

TEST(LedgerCovers, a_view_as_new_as_seen_or_ones_own_ledger) {
  const Ledger ledger{9, "40", {entry("a")}};
  EXPECT_FALSE(covers(39, ledger, {}));
  EXPECT_TRUE(covers(40, ledger, {}));
  EXPECT_TRUE(covers(0, ledger, ledger));
  EXPECT_FALSE(covers(39, ledger, Ledger{8, "40", {entry("a")}}));
  EXPECT_FALSE(covers(1000, Ledger{9, "x40", {}}, {})) << "what cannot be compared fails closed";
}

TEST(LedgerTokens, grow_whatever_grew_before) {
  EXPECT_EQ(token_base({5, "1", {}}, 3), 3000);
  EXPECT_EQ(token_base({5000, "1", {}}, 3), 5000);
  EXPECT_EQ(token_base({5000, "1", {}}, 0), 5000);
}

TEST(LedgerTokens, of_large_versions_begin_at_the_first_version_and_then_stay_a_batch_behind) {
  constexpr std::uint64_t first = 1'752'013'134'641'247'019;
  constexpr std::int64_t token = 6'363'699'153'068'634'923;
  const std::string seen = std::to_string(first);
  EXPECT_EQ(token_base({0, seen, {}}, first), token);
  EXPECT_EQ(token_base({0, seen, {}}, first + 500), token);
  EXPECT_EQ(token_base({0, seen, {}}, first + 5000), token + 4000);
  EXPECT_EQ(token_base({token + 7, std::to_string(first + 400), {}}, first + 500), token + 7);
  EXPECT_EQ(token_base({token + 7, seen, {}}, first + 5000), token + 4000);
}

TEST(LedgerTokens, of_large_versions_are_above_those_of_small_ones_and_of_release_0_4_0) {
  constexpr std::uint64_t last_small = 4'611'686'018'427'387;
  constexpr std::int64_t stuck_at = 4'611'686'018'427'387'903 + 128;
  EXPECT_EQ(token_base({0, "1", {}}, last_small), 4'611'686'018'427'387'000);
  EXPECT_GT(token_base({0, "1", {}}, last_small + 1), stuck_at);
  EXPECT_TRUE(parse_ledger({{"status", {{"ledger", {{"lastToken", stuck_at}, {"seen", "1"}}}}}}));
}

TEST(LedgerTokens, end_before_a_batch_would_overflow) {
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  const auto fit = [](std::int64_t last, const std::string& version) {
    auto object = test::Widget{}.object();
    object["metadata"]["resourceVersion"] = version;
    return !find_token_shortage({last, version, {}},
                                parse_primitive(std::make_shared<const nlohmann::json>(object)).value());
  };
  EXPECT_TRUE(fit(most - 1000, "4611686018427386903"));
  EXPECT_EQ(token_base({0, "4611686018427386903", {}}, 4'611'686'018'427'386'903), most - 1000);
  EXPECT_FALSE(fit(most - 999, "1"));
  for (const char* version : {"4611686018427386904", "18446744073709551615", "123456789012345678901234567890"})
    EXPECT_FALSE(fit(5, version)) << version;
  EXPECT_FALSE(parse_ledger({{"status", {{"ledger", {{"lastToken", -1}, {"seen", "1"}}}}}}));
}

}  // namespace
}  // namespace konductor::core
