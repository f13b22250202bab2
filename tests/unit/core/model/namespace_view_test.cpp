#include "core/model/namespace_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <string>

namespace konductor::core {
namespace {

using namespace kube;

using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;

ViewEvent about(ViewEvent::Kind kind, const std::string& name, const std::string& tier = {}) {
  json metadata = {{"name", name}, {"uid", name}, {"resourceVersion", "5"}};
  if (!tier.empty()) metadata["labels"] = {{"tier", tier}};
  return {kind, std::make_shared<const json>(json{{"metadata", metadata}}), "5", {}};
}

constexpr auto apply = ViewEvent::Kind::apply;
const ViewEvent begin{ViewEvent::Kind::begin, nullptr, {}, {}};
const ViewEvent synced{ViewEvent::Kind::synced, nullptr, "9", {}};

TEST(NamespaceView, says_after_a_list_which_namespaces_have_changed) {
  NamespaceView view;
  view.on_event(begin);
  for (const char* name : {"a", "b", "c"}) EXPECT_THAT(view.on_event(about(apply, name, "gold")), IsEmpty());
  EXPECT_EQ(view.labels_of("a"), nullptr) << "the list is not complete";
  EXPECT_THAT(view.on_event(synced), ElementsAre("a", "b", "c"));
  view.on_event(begin);
  view.on_event(about(apply, "a", "gold"));
  view.on_event(about(apply, "b", "silver"));
  EXPECT_NE(view.labels_of("c"), nullptr) << "the old list counts until the new one is complete";
  EXPECT_THAT(view.on_event(synced), ElementsAre("b", "c"));
  EXPECT_EQ(view.labels_of("c"), nullptr);
}

TEST(NamespaceView, says_which_namespace_has_other_labels) {
  NamespaceView view;
  view.on_event(begin);
  view.on_event(synced);
  EXPECT_THAT(view.on_event(about(apply, "a", "gold")), ElementsAre("a"));
  EXPECT_THAT(view.on_event(about(apply, "a", "gold")), IsEmpty());
  EXPECT_THAT(view.on_event(about(apply, "a")), ElementsAre("a"));
  EXPECT_THAT(*view.labels_of("a"), IsEmpty());
  EXPECT_THAT(view.on_event(about(ViewEvent::Kind::remove, "a")), ElementsAre("a"));
  EXPECT_EQ(view.labels_of("a"), nullptr);
}

TEST(NamespaceView, keeps_the_refusal_until_the_server_shows_the_namespaces_again) {
  NamespaceView view;
  EXPECT_EQ(view.refusal(), std::nullopt);
  view.on_event({ViewEvent::Kind::failed, nullptr, {}, "no answer", Errc::timeout});
  EXPECT_EQ(view.refusal(), std::nullopt) << "this is over soon";
  view.on_event({ViewEvent::Kind::failed, nullptr, {}, "cannot list namespaces", Errc::forbidden});
  EXPECT_EQ(view.refusal(), "cannot list namespaces");
  view.on_event(begin);
  EXPECT_EQ(view.refusal(), std::nullopt);
}

}  // namespace
}  // namespace konductor::core
