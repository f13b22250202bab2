// Whatever is wanted, made, changed and deleted, and however late each watch is: who wants to see an object sees it as
// it is once all is quiet, and misses the end of none that it saw.
#include "core/observe/observed_view.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using namespace kube;

using nlohmann::json;

constexpr int name_count = 24;
constexpr int primitives = 6;
const std::vector<std::string> all_fields = {"data.a", "data.b", "{.data.a}"};

class World {
 public:
  explicit World(unsigned seed) : random_(seed) {}

  void step() {
    switch (draw(10)) {
      case 0: return want(primitive(draw(primitives)));
      case 1:
      case 2:
      case 3: return change("o" + std::to_string(draw(name_count)));
      default: return deliver_some();
    }
  }

  void come_to_rest() {
    for (int round = 0; round < 15; ++round) {
      const auto targets = view_.targets();
      for (const auto& target : targets) deliver(target, log_.size());
    }
    for (int i = 0; i < primitives; ++i) look(primitive(i), true);
  }

  void check() {
    EXPECT_LE(view_.targets().size(), 1U + WatchPool::max_in_namespace);
    for (int i = 0; i < primitives; ++i) {
      const auto who = primitive(i);
      EXPECT_FALSE(view_.is_unanswered(who));
      for (const auto& shown : view_.shown_to(who)) {
        const auto object = objects_.find(shown.name);
        EXPECT_EQ(shown.state, object == objects_.end() ? ObservedState::absent : ObservedState::present);
        if (object != objects_.end()) {
          EXPECT_EQ(shown.json, projection(object->second, wants_[who][shown.name]));
        }
      }
      for (const auto& [name, uids] : met_[who])
        for (const auto& uid : uids)
          EXPECT_TRUE(ended_[who].contains(uid) || (objects_.contains(name) && uid_of(objects_[name]) == uid))
              << who.name << " never heard that " << uid << " is gone";
      view_.forget(who);
    }
    EXPECT_TRUE(view_.targets().empty());
  }

 private:
  using Name = kube::NamespacedName;

  int draw(int below) { return static_cast<int>(random_() % static_cast<unsigned>(below)); }
  static Name primitive(int i) { return {"ns", "p" + std::to_string(i)}; }
  static std::string version(std::size_t changes) { return std::to_string(changes + 1); }
  static std::string uid_of(const json& object) { return object["metadata"]["uid"]; }

  static std::string projection(const json& object, const FieldNames& fields) {
    json kept = json::object();
    for (const auto& field : fields) {
      const auto& value = object["data"][field == "data.b" ? "b" : "a"];
      kept[field] = field.starts_with('{') ? json::array({value}) : value;
    }
    return kept.dump();
  }

  void want(const Name& who) {
    std::vector<Dependency> needs;
    std::map<std::string, FieldNames> wanted;
    for (int count = draw(2) == 0 ? draw(3) : draw(name_count); count > 0; --count) {
      const auto name = "o" + std::to_string(draw(name_count));
      if (wanted.contains(name)) continue;
      for (const auto& field : all_fields)
        if (draw(2) == 0) wanted[name].insert(field);
      const std::vector<std::string> fields(wanted[name].begin(), wanted[name].end());
      needs.push_back({name, "", "v1", "configmaps", "", name, "", fields});
    }
    // Who asks for other fields begins anew: nobody kept them of what went before.
    const auto& before = wants_[who];
    std::erase_if(met_[who], [&](const auto& met) {
      return !wanted.contains(met.first) || !before.contains(met.first) || wanted[met.first] != before.at(met.first);
    });
    wants_[who] = std::move(wanted);
    view_.want(who, needs);
  }

  void change(const std::string& name) {
    const auto found = objects_.find(name);
    if (found != objects_.end() && draw(3) == 0) {
      log_.push_back(
          {ViewEvent::Kind::remove, std::make_shared<const json>(found->second), version(log_.size() + 1), {}});
      objects_.erase(found);
      return;
    }
    const auto uid = found == objects_.end() ? name + "/" + std::to_string(log_.size()) : uid_of(found->second);
    objects_[name] = {{"metadata", {{"namespace", "ns"}, {"name", name}, {"uid", uid}}},
                      {"data", {{"a", draw(3)}, {"b", draw(3)}}}};
    log_.push_back(
        {ViewEvent::Kind::apply, std::make_shared<const json>(objects_[name]), version(log_.size() + 1), {}});
  }

  void deliver_some() {
    if (view_.targets().empty()) return;
    auto target = view_.targets().begin();
    std::advance(target, draw(static_cast<int>(view_.targets().size())));
    deliver(*target, log_.size() - std::min(log_.size(), static_cast<std::size_t>(draw(4))));
  }

  /// What this watch has to tell up to there; at first it lists what there is now.
  void deliver(const WatchTarget target, std::size_t until) {
    const auto concerns = [&](const std::string& name) {
      return target.object_name.empty() || target.object_name == name;
    };
    const auto [told, is_new] = told_.emplace(target, log_.size());
    if (is_new) {
      tell(target, {ViewEvent::Kind::begin, nullptr, "", {}});
      for (const auto& [name, object] : objects_)
        if (concerns(name)) tell(target, {ViewEvent::Kind::apply, std::make_shared<const json>(object), "", {}});
      tell(target, {ViewEvent::Kind::synced, nullptr, version(log_.size()), {}});
    }
    for (; told->second < until; ++told->second)
      if (const auto& event = log_[told->second]; concerns((*event.object)["metadata"]["name"])) tell(target, event);
    if (draw(2) == 0) tell(target, {ViewEvent::Kind::progress, nullptr, version(told->second), {}});
  }

  void tell(const WatchTarget& target, const ViewEvent& event) {
    for (const auto& who : view_.on_event(target, event)) look(who, draw(2) == 0);
  }

  /// A decision, which may be stored.
  void look(const Name& who, bool stored) {
    do {
      for (const auto& shown : view_.shown_to(who)) {
        if (shown.state == ObservedState::present) met_[who][shown.name].insert(shown.uid);
        if (shown.state == ObservedState::deleted) ended_[who].insert(shown.uid);
      }
    } while (stored && view_.forget_seen(who, view_.moment()));
  }

  std::mt19937 random_;
  ObservedView view_{{}};
  std::map<std::string, json> objects_;
  std::vector<ViewEvent> log_;
  std::map<WatchTarget, std::size_t> told_;
  std::map<Name, std::map<std::string, FieldNames>> wants_;
  std::map<Name, std::map<std::string, std::set<std::string>>> met_;  // UIDs seen present, while wanted
  std::map<Name, std::set<std::string>> ended_;
};

TEST(ObservedViewProperty, shows_what_there_is_and_misses_no_end) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    World world(seed);
    for (int i = 0; i < 400; ++i) world.step();
    world.come_to_rest();
    world.check();
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace konductor::core
