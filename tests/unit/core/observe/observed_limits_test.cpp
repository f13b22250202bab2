// One namespace cannot use up the watches or the memory that all share.
#include "core/observe/observed_view.hpp"
#include "core/observe/watch_quota.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

struct ObservedLimits : testing::Test {
  using Kind = kube::ViewEvent::Kind;
  using Name = kube::NamespacedName;

  static Dependency job(const std::string& name) { return {name, "batch", "v1", "jobs", "", name, "", {"status"}}; }
  static Dependency selection(const std::string& selector, const std::string& field = "status") {
    return {selector + field, "batch", "v1", "jobs", "", "", selector, {field}};
  }
  static std::vector<Dependency> repeated(int count, const std::function<Dependency(const std::string&)>& need) {
    std::vector<Dependency> needs;
    for (int i = 0; i < count; ++i) {
      needs.push_back(need(std::to_string(i)));
      needs.back().id = std::to_string(i);
    }
    return needs;
  }
  static kube::ViewEvent about(Kind kind, const std::string& ns, const std::string& name, std::size_t bytes = 0) {
    const nlohmann::json object{{"metadata", {{"namespace", ns}, {"name", name}, {"uid", name}}},
                                {"status", "fine"},
                                {"spec", std::string(bytes, 'x')}};
    return {kind, std::make_shared<const nlohmann::json>(object), "9", {}};
  }

  /// Answers each watch with a list of `objects`, until no new watch starts.
  void answer_all() {
    for (bool found = true; std::exchange(found, false);) {
      for (const auto& target : std::set(view.targets())) {
        if (!answered.insert(target).second) continue;
        found = true;
        woken.merge(view.on_event(target, is_refused(target)
                                              ? kube::ViewEvent{Kind::failed, nullptr, {}, {}, Errc::forbidden}
                                              : kube::ViewEvent{Kind::begin, nullptr, {}, {}}));
        if (is_refused(target)) continue;
        for (const auto& object : objects) woken.merge(view.on_event(target, object));
        woken.merge(view.on_event(target, {Kind::synced, nullptr, "5", {}}));
      }
    }
  }
  [[nodiscard]] bool is_refused(const WatchTarget& target) const {
    return only_roles && (target.ns.empty() || target.ns == "noisy");
  }
  [[nodiscard]] std::string reason(const Name& name) const {
    return view.find_exceeded_limit(name).value_or(PlanCondition{}).reason;
  }
  /// Nine objects of a mebibyte each.
  void create_large_objects() {
    for (int i = 0; i < 9; ++i) objects.push_back(about(Kind::apply, "noisy", std::to_string(i), 1U << 20U));
  }

  const Name noisy{"noisy", "gate"};
  const Name sibling{"noisy", "other"};
  const Name quiet{"quiet", "gate"};
  ObservedView view{{}};
  std::vector<kube::ViewEvent> objects;
  bool only_roles = false;  // the operator may read single namespaces, but not `noisy`
  std::set<WatchTarget> answered;
  ObservedView::Primitives woken;
};

TEST_F(ObservedLimits, one_watch_serves_many_namespaces_and_shows_each_only_its_objects) {
  for (int i = 0; i < 600; ++i) view.want({std::to_string(i), "gate"}, {job("a"), job("b")});
  answer_all();
  ASSERT_THAT(view.targets(), testing::SizeIs(1));
  const Name last{"599", "gate"};
  EXPECT_FALSE(view.is_unanswered(last));
  EXPECT_THAT(view.on_event(*view.targets().begin(), about(Kind::apply, "599", "b")), testing::ElementsAre(last));
  EXPECT_EQ(view.shown_to(last)[1].state, ObservedState::present);
  for (int i = 0; i < 600; ++i) view.forget({std::to_string(i), "gate"});
  EXPECT_THAT(view.targets(), testing::IsEmpty());
}

TEST_F(ObservedLimits, namespaces_keep_their_own_watches_if_the_shared_one_is_forbidden) {
  only_roles = true;
  for (int i = 0; i < 200; ++i) view.want({std::to_string(i), "gate"}, {job("a")});
  answer_all();
  for (int i = 0; i < 200; ++i) ASSERT_EQ(view.shown_to({std::to_string(i), "gate"})[0].state, ObservedState::absent);
}

TEST_F(ObservedLimits, one_watch_retries_for_all_objects_of_a_forbidden_type) {
  only_roles = true;
  view.want(noisy, repeated(100, job));
  answer_all();
  EXPECT_THAT(view.shown_to(noisy), testing::Each(testing::Field(&ObservedObject::state, ObservedState::forbidden)));
  EXPECT_LE(view.targets().size(), 1 + WatchPool::max_in_namespace);
  only_roles = false;
  answered.clear();
  answer_all();
  EXPECT_THAT(view.shown_to(noisy), testing::Each(testing::Field(&ObservedObject::state, ObservedState::absent)));
}

TEST_F(ObservedLimits, a_small_need_is_answered_beside_those_that_are_too_large) {
  create_large_objects();
  auto needs = repeated(4, [](const std::string&) { return selection("a=b", "spec"); });
  needs.push_back(job("8"));
  view.want(noisy, needs);
  answer_all();
  EXPECT_EQ(reason(noisy), "InputTooLarge");
  EXPECT_EQ(view.shown_to(noisy).back().json, R"({"status":"fine"})");
}

