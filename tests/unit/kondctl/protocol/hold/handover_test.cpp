#include "kondctl/protocol/hold/handover.hpp"

#include "tests/unit/kondctl/protocol/claim_of_holder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using core::Phase;

const std::vector<ClaimSnapshot> one_holder{claim("a", "job-1", Phase::granted), claim("b", "job-2", Phase::pending),
                                            claim("c", "job-3", Phase::pending), claim("d", "job-3", Phase::pending),
                                            claim("e", "job-5", Phase::expired)};
const std::vector<ClaimSnapshot> two_holders{claim("a", "job-1", Phase::granted), claim("b", "job-2", Phase::revoking),
                                             claim("c", "job-2", Phase::granted)};

// The same names in two namespaces. Both lock team/x.
const std::vector<ClaimSnapshot> twins{
    claim("a", "job-1", Phase::granted), claim("a", "job-1", Phase::granted, "other"),
    claim("b", "job-2", Phase::pending), claim("b", "job-2", Phase::pending, "other"),
    claim("c", "job-3", Phase::pending), claim("d", "job-4", Phase::pending, "other")};

std::string said(const Result<const ClaimSnapshot*>& found) {
  if (found) return (*found)->shown_name();
  return (found.error().code == Errc::not_found ? "none: " : "unclear: ") + found.error().detail;
}

TEST(Succession, finds_the_holder_that_is_meant) {
  struct Case {
    std::vector<ClaimSnapshot> claims;
    NamedHolder who;
    std::string found;
  };
  const std::vector<ClaimSnapshot> nobody{claim("b", "job-2", Phase::pending)};
  for (const Case& one : std::vector<Case>{
           {one_holder, {}, "a"},
           {one_holder, {"a", ""}, "a"},
           {one_holder, {"hash-of-job-1", "job-1"}, "a"},
           {two_holders, {"b", ""}, "b"},
           {two_holders,
            {},
            "unclear: several claims hold lock team/x: say which one with --claim: a (job-1), b (job-2), c (job-2)"},
           {two_holders,
            {"", "job-2"},
            "unclear: several claims hold lock team/x: say which one with --claim: b (job-2), c (job-2)"},
           {nobody, {}, "none: nothing to hand over: nobody holds lock team/x"},
           {{}, {}, "none: nothing to hand over: nobody holds lock team/x"},
           {one_holder, {"b", ""}, "none: nothing to hand over: the claim b on lock team/x is Pending"},
           {one_holder, {"e", ""}, "none: nothing to hand over: the claim e on lock team/x is Expired"},
           {one_holder, {"z", ""}, "none: nothing to hand over: there is no claim z on lock team/x"},
           {one_holder, {"z", "job-9"}, "none: nothing to hand over: \"job-9\" does not hold lock team/x"},
       }) {
    EXPECT_EQ(said(find_holder(one.claims, one.who, "lock team/x")), one.found);
  }
}

TEST(Succession, finds_the_successor_that_is_meant) {
  struct Case {
    std::string to;
    std::string found;
  };
  const std::string waiting = "waiting claims: b (job-2), c (job-3), d (job-3)";
  for (const Case& one : std::vector<Case>{
           {"b", "b"},
           {"job-2", "b"},
           {"c", "c"},
           {"job-3", "unclear: several waiting claims match \"job-3\": name one of them: c (job-3), d (job-3)"},
           {"a", "unclear: \"a\" holds lock team/x itself: name a waiting claim as the successor"},
           {"job-1", "unclear: \"job-1\" holds lock team/x itself: name a waiting claim as the successor"},
           {"e", "none: the claim e does not wait for lock team/x: it is Expired; " + waiting},
           {"job-5", "none: no claim or holder \"job-5\" waits for lock team/x; " + waiting},
           {"nobody", "none: no claim or holder \"nobody\" waits for lock team/x; " + waiting},
       }) {
    EXPECT_EQ(said(find_successor(one_holder, one_holder[0], one.to, "lock team/x")), one.found);
  }
  EXPECT_EQ(said(find_successor(std::span(one_holder).first(1), one_holder[0], "x", "lock team/x")),
            "none: no claim or holder \"x\" waits for lock team/x; nobody waits for it");
}

TEST(Succession, never_mixes_up_holders_of_two_namespaces) {
  const std::string both =
      "unclear: several claims hold lock team/x: say which one with --claim: team/a (job-1), other/a (job-1)";
  struct Case {
    NamedHolder who;
    std::string found;
  };
  for (const Case& one : std::vector<Case>{
           {{}, both},
           {{"a", ""}, both},
           {{"", "job-1"}, both},
           {{"hash-of-job-1", "job-1"}, both},
           {{"a", "", "team"}, "a"},
           {{"a", "", "other"}, "other/a"},
           {{"", "other/job-1"}, "other/a"},
           {{"", "team/job-1"}, "a"},
           {{"a", "", "third"}, "none: nothing to hand over: there is no claim a on lock team/x"},
           {{"", "third/job-1"}, "none: nothing to hand over: \"third/job-1\" does not hold lock team/x"},
       }) {
    EXPECT_EQ(said(find_holder(twins, one.who, "lock team/x")), one.found) << one.who.claim << " " << one.who.holder;
  }
}

TEST(Succession, stays_in_the_namespace_of_the_holder) {
  const std::string both = "name one of them: team/b (job-2), other/b (job-2)";
  const std::string waiting = "; waiting claims: b (job-2), c (job-3)";
  struct Case {
    std::string to;
    std::string found;
  };
  for (const Case& one : std::vector<Case>{
           {"b", "unclear: several waiting claims match \"b\": " + both},
           {"job-2", "unclear: several waiting claims match \"job-2\": " + both},
           {"team/b", "b"},
           {"team/job-2", "b"},
           {"job-3", "c"},
           {"other/b",
            "none: the claim other/b cannot be the successor: it must be in namespace team, like the holder's claim" +
                waiting},
           {"job-4",
            "none: the claim other/d cannot be the successor: it must be in namespace team, like the holder's claim" +
                waiting},
       }) {
    EXPECT_EQ(said(find_successor(twins, twins[0], one.to, "lock team/x")), one.found);
  }
  const std::vector<ClaimSnapshot> apart{twins[0], twins[3]};
  EXPECT_EQ(said(find_successor(apart, apart[0], "x", "lock team/x")),
            "none: no claim or holder \"x\" waits for lock team/x; nobody waits in namespace team");
  EXPECT_EQ(said(find_successor(twins, twins[1], "other/b", "lock team/x")), "other/b");
}

TEST(Succession, lists_no_more_than_ten) {
  std::vector<ClaimSnapshot> many{claim("a", "first", Phase::granted)};
  for (int i = 0; i < 12; ++i) many.push_back(claim("w" + std::to_string(i), "h", Phase::pending));
  EXPECT_THAT(said(find_successor(many, many[0], "x", "lock team/x")), testing::EndsWith("w9 (h) and 2 more"));
}

}  // namespace
}  // namespace konductor::kondctl::test
