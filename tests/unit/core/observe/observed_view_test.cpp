#include "core/observe/observed_view.hpp"

#include "tests/support/objects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace konductor::core {
namespace {

using namespace kube;

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

const kube::NamespacedName first{"ns", "first"};
const kube::NamespacedName second{"ns", "second"};

Dependency one_object(const std::string& name) {
  return {"id-" + name, "", "v1", "configmaps", "", name, "", {"data.open", "metadata.name"}};
}

Dependency of_kind(const std::string& kind, const std::string& name) {
  return {"id-" + name, "", "", "", "", name, "", {}, kind};
}

Dependency selected() {
  return {"jobs", "batch", "v1", "jobs", "elsewhere", "", "app=x", {"status.succeeded"}};
}

json object(const std::string& name, const json& data, const std::string& uid = {}) {
  return {{"metadata",
           {{"name", name}, {"namespace", "ns"}, {"uid", uid.empty() ? "uid-" + name : uid}, {"resourceVersion", "5"}}},
          {"data", data}};
}

ViewEvent event(ViewEvent::Kind kind, const json& object = {}) {
  return {kind, std::make_shared<const json>(object), "5", {}};
}

ViewEvent failed(Errc code) {
  return {ViewEvent::Kind::failed, nullptr, {}, "the server's words", code};
}

/// "id-door present door {...}"
std::vector<std::string> seen_by(const ObservedView& view, const kube::NamespacedName& primitive) {
  constexpr const char* words[] = {"present",       "absent",   "unsynced",  "forbidden",
                                   "not installed", "too many", "malformed", "deleted"};
  std::vector<std::string> lines;
  for (const auto& shown : view.shown_to(primitive))
    lines.push_back(shown.dependency_id + " " + words[static_cast<std::size_t>(shown.state)] + " " + shown.name +
                    (shown.json.empty() ? "" : " " + std::string(shown.json)));
  return lines;
}

struct Observed : testing::Test {
  WatchTarget only() const { return view.targets().empty() ? WatchTarget{} : *view.targets().begin(); }
  void list(const std::vector<json>& objects, const std::optional<WatchTarget>& of = {}) {
    const auto target = of.value_or(only());
    view.on_event(target, event(ViewEvent::Kind::begin));
    for (const auto& one : objects) view.on_event(target, event(ViewEvent::Kind::apply, one));
    changed = view.on_event(target, event(ViewEvent::Kind::synced));
  }
  ObservedView view{{}};
  ObservedView::Primitives changed;
};

TEST_F(Observed, object_is_unsynced_then_absent_then_present_with_its_projection) {
  EXPECT_TRUE(view.want(first, {one_object("door")}));
  ASSERT_THAT(view.targets(), SizeIs(1));
  EXPECT_EQ(only().ns, "ns") << "the primitive's own";
  EXPECT_EQ(only().object_name, "door");
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door unsynced door"));
  list({});
  EXPECT_THAT(changed, ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door absent door"));
  const auto there = event(ViewEvent::Kind::apply, object("door", {{"open", "yes"}, {"more", "x"}}));
  EXPECT_THAT(view.on_event(only(), there), ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre(R"(id-door present door {"data.open":"yes","metadata.name":"door"})"));
}

TEST_F(Observed, json_path_shows_the_list_of_all_that_it_matches) {
  auto need = one_object("door");
  need.fields = {"{.data['is-open']}", "{.data.missing}"};
  view.want(first, {need});
  list({object("door", {{"is-open", "yes"}})});
  EXPECT_THAT(seen_by(view, first),
              ElementsAre(R"(id-door present door {"{.data.missing}":[],"{.data['is-open']}":["yes"]})"));
}

TEST_F(Observed, change_outside_of_the_projection_is_none) {
  view.want(first, {one_object("door")});
  list({object("door", {{"open", "yes"}})});
  EXPECT_THAT(view.on_event(only(), event(ViewEvent::Kind::apply, object("door", {{"open", "yes"}, {"more", "1"}}))),
              IsEmpty());
  list({object("door", {{"open", "yes"}})});
  EXPECT_THAT(changed, IsEmpty()) << "a list that shows the same";
}

// ---------------------------------------------------------------- which watches run

TEST_F(Observed, watch_is_shared_whatever_fields_are_read_and_ends_with_the_last_reader) {
  view.want(first, {one_object("door")});
  EXPECT_FALSE(view.want(first, {one_object("door")})) << "nothing new";
  list({object("door", {{"open", "yes"}, {"colour", "red"}})});
  const auto before = only();
  view.want(second, {one_object("door")});
  EXPECT_THAT(view.targets(), ElementsAre(before));
  EXPECT_THAT(seen_by(view, second), SizeIs(1));

  auto other = one_object("door");
  other.fields = {"data.colour"};
  view.want(second, {other});
  ASSERT_THAT(view.targets(), SizeIs(2)) << "the first did not keep that field; it serves until the other has listed";
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("present")));
  EXPECT_THAT(seen_by(view, second), ElementsAre("id-door unsynced door"));
  list({object("door", {{"open", "yes"}, {"colour", "red"}})}, *view.targets().rbegin());
  ASSERT_THAT(view.targets(), SizeIs(1));
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("data.open")));
  EXPECT_THAT(seen_by(view, second), ElementsAre(R"(id-door present door {"data.colour":"red"})"));

  view.forget(first);
  EXPECT_THAT(view.targets(), SizeIs(1));
  view.want(second, {});
  EXPECT_THAT(view.targets(), IsEmpty());
  EXPECT_THAT(seen_by(view, second), IsEmpty());
}

