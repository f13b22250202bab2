// Which objects of other namespaces a decision sees.
#include "core/observe/shared_objects.hpp"

#include "core/model/kind.hpp"
#include "core/observe/observed_view.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

using namespace core;
using namespace kube;

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using Kind = ViewEvent::Kind;

const kube::NamespacedName mine{"team-b", "mine"};
const json no_object;
const json no_labels = json::object();
const json gold = {{"tier", "gold"}};
const json for_gold = {{"from", "Selector"}, {"selector", {{"matchLabels", gold}}}};
constexpr const char* hidden_words =
    "it does not exist, or its spec.allowedNamespaces does not include namespace team-b";

ViewEvent mark(Kind kind) {
  return {kind, nullptr, "9", {}};
}

ViewEvent about(Kind kind, const json& object) {
  return {kind, std::make_shared<const json>(object), "5", {}};
}

json named(const std::string& name, const json& labels = no_labels) {
  return {{"metadata", {{"name", name}, {"uid", "uid-" + name}, {"resourceVersion", "5"}, {"labels", labels}}}};
}

/// An open door of namespace team-a. `allowed` is its spec.allowedNamespaces; null: the field is absent.
json door(const json& allowed, const char* phase = "Open") {
  auto made = named("door");
  made["spec"] = json::object();
  if (!allowed.is_null()) made["spec"]["allowedNamespaces"] = allowed;
  made["status"] = {{"phase", phase}};
  return made;
}

Dependency a_door() {
  return {"id", api_group, api_version, "doors", "team-a", "door", "", {"status.phase"}};
}

/// A view of doors, which can be shared, for a decision on the primitive `mine`.
struct SharedDoors : testing::Test {
  SharedDoors() {
    ObservedView::Settings settings;
    settings.scope.shared = &shared;
    view = ObservedView(settings);
  }

  void list_namespaces(const std::vector<json>& all) {
    namespaces.on_event(mark(Kind::begin));
    for (const auto& one : all) namespaces.on_event(about(Kind::apply, one));
    tell(namespaces.on_event(mark(Kind::synced)));
  }
  void label(const json& labels) { tell(namespaces.on_event(about(Kind::apply, named(mine.ns, labels)))); }
  void tell(const std::set<std::string>& changed_namespaces) {
    changed.clear();
    for (const auto& ns : changed_namespaces) changed.merge(view.on_namespace(ns));
  }

  /// The watch lists this door; null: there is none.
  void list(const json& object) {
    ASSERT_THAT(view.targets(), SizeIs(1));
    const auto target = *view.targets().begin();
    view.on_event(target, mark(Kind::begin));
    if (!object.is_null()) view.on_event(target, about(Kind::apply, object));
    changed = view.on_event(target, mark(Kind::synced));
  }
  void happens(Kind kind, const json& object) {
    ASSERT_THAT(view.targets(), SizeIs(1));
    changed = view.on_event(*view.targets().begin(), about(kind, object));
  }

  /// "present {...}", or the state and its message.
  [[nodiscard]] std::string seen() const {
    constexpr const char* words[] = {"present",       "absent",   "unsynced",  "forbidden",
                                     "not installed", "too many", "malformed", "deleted"};
    const auto all = view.shown_to(mine);
    if (all.size() != 1) return std::to_string(all.size()) + " entries";
    const auto& one = all.front();
    return std::string(words[static_cast<std::size_t>(one.state)]) + " " +
           (one.json.empty() ? one.message : std::string(one.json));
  }

  NamespaceView namespaces;
  SharedObjects shared{std::vector<kube::Resource>{kube::Resource{api_group, api_version, "doors"}}, namespaces};
  ObservedView view;
  ObservedView::Primitives changed;
};

const std::string open_door = R"(present {"status.phase":"Open"})";
const std::string hidden = std::string("absent ") + hidden_words;

TEST_F(SharedDoors, are_seen_by_the_namespaces_that_they_allow) {
  struct Row {
    const char* name;
    json object;
    json labels;
    std::string seen;
  };
  const json selects_all = {{"from", "Selector"}, {"selector", json::object()}};
  const json by_name = {{"from", "Selector"},
                        {"selector", {{"matchLabels", {{"kubernetes.io/metadata.name", "team-b"}}}}}};
  const Row rows[] = {
      {"no door", no_object, gold, hidden},
      {"no list", door(nullptr), gold, hidden},
      {"empty list", door(json::object()), gold, hidden},
      {"same", door({{"from", "Same"}}), gold, hidden},
      {"all", door({{"from", "All"}}), no_labels, open_door},
      {"selected", door(for_gold), gold, open_door},
      {"not selected", door(for_gold), {{"tier", "lead"}}, hidden},
      {"no labels", door(for_gold), no_labels, hidden},
      {"everything is selected", door(selects_all), no_labels, open_door},
      {"selected by name", door(by_name), {{"kubernetes.io/metadata.name", "team-b"}}, open_door},
      {"no selector", door({{"from", "Selector"}}), gold, hidden},
      {"a word of a later version", door({{"from", "Friends"}}), gold, hidden},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.name);
    view.forget(mine);
    list_namespaces({named("team-a"), named("team-b", row.labels)});
    view.want(mine, {a_door()});
    EXPECT_EQ(seen(), "unsynced ");
    EXPECT_TRUE(view.is_unanswered(mine));
    list(row.object);
    EXPECT_THAT(changed, ElementsAre(mine));
    EXPECT_EQ(seen(), row.seen);
    EXPECT_FALSE(view.is_unanswered(mine));
  }
}

