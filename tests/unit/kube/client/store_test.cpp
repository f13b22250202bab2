#include "kube/client/store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

namespace konductor::kube {
namespace {

using Versions = std::map<std::string, int>;

Store<Versions> store_of(const Versions& objects) {
  Store<Versions> store;
  store.begin_list();
  store.target() = objects;
  store.finish_list();
  return store;
}

TEST(Store, shows_the_former_objects_until_the_list_is_complete) {
  auto store = store_of({{"kept", 1}, {"changed", 1}, {"deleted", 1}});
  store.begin_list();
  store.target() = {{"added", 2}, {"changed", 2}, {"kept", 1}};
  EXPECT_TRUE(store.objects().contains("deleted"));
  EXPECT_FALSE(store.objects().contains("added"));

  const auto before = store.finish_list();
  EXPECT_EQ(store.objects(), (Versions{{"added", 2}, {"changed", 2}, {"kept", 1}}));
  EXPECT_THAT(changed_keys(before, store.objects()), testing::ElementsAre("changed", "deleted", "added"));
}

TEST(Store, is_not_synced_before_its_first_complete_list) {
  Store<Versions> store;
  store.begin_list();
  store.abandon_list();
  EXPECT_FALSE(store.is_synced());
  EXPECT_TRUE(store_of({}).is_synced());
}

TEST(Store, drops_the_pages_of_a_list_that_begins_again) {
  auto store = store_of({});
  store.begin_list();
  store.target().emplace("of-the-expired-list", 1);
  store.begin_list();
  store.finish_list();
  EXPECT_TRUE(store.objects().empty());
}

TEST(Store, applies_events_to_the_current_objects_after_a_failed_list) {
  auto store = store_of({{"kept", 1}});
  store.begin_list();
  store.target().emplace("of-the-failed-list", 1);
  store.abandon_list();
  store.target().emplace("watched", 2);
  EXPECT_EQ(store.objects(), (Versions{{"kept", 1}, {"watched", 2}}));
}

}  // namespace
}  // namespace konductor::kube
