#include "core/decision/claim_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::core {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const kube::NamespacedName widget{"ns", "w"};

Claim claim(const std::string& name, std::uint64_t rv, const std::string& uid = {}) {
  Claim made;
  made.metadata.name = {"ns", name};
  made.metadata.key = "ns/" + name;
  made.metadata.uid = uid.empty() ? "uid-" + name : uid;
  made.metadata.rv = rv;
  made.metadata.resource_version = std::to_string(rv);
  made.spec.primitive = widget;
  return made;
}

std::vector<std::string> keys_of(const ClaimView& view) {
  std::vector<std::string> keys;
  for (const auto* one : view.of(widget)) keys.push_back(one->claim.metadata.key);
  return keys;
}

ClaimView listed(const std::vector<Claim>& claims, std::uint64_t rv) {
  ClaimView view;
  view.begin();
  for (const auto& one : claims) view.apply(one);
  view.finish_list(rv);
  return view;
}

TEST(ClaimView, is_complete_only_once_the_list_is) {
  ClaimView view;
  view.begin();
  view.apply(claim("a", 90));
  view.progress(95);
  EXPECT_EQ(view.rv(), 0U);
  EXPECT_FALSE(view.is_synced());
  view.finish_list(100);
  EXPECT_EQ(view.rv(), 100U);
  view.apply(claim("b", 103));
  EXPECT_EQ(view.rv(), 103U);
  view.progress(110);
  EXPECT_EQ(view.rv(), 110U);
  view.progress(105);
  EXPECT_EQ(view.rv(), 110U) << "it never goes back";
}

TEST(ClaimView, knows_which_claims_were_created_later_than_it_had_seen_everything) {
  auto view = listed({claim("old", 90)}, 100);
  view.overlay(claim("answered", 103));
  view.apply(claim("new", 105));
  view.apply(claim("new", 120));
  EXPECT_EQ(view.known("ns/old")->notes.newer_than, 0U) << "it may have been there for long";
  EXPECT_EQ(view.known("ns/answered")->notes.newer_than, 0U);
  EXPECT_EQ(view.known("ns/new")->notes.newer_than, 104U) << "later changes do not count";
  view.begin();
  view.apply(claim("new", 125));
  view.apply(claim("listed", 130));
  view.finish_list(140);
  EXPECT_EQ(view.known("ns/new")->notes.newer_than, 104U);
  EXPECT_EQ(view.known("ns/listed")->notes.newer_than, 120U);
  view.apply(claim("new", 150, "uid-of-another"));
  EXPECT_EQ(view.known("ns/new")->notes.newer_than, 149U);
}

TEST(ClaimView, orders_by_priority_then_age_then_name) {
  auto old = claim("z", 1);
  old.spec.requested_at = 1;
  auto young = claim("b", 2);
  young.spec.requested_at = 2;
  auto same = claim("a", 3);
  same.spec.requested_at = 2;
  auto first = claim("y", 4);
  first.spec.requested_at = 9;
  first.spec.priority = 5;
  EXPECT_THAT(keys_of(listed({old, young, same, first}, 10)), ElementsAre("ns/y", "ns/z", "ns/a", "ns/b"));
}

TEST(ClaimView, puts_in_the_priority_of_the_primitive_where_a_claim_names_none) {
  auto without = claim("a", 1);
  without.spec.by_default = true;
  auto with = claim("b", 2);
  with.spec.priority = 3;
  auto view = listed({without, with}, 10);
  EXPECT_THAT(keys_of(view), ElementsAre("ns/b", "ns/a"));
  view.set_default_priority(widget, 5);
  EXPECT_THAT(keys_of(view), ElementsAre("ns/a", "ns/b"));
  without.metadata.rv = 11;
  view.apply(without);
  EXPECT_EQ(view.find("ns/a")->spec.priority, 5) << "also when it changes";
  view.set_default_priority(widget, -1);
  EXPECT_THAT(keys_of(view), ElementsAre("ns/b", "ns/a"));
  with.metadata.rv = 12;
  with.spec.priority = -2;
  view.apply(with);
  EXPECT_THAT(keys_of(view), ElementsAre("ns/a", "ns/b"));
  view.remove(without);
  view.remove(with);
  EXPECT_THAT(keys_of(view), IsEmpty());
}