TEST_F(SharedDoors, are_not_known_before_the_namespace_is_listed_or_after_it_is_gone) {
  const std::string unknown = "unsynced the labels of namespace team-b are not known yet";
  for (const auto& object : {no_object, door({{"from", "Same"}}), door({{"from", "All"}}), door(for_gold)}) {
    SCOPED_TRACE(object.dump());
    view.forget(mine);
    list_namespaces({named("team-a")});
    view.want(mine, {a_door()});
    list(object);
    EXPECT_EQ(seen(), unknown) << "the same for each door, and for none";
    EXPECT_TRUE(view.is_unanswered(mine));
    label(gold);
    EXPECT_THAT(changed, ElementsAre(mine));
    const bool is_allowed = object == door({{"from", "All"}}) || object == door(for_gold);
    EXPECT_EQ(seen(), is_allowed ? open_door : hidden);
    EXPECT_FALSE(view.is_unanswered(mine));
    tell(namespaces.on_event(about(Kind::remove, named("team-b"))));
    EXPECT_THAT(changed, ElementsAre(mine));
    EXPECT_EQ(seen(), unknown);
  }
}

TEST_F(SharedDoors, are_not_known_while_the_operator_may_not_read_namespaces) {
  view.want(mine, {a_door()});
  list(door({{"from", "All"}}));
  tell(namespaces.on_event({Kind::failed, nullptr, {}, "cannot list namespaces", Errc::forbidden}));
  EXPECT_EQ(seen(), "unsynced the labels of namespace team-b are not known yet: cannot list namespaces");
}

TEST_F(SharedDoors, follow_labels_and_lists_that_change) {
  list_namespaces({named("team-b")});
  view.want(mine, {a_door()});
  list(door(for_gold));
  EXPECT_EQ(seen(), hidden);
  label(gold);
  EXPECT_THAT(changed, ElementsAre(mine));
  EXPECT_EQ(seen(), open_door);
  happens(Kind::apply, door({{"from", "Same"}}));
  EXPECT_THAT(changed, ElementsAre(mine));
  EXPECT_EQ(seen(), hidden);
  happens(Kind::apply, door({{"from", "All"}}));
  EXPECT_THAT(changed, ElementsAre(mine));
  EXPECT_EQ(seen(), open_door);
  happens(Kind::apply, door(for_gold));
  label(no_labels);
  EXPECT_THAT(changed, ElementsAre(mine));
  EXPECT_EQ(seen(), hidden);
}

TEST_F(SharedDoors, that_are_hidden_cause_no_decision_and_leave_no_last_state) {
  list_namespaces({named("team-b")});
  view.want(mine, {a_door()});
  list(no_object);
  EXPECT_THAT(changed, ElementsAre(mine)) << "it is known now that there is nothing to see";
  happens(Kind::apply, door(nullptr));
  EXPECT_THAT(changed, IsEmpty());
  happens(Kind::apply, door(nullptr, "Closed"));
  EXPECT_THAT(changed, IsEmpty());
  happens(Kind::remove, door(nullptr, "Closed"));
  EXPECT_THAT(changed, IsEmpty());
  EXPECT_EQ(seen(), hidden);
  EXPECT_EQ(view.moment(), 0U);

  happens(Kind::apply, door({{"from", "All"}}));
  happens(Kind::remove, door({{"from", "All"}}));
  EXPECT_THAT(changed, ElementsAre(mine));
  EXPECT_EQ(seen(), R"(deleted {"status.phase":"Open"})");
}

TEST_F(SharedDoors, are_hidden_from_others_while_their_own_namespace_sees_them) {
  const kube::NamespacedName theirs{"team-a", "theirs"};
  list_namespaces({named("team-a"), named("team-b")});
  view.want(mine, {a_door()});
  view.want(theirs, {a_door()});
  const auto to_all = [this](const ViewEvent& event) {
    changed.clear();
    for (const auto& target : std::set(view.targets())) changed.merge(view.on_event(target, event));
  };
  for (const auto& event : {mark(Kind::begin), about(Kind::apply, door(nullptr)), mark(Kind::synced)}) to_all(event);
  EXPECT_THAT(changed, ElementsAre(theirs, mine));
  EXPECT_EQ(seen(), hidden);
  ASSERT_THAT(view.shown_to(theirs), SizeIs(1));
  EXPECT_EQ(view.shown_to(theirs)[0].json, R"({"status.phase":"Open"})") << "its own namespace needs no list";
  to_all(about(Kind::apply, door(nullptr, "Closed")));
  EXPECT_THAT(changed, ElementsAre(theirs));
  tell({"team-a"});
  EXPECT_THAT(changed, IsEmpty()) << "it sees nothing of other namespaces";
}