// ---------------------------------------------------------------- selectors

TEST_F(Observed, selector_shows_each_object_and_says_when_there_is_none) {
  view.want(first, {selected()});
  EXPECT_EQ(only().ns, "elsewhere");
  EXPECT_EQ(only().label_selector, "app=x");
  list({object("a", {}), object("b", {})});
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs present a {}", "jobs present b {}"));
  list({});
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs absent "));
}

TEST_F(Observed, owner_shows_only_its_objects) {
  const auto owned = [](const std::string& name, const char* kind, const char* owner) {
    json one = object(name, {});
    one["metadata"]["ownerReferences"] = {{{"kind", kind}, {"name", owner}}};
    return one;
  };
  auto need = selected();
  need.label_selector.clear();
  need.owner = "CronJob/load";
  view.want(first, {need});
  list({owned("a", "CronJob", "load"), owned("b", "CronJob", "other"), owned("c", "JobSet", "load"), object("d", {})});
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs present a {}"));
  EXPECT_THAT(view.on_event(only(), event(ViewEvent::Kind::apply, owned("e", "CronJob", "other"))), IsEmpty());
  EXPECT_THAT(view.on_event(only(), event(ViewEvent::Kind::apply, object("a", {}))), ElementsAre(first)) << "orphaned";
  EXPECT_THAT(seen_by(view, first), testing::Not(testing::Contains("jobs present a {}")));
}

TEST_F(Observed, more_objects_than_the_bound_are_not_shown_until_a_list_finds_fewer) {
  view.want(first, {selected()});
  std::vector<json> many;
  for (std::size_t i = 0; i <= ObjectWatch::max_objects; ++i) many.push_back(object("o" + std::to_string(i), {}));
  list(many);
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs too many "));
  EXPECT_THAT(view.shown_to(first)[0].message, HasSubstr("more than 1000"));
  view.on_event(only(), event(ViewEvent::Kind::remove, many.back()));
  ASSERT_THAT(view.targets(), SizeIs(2)) << "of the last ones nothing but the name was kept";
  many.pop_back();
  list(many, *view.targets().rbegin());
  EXPECT_THAT(view.targets(), SizeIs(1));
  EXPECT_THAT(view.shown_to(first), SizeIs(ObjectWatch::max_objects));
}