TEST(ClaimView, keeps_the_newest_state_whichever_way_it_came) {
  auto view = listed({claim("a", 50)}, 60);
  view.overlay(claim("a", 70));
  EXPECT_EQ(view.rv(), 60U) << "an own write says nothing about other claims";
  EXPECT_EQ(view.apply(claim("a", 65)).applied, nullptr);
  EXPECT_EQ(view.find("ns/a")->metadata.rv, 70U);
  EXPECT_EQ(view.apply(claim("a", 70)).applied, nullptr) << "the echo is nothing new";
  EXPECT_EQ(view.rv(), 70U);
}

TEST(ClaimView, keeps_what_a_list_is_too_old_to_show) {
  auto view = listed({claim("a", 50), claim("b", 51)}, 60);
  view.overlay(claim("c", 75));
  view.begin();
  view.apply(claim("a", 50));
  const auto change = view.finish_list(70);
  EXPECT_THAT(change.gone, ElementsAre("uid-b"));
  EXPECT_THAT(keys_of(view), ElementsAre("ns/a", "ns/c"));
}

TEST(ClaimView, does_not_revive_what_the_watch_has_told_the_end_of) {
  auto view = listed({claim("a", 50)}, 60);
  view.remove(claim("a", 80));
  EXPECT_EQ(view.overlay(claim("a", 70)).applied, nullptr);
  view.apply(claim("a", 90, "next"));
  EXPECT_EQ(view.overlay(claim("a", 70)).applied, nullptr);
  EXPECT_EQ(view.find("ns/a")->metadata.uid, "next");
}

TEST(ClaimView, does_not_bring_back_a_claim_with_a_tombstone) {
  auto view = listed({claim("a", 50)}, 60);
  EXPECT_THAT(view.tombstone("ns/a", "uid-a").gone, ElementsAre("uid-a"));
  EXPECT_EQ(view.apply(claim("a", 70)).applied, nullptr);
  EXPECT_EQ(view.overlay(claim("a", 71)).applied, nullptr);
  EXPECT_THAT(view.remove(claim("a", 80)).primitives, ElementsAre(widget)) << "who waits for that looks again";
  EXPECT_NE(view.apply(claim("a", 81, "next")).applied, nullptr);
  EXPECT_THAT(view.tombstone("ns/a", "uid-a").gone, IsEmpty()) << "another one has that name";
}

TEST(ClaimView, replaces_a_claim_that_was_made_again_under_its_name) {
  auto view = listed({claim("a", 50)}, 60);
  const auto change = view.apply(claim("a", 70, "next"));
  EXPECT_THAT(change.gone, ElementsAre("uid-a"));
  ASSERT_NE(change.applied, nullptr);
  EXPECT_EQ(change.applied->claim.metadata.uid, "next");
  EXPECT_THAT(view.remove(claim("a", 69)).gone, IsEmpty()) << "the end of the former one";
}

TEST(ClaimView, finds_the_claims_of_a_pod) {
  auto with_pod = claim("a", 50);
  with_pod.spec.pod_uid = "u";
  auto other = claim("b", 51);
  other.spec.pod_uid = "v";
  auto view = listed({with_pod, other}, 60);
  ASSERT_EQ(view.of_pod("u").size(), 1U);
  EXPECT_EQ(view.of_pod("u")[0]->claim.metadata.key, "ns/a");
  view.remove(claim("a", 61));
  EXPECT_THAT(view.of_pod("u"), IsEmpty());
}

}  // namespace
}  // namespace konductor::core