/// A door that comes, changes and goes, while another reader makes the view replace its watches.
class ChangingDoor {
 public:
  ChangingDoor(SharedDoors& doors, unsigned seed) : doors_(doors), random_(seed) {}

  void step() {
    auto& view = doors_.view;
    switch (draw(6)) {
      case 0: return check([&] { doors_.label(draw(2) == 0 ? gold : no_labels); });
      case 1: return check([&] { doors_.tell(doors_.namespaces.on_event(about(Kind::remove, named(mine.ns)))); });
      case 2:
        return check([&] {
          auto need = a_door();
          need.fields = {draw(2) == 0 ? "status.phase" : "status.colour"};
          view.want({mine.ns, "other"}, {need});
          doors_.changed = view.take_moved();
        });
      case 3: view.forget_seen(mine, view.moment()); return;
      case 4:
        for (const auto& target : std::set<WatchTarget>(view.targets()))
          if (!listed_.contains(target) || draw(3) == 0) list(target);
        return;
      default: change();
    }
  }

 private:
  unsigned draw(unsigned below) { return static_cast<unsigned>(random_() % below); }

  /// A decision must follow if `mine` sees something else. None may follow if there was and is nothing to see.
  template <class Event>
  void check(const Event& event, bool is_about_door = false) {
    const auto before = doors_.seen();
    event();
    const auto after = doors_.seen();
    const bool is_told = doors_.changed.contains(mine);
    EXPECT_TRUE(before == after || is_told) << before << " -> " << after;
    EXPECT_FALSE(is_about_door && before == hidden && after == hidden && is_told);
  }

  void tell(const WatchTarget& target, const ViewEvent& event) {
    check([&] { doors_.changed = doors_.view.on_event(target, event); }, true);
  }

  void list(const WatchTarget& target) {
    tell(target, mark(Kind::begin));
    if (!door_.is_null()) tell(target, about(Kind::apply, door_));
    tell(target, mark(Kind::synced));
    listed_.insert(target);
  }

  void change() {
    const json allowed[] = {nullptr, {{"from", "All"}}, for_gold};
    const auto before =
        std::exchange(door_, draw(4) == 0 ? no_object : door(allowed[draw(3)], draw(2) == 0 ? "Open" : "Shut"));
    if (before.is_null() && door_.is_null()) return;
    const auto event = door_.is_null() ? about(Kind::remove, before) : about(Kind::apply, door_);
    for (const auto& target : std::set<WatchTarget>(doors_.view.targets()))
      if (listed_.contains(target)) tell(target, event);
  }

  SharedDoors& doors_;
  std::mt19937 random_;
  json door_;
  std::set<WatchTarget> listed_;
};

TEST_F(SharedDoors, cause_a_decision_if_it_sees_something_else) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    view.forget(mine);
    view.forget({"team-a", "theirs"});
    list_namespaces({named(mine.ns)});
    view.want(mine, {a_door()});
    ChangingDoor changing(*this, seed);
    for (int i = 0; i < 100; ++i) changing.step();
    if (HasFailure()) return;
  }
}

TEST_F(SharedDoors, show_their_list_to_a_decision_that_asks_for_it) {
  list_namespaces({named("team-b")});
  auto need = a_door();
  need.fields = {SharedObjects::list_field};
  view.want(mine, {need});
  list(door({{"from", "All"}}));
  EXPECT_EQ(seen(), R"(present {"spec.allowedNamespaces":{"from":"All"}})");
}

TEST_F(SharedDoors, are_the_only_type_that_is_watched_in_another_namespace) {
  list_namespaces({named("team-b")});
  const std::pair<const char*, const char*> types[] = {{"batch", "jobs"}, {"", "pods"}, {"", "secrets"}, {"", "doors"}};
  for (const auto& [group, plural] : types) {
    SCOPED_TRACE(plural);
    auto need = a_door();
    need.group = group;
    need.plural = plural;
    view.want(mine, {need});
    EXPECT_THAT(seen(), testing::StartsWith("forbidden "));
    EXPECT_THAT(view.targets(), IsEmpty());
    EXPECT_FALSE(view.is_unanswered(mine));
  }
  auto job = a_door();
  job.group = "batch";
  job.plural = "jobs";
  view.want(mine, {job});
  EXPECT_EQ(seen(),
            "forbidden jobs.batch can be seen only in their own namespace; from other namespaces you can see "
            "only doors");
  job.ns = mine.ns;
  view.want(mine, {job});
  EXPECT_THAT(view.targets(), SizeIs(1)) << "this is its own namespace";
}

TEST_F(SharedDoors, are_seen_by_name_only) {
  list_namespaces({named("team-b")});
  auto selection = a_door();
  selection.object_name.clear();
  selection.label_selector = "app=x";
  view.want(mine, {selection});
  EXPECT_THAT(seen(), HasSubstr("forbidden in another namespace you must name the object"));
  EXPECT_THAT(view.targets(), IsEmpty());
}

}  // namespace
}  // namespace konductor::engine