TEST(WatchQuota, gives_each_namespace_a_watch_even_if_there_are_few) {
  WatchQuota quota(8);
  const auto add = [&quota](const std::string& ns, int job) {
    quota.add({.resource = {"batch", "v1", "jobs"},
               .ns = ns,
               .object_name = std::to_string(job),
               .label_selector = {},
               .tenant = ns});
    quota.admit();
  };
  for (int job = 0; job < 8; ++job) add("noisy", job);
  ASSERT_EQ(quota.shortage_of("noisy"), WatchQuota::Shortage::beyond_share);
  add("quiet", 0);
  EXPECT_EQ(quota.shortage_of("quiet"), WatchQuota::Shortage::none);
  EXPECT_THAT(quota.running(), testing::SizeIs(7));
}

TEST_F(ObservedLimits, a_namespace_beyond_its_share_gets_no_new_watch_and_keeps_its_old_ones) {
  view.want(noisy, repeated(749, [](const std::string& i) { return selection("run=" + i); }));
  EXPECT_THAT(view.targets(), testing::SizeIs(4)) << "only a few list at a time";
  answer_all();
  view.want(sibling, {selection("run=a"), selection("run=b")});
  answer_all();
  const auto before = view.targets();
  EXPECT_THAT(before, testing::SizeIs(750));
  EXPECT_EQ(reason(noisy), "");
  EXPECT_EQ(reason(sibling), "WatchQuotaExceeded");
  EXPECT_FALSE(view.is_unanswered(sibling));

  view.want(quiet, repeated(21, [](const std::string& i) { return selection("run=" + i); }));
  answer_all();
  EXPECT_THAT(view.targets(), testing::SizeIs(770)) << "each other namespace gets its share";
  EXPECT_TRUE(std::ranges::includes(view.targets(), before));

  view.forget(noisy);
  woken.clear();
  answer_all();
  EXPECT_THAT(woken, testing::ElementsAre(sibling, quiet));
  EXPECT_EQ(reason(sibling) + reason(quiet), "");
}

TEST_F(ObservedLimits, a_namespace_within_its_share_waits_if_all_watches_are_in_use) {
  view = ObservedView({.watches = 100, .rbac_hint = {}});
  for (int i = 0; i < 100; ++i) view.want({std::to_string(i), "gate"}, {selection("a=b")});
  view.want(quiet, {job("a")});
  answer_all();
  EXPECT_THAT(view.targets(), testing::SizeIs(100));
  EXPECT_EQ(reason(quiet), "WatchesExhausted");
  EXPECT_THAT(woken, testing::Contains(quiet));
  EXPECT_EQ(view.shown_to(quiet)[0].state, ObservedState::too_many);
}

TEST_F(ObservedLimits, conditions_share_an_object_and_only_too_large_an_input_is_refused) {
  create_large_objects();
  const auto spec = [](const std::string&) { return selection("a=b", "spec"); };
  view.want(noisy, repeated(4, spec));
  view.want(sibling, repeated(3, spec));
  answer_all();
  EXPECT_EQ(reason(noisy), "InputTooLarge");
  EXPECT_EQ(view.input_bytes(noisy), 0U);
  EXPECT_THAT(view.shown_to(noisy), testing::Each(testing::Field(&ObservedObject::state, ObservedState::too_many)));
  const auto shown = view.shown_to(sibling);
  ASSERT_THAT(shown, testing::SizeIs(27));
  EXPECT_EQ(shown[0].json.data(), shown[9].json.data());

  const auto target = *view.targets().begin();
  for (const char* name : {"0", "1"}) view.on_event(target, about(Kind::apply, "noisy", name));
  EXPECT_EQ(reason(noisy), "") << "the objects have shrunk";
}

TEST_F(ObservedLimits, a_watch_evicts_its_largest_field_and_tries_again_later) {
  for (int i = 0; i < 33; ++i) objects.push_back(about(Kind::apply, "noisy", std::to_string(i), 1U << 20U));
  view.want(noisy, {selection("a=b", "spec")});
  view.want(sibling, {selection("a=b")});
  answer_all();
  EXPECT_EQ(reason(noisy), "InputTooLarge");
  EXPECT_THAT(view.shown_to(sibling), testing::SizeIs(33));

  objects.resize(1);
  const kube::MonoTime now{std::chrono::hours{1}};
  EXPECT_EQ(view.retry_evicted(sibling, now), kube::MonoTime::max());
  const auto again = view.retry_evicted(noisy, now);
  EXPECT_EQ(again, now + WatchGroup::retry_interval);
  answer_all();
  EXPECT_EQ(reason(noisy), "InputTooLarge");
  view.retry_evicted(noisy, again);
  answer_all();
  EXPECT_EQ(reason(noisy), "");
}

TEST_F(ObservedLimits, the_watches_of_a_namespace_share_a_limit_of_bytes) {
  create_large_objects();
  for (int i = 0; i < 8; ++i) view.want({"noisy", std::to_string(i)}, {selection("a=" + std::to_string(i), "spec")});
  view.want(sibling, {selection("a=b")});
  view.want(quiet, {selection("a=b", "spec")});
  answer_all();
  std::vector<std::string> reasons;
  for (int i = 0; i < 8; ++i) reasons.push_back(reason({"noisy", std::to_string(i)}));
  EXPECT_THAT(reasons, testing::Contains("InputTooLarge").Times(1));
  EXPECT_EQ(reason(sibling) + reason(quiet), "");
}

}  // namespace
}  // namespace konductor::core