TEST_F(Observed, selector_that_the_server_cannot_read_is_malformed) {
  view.want(first, {selected()});
  EXPECT_THAT(view.on_event(only(), failed(Errc::invalid)), ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs malformed "));
  EXPECT_EQ(view.shown_to(first)[0].message, "the server's words");
}

// ---------------------------------------------------------------- what is not shown, and why

TEST_F(Observed, view_that_may_not_be_had_any_more_is_not_shown_and_one_that_is_late_is) {
  view.want(first, {one_object("door")});
  list({object("door", {})});
  for (const auto code : {Errc::unavailable, Errc::timeout, Errc::too_many_requests, Errc::expired})
    EXPECT_THAT(view.on_event(only(), failed(code)), IsEmpty());
  EXPECT_THAT(view.on_event(only(), failed(Errc::forbidden)), ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door forbidden door"));
  EXPECT_THAT(view.shown_to(first)[0].message,
              HasSubstr("{apiGroups: [\"\"], resources: [configmaps], verbs: [get, list, watch]}"));
  EXPECT_THAT(view.on_event(only(), failed(Errc::forbidden)), IsEmpty()) << "the same again";
  EXPECT_THAT(view.on_event(only(), failed(Errc::not_installed)), ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door not installed door"));
  list({object("door", {})});
  EXPECT_THAT(changed, ElementsAre(first));
}

TEST_F(Observed, need_is_unanswered_until_there_are_objects_or_a_reason) {
  EXPECT_FALSE(view.is_unanswered(first));
  view.want(first, {one_object("door")});
  EXPECT_TRUE(view.is_unanswered(first));
  view.on_event(only(), failed(Errc::unavailable));
  EXPECT_TRUE(view.is_unanswered(first));
  EXPECT_EQ(view.shown_to(first)[0].message, "the server's words");
  view.on_event(only(), failed(Errc::forbidden));
  EXPECT_FALSE(view.is_unanswered(first));
  list({});
  EXPECT_FALSE(view.is_unanswered(first));
}

TEST_F(Observed, malformed_need_and_secrets_are_answered_and_not_watched) {
  auto malformed = one_object("My_Map");
  malformed.malformed = "no such name";
  auto secret = one_object("password");
  secret.plural = "secrets";
  view.want(first, {malformed, secret});
  EXPECT_THAT(view.targets(), IsEmpty());
  EXPECT_FALSE(view.is_unanswered(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-My_Map malformed My_Map", "id-password forbidden password"));
  EXPECT_EQ(view.shown_to(first)[0].message, "no such name");
  EXPECT_THAT(view.shown_to(first)[1].message, HasSubstr("never reads Secrets"));
}

TEST_F(Observed, event_of_a_watch_that_nobody_wants_any_more_changes_nothing) {
  view.want(first, {one_object("door")});
  const auto target = only();
  view.forget(first);
  EXPECT_THAT(view.on_event(target, event(ViewEvent::Kind::synced)), IsEmpty());
}

// ---------------------------------------------------------------- types by kind

ObservedView::Types types(const char* resources) {
  const auto answer = json{{"kind", "APIGroupDiscoveryList"},
                           {"items",
                            {{{"metadata", {{"name", "apps"}}},
                              {"versions", {{{"version", "v1"}, {"resources", json::parse(resources)}}}}}}}};
  return std::make_shared<const kube::ApiCatalogue>(kube::ApiCatalogue::parse({answer}, "sync.konductor.io").value());
}

constexpr const char* deployments = R"([
  {"resource": "deployments", "responseKind": {"kind": "Deployment"}, "scope": "Namespaced", "verbs": ["list", "watch"]},
  {"resource": "nodes", "responseKind": {"kind": "Node"}, "scope": "Cluster", "verbs": ["list", "watch"]},
  {"resource": "reviews", "responseKind": {"kind": "Review"}, "scope": "Namespaced", "verbs": ["create"]}])";

TEST_F(Observed, type_is_found_by_its_kind_once_the_server_has_said_what_it_serves) {
  view.want(first, {of_kind("deployment", "db")});
  EXPECT_TRUE(view.seeks_types());
  EXPECT_TRUE(view.is_unanswered(first));
  EXPECT_THAT(view.on_types(std::unexpected(Error{Errc::unavailable, "no answer", 0})), ElementsAre(first));
  EXPECT_EQ(view.shown_to(first)[0].message, "no answer");
  EXPECT_TRUE(view.seeks_types());
  EXPECT_THAT(view.on_types(types("[]")), ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-db not installed db"));
  EXPECT_FALSE(view.is_unanswered(first));
  EXPECT_TRUE(view.seeks_types()) << "it may be installed later";
  EXPECT_THAT(view.on_types(types("[]")), IsEmpty()) << "nothing new";
  EXPECT_THAT(view.on_types(types(deployments)), ElementsAre(first));
  EXPECT_FALSE(view.seeks_types());
  EXPECT_EQ(only().resource, (kube::Resource{"apps", "v1", "deployments"}));
}

TEST_F(Observed, type_without_a_watch_is_malformed) {
  view.on_types(types(deployments));
  view.want(first, {of_kind("Review", "b")});
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-b malformed b"));
  EXPECT_FALSE(view.seeks_types());
}

TEST_F(Observed, type_without_a_namespace_is_forbidden_unless_it_is_named) {
  view.on_types(types(deployments));
  view.want(first, {of_kind("Node", "a")});
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-a forbidden a"));
  EXPECT_THAT(view.shown_to(first)[0].message, HasSubstr("a Node is cluster-scoped"));
  EXPECT_THAT(view.shown_to(first)[0].message, HasSubstr("--observe-cluster-types=nodes.apps"));
  EXPECT_THAT(view.targets(), IsEmpty());

  ObservedView::Settings settings;
  settings.scope.cluster_types = {"unknown", "node"};
  view = ObservedView(settings);
  view.on_types(types(deployments));
  auto elsewhere = of_kind("Node", "b");
  elsewhere.ns = "team";
  view.want(first, {of_kind("nodes", "a"), elsewhere});
  EXPECT_EQ(only().ns, "");
  list({object("a", {})});
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-a present a {}", "id-b malformed b"));
  EXPECT_THAT(view.shown_to(first)[1].message, HasSubstr("leave out the namespace team"));
}

TEST_F(Observed, answer_has_the_type_that_was_found_and_whether_there_is_a_status) {
  view.on_types(types(R"([{"resource": "widgets", "responseKind": {"kind": "Widget"}, "scope": "Namespaced",
    "shortNames": ["w"], "verbs": ["list", "watch"], "subresources": [{"subresource": "status"}]}])"));
  view.want(first, {of_kind("w", "a")});
  EXPECT_EQ(view.shown_to(first)[0].type, (FoundType{"apps", "Widget", true})) << "before any object";
  json widget = object("a", {});
  for (const bool has_status : {false, true}) {
    widget["status"] = has_status ? json{{"n", 1}} : json::object();
    list({widget});
    EXPECT_EQ(view.shown_to(first)[0].has_status, has_status);
  }
}

TEST_F(Observed, the_keys_of_a_secret_can_be_allowed_but_not_its_values) {
  ObservedView::Settings settings;
  settings.scope.secrets = true;
  view = ObservedView(settings);
  auto secret = one_object("password");
  secret.plural = "secrets";
  for (const auto& [field, with_keys] : {std::pair("{.metadata.labels.x}", false), std::pair("{..*}", true)}) {
    secret.fields = {field};
    view.want(first, {secret});
    ASSERT_THAT(view.targets(), SizeIs(1)) << field;
    EXPECT_EQ(view.targets().begin()->with_secret_keys, with_keys) << field;
  }
  json whole = object("password", {});
  whole["data"] = {{"filled", "4711"}, {"empty", ""}};
  whole["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] = "4711";
  list({whole});
  const std::string shown(view.shown_to(first)[0].json);
  EXPECT_THAT(shown, HasSubstr("filled"));
  EXPECT_THAT(shown, testing::Not(testing::AnyOf(HasSubstr("4711"), HasSubstr("empty"))));
}

TEST_F(Observed, says_which_list_of_matches_was_cut) {
  auto need = one_object("door");
  need.fields = {"{.data[*]}"};
  view.want(first, {need});
  list({object("door", std::vector<int>(1001, 1))});
  EXPECT_THAT(view.shown_to(first)[0].message, HasSubstr("{.data[*]} matches more than 1000 values"));
}

TEST_F(Observed, deleted_objects_of_a_selection_do_not_hide_that_the_others_are_not_known) {
  view.want(first, {selected()});
  list({object("a", {}), object("b", {})});
  view.on_event(only(), event(ViewEvent::Kind::remove, object("a", {})));
  view.on_event(only(), failed(Errc::forbidden));
  EXPECT_THAT(seen_by(view, first), ElementsAre("jobs deleted a {}", "jobs forbidden "));
}

// ---------------------------------------------------------------- objects that are gone

struct Gone : Observed {
  void SetUp() override {
    view.want(first, {one_object("door")});
    list({object("door", {{"open", "no"}})});
    // It reached its last state and went at once: no event showed it in between.
    changed = view.on_event(only(), event(ViewEvent::Kind::remove, object("door", {{"open", "yes"}})));
  }
  static constexpr const char* last = R"(id-door deleted door {"data.open":"yes","metadata.name":"door"})";
};

TEST_F(Gone, object_is_shown_with_its_last_state_until_a_decision_that_saw_it_is_stored) {
  EXPECT_THAT(changed, ElementsAre(first));
  EXPECT_THAT(seen_by(view, first), ElementsAre(last));
  EXPECT_FALSE(view.forget_seen(first, view.moment() - 1)) << "decided before it went";
  EXPECT_FALSE(view.want(first, {one_object("door")}));
  EXPECT_THAT(seen_by(view, first), ElementsAre(last));
  EXPECT_TRUE(view.forget_seen(first, view.moment()));
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door absent door"));
  EXPECT_FALSE(view.forget_seen(first, view.moment()));
}

TEST_F(Gone, object_that_was_made_again_is_shown_after_the_last_state_of_the_one_before) {
  view.on_event(only(), event(ViewEvent::Kind::apply, object("door", {{"open", "no"}}, "again")));
  view.on_event(only(), event(ViewEvent::Kind::remove, object("door", {{"open", "ajar"}}, "again")));
  view.on_event(only(), event(ViewEvent::Kind::apply, object("door", {{"open", "shut"}}, "third")));
  EXPECT_THAT(seen_by(view, first), ElementsAre(last));
  view.forget_seen(first, view.moment());
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("deleted door {\"data.open\":\"ajar\"")));
  view.forget_seen(first, view.moment());
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("present door {\"data.open\":\"shut\"")));
}

TEST_F(Gone, object_is_absent_at_once_for_who_comes_later_and_after_a_list_that_misses_it) {
  view.want(second, {one_object("door")});
  EXPECT_THAT(seen_by(view, second), ElementsAre("id-door absent door"));
  view.on_event(only(), event(ViewEvent::Kind::apply, object("door", {})));
  list({});
  EXPECT_THAT(seen_by(view, second), ElementsAre("id-door absent door")) << "nobody knows its last state";
}

TEST_F(Gone, object_is_absent_at_once_for_plugins_that_know_no_last_states) {
  view = ObservedView({.watches = 10, .last_states = false, .rbac_hint = {}});
  SetUp();
  EXPECT_THAT(seen_by(view, first), ElementsAre("id-door absent door"));
}

TEST_F(Observed, last_state_is_not_missed_while_another_watch_takes_over) {
  view.want(first, {one_object("door")});
  list({object("door", {{"open", "no"}})});
  const auto old = only();
  auto other = one_object("door");
  other.fields = {"data.colour"};
  view.want(second, {other});
  const auto later = *view.targets().rbegin();
  ASSERT_NE(old, later);
  list({}, later);  // it went in between, and the old watch has yet to tell
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("present")));
  view.on_event(old, event(ViewEvent::Kind::remove, object("door", {{"open", "yes"}})));
  EXPECT_THAT(seen_by(view, first), ElementsAre(HasSubstr("deleted door {\"data.open\":\"yes\"")));
  EXPECT_THAT(view.targets(), ElementsAre(later));
}

}  // namespace
}  // namespace konductor::core
