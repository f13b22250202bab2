#include "kondctl/protocol/hold/closing_watch.hpp"

#include "kube/values/time.hpp"
#include "tests/unit/kondctl/protocol/machine_world.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

json widget(const char* phase, std::optional<int> until_s) {
  json object = {{"metadata", {{"resourceVersion", "7"}}}, {"status", {{"phase", phase}}}};
  if (until_s) object["status"]["until"] = kube::to_rfc3339(epoch + seconds{*until_s});
  return object;
}

/// The grants of the widgets "a" and "b", which close after 100 s and after 1000 s, and of a widget that cannot close.
struct Grants {
  Grants() {
    closing.closes = true;
    closing.wait.open_phase = "Open";
    claims[0].request.kind = &plain;
    claims[1].request.kind = &closing;
    claims[1].request.primitive = {"team", "b"};
    claims[1].grant.closes_at = epoch + seconds{1000};
    claims[2].request.kind = &closing;
    claims[2].request.primitive = {"team", "a"};
    claims[2].grant.closes_at = epoch + seconds{100};
  }
  core::KindDeclaration plain = widget_kind();
  core::KindDeclaration closing = widget_kind();
  std::vector<GrantedClaim> claims = std::vector<GrantedClaim>(3);
};

class ClosingWorld : public DialogueWorld {
 public:
  /// Returns the second in which the machine stops the work. `changed` is the widget "a" after 50 s; null deletes it.
  std::int64_t stops_after(const std::optional<json>& changed) {
    if (changed) after(seconds{50}, [this, changed] { change(*changed); });
    converse();
    return closed.empty() ? -1 : elapsed() / seconds{1};
  }
  std::string closed;

 private:
  void change(const json& object) {
    widgets_["a"] = object;
    if (!watches_.contains("a")) return;
    if (object.is_null()) return tell(ObjectDeleted{watches_["a"]});
    tell(ObjectUpdated{watches_["a"], std::make_shared<const json>(object)});
  }
  bool resume(const MachineEvent& event, Now time, MachineStep& step) override {
    ClosingStep next = machine_.resume(event, time, /*may_watch=*/true);
    closed = next.closed.value_or("");
    step = std::move(next);
    return closed.empty();
  }
  void start_watch(const MachineStep::StartWatch& watching) override {
    if (watch_forbidden)
      return after(hop, [this, id = watching.id] { tell(WatchEnded{id, Error{Errc::forbidden, "forbidden"}}); });
    watches_[watching.object.name] = watching.id;
  }
  Result<kube::Response> execute(const kube::Request& request) override {
    const bool is_a = request.target.ends_with("/a") || request.target.contains("%3Da");
    const json& object = widgets_[is_a ? "a" : "b"];
    if (words_for(request) == "GET") return object.is_null() ? answer(404, not_found("it")) : answer(200, object);
    return answer(200, {{"metadata", {{"resourceVersion", "9"}}}, {"items", json::array({object})}});
  }
  [[nodiscard]] std::string words_for(const kube::Request& request) const override {
    return request.target.contains("fieldSelector") ? "LIST" : "GET";
  }

  Grants grants_;
  ClosingWatch machine_{grants_.claims, {}, start};
  std::map<std::string, json> widgets_ = {{"a", widget("Open", 100)}, {"b", widget("Open", 1000)}};
  std::map<std::string, std::uint64_t> watches_;
};

TEST(ClosingWatch, stops_at_the_earliest_closing_that_the_status_shows) {
  json invalid = widget("Open", 100);
  invalid["status"]["conditions"] = {{{"type", "Ready"}, {"status", "False"}},
                                     {{"type", "Stalled"}, {"status", "True"}}};
  struct Row {
    const char* name;
    std::optional<json> changed;
    std::int64_t expected;
  };
  for (const Row& row : std::vector<Row>{{"unchanged", std::nullopt, 100},
                                         {"closed by hand", widget("Closed", {}), 50},
                                         {"extended", widget("Open", 200), 200},
                                         {"shortened", widget("Open", 60), 60},
                                         {"open for ever", widget("Open", {}), 1000},
                                         {"invalid", invalid, 1000},
                                         {"deleted", json(), 1000}}) {
    ClosingWorld watching;
    EXPECT_EQ(watching.stops_after(row.changed), row.expected) << row.name;
    EXPECT_THAT(watching.closed, HasSubstr(row.expected == 1000 ? "team/b has closed" : "team/a has closed"));
    EXPECT_THAT(watching.sent, ElementsAre("LIST", "LIST")) << row.name;
    for (const bool may_list : {true, false}) {
      ClosingWorld polling;
      polling.watch_forbidden = true;
      if (!may_list) polling.refusals["LIST"] = status_of(403, "Forbidden", "forbidden");
      const std::int64_t delay = polling.stops_after(row.changed) - row.expected;
      EXPECT_THAT(delay, testing::AllOf(testing::Ge(0), testing::Le(row.expected == 50 ? 5 : 0))) << row.name;
      EXPECT_THAT(polling.notes, Contains(HasSubstr("you may not list and watch widget team/a")).Times(1));
    }
  }
}

TEST(ClosingWatch, stops_at_the_time_of_the_grant_without_the_api_server) {
  ClosingWorld world;
  world.unreachable = true;
  EXPECT_EQ(world.stops_after(widget("Open", 200)), 100);
  EXPECT_THAT(world.notes, ElementsAre(HasSubstr("relies on the last known closing time")));
}

TEST(ClosingTime, of_several_grants_is_the_earliest_and_replaces_an_inherited_one) {
  Grants grants;
  const auto variables = [&grants] { return grant_variables(grants.claims, grants.claims[0], "team"); };
  const std::string earliest = kube::to_rfc3339(epoch + seconds{100});
  EXPECT_THAT(variables(), Contains("KONDUCTOR_CLOSES_AT=" + earliest));
  const json shown = grants_to_json(grants.claims);
  EXPECT_EQ(shown["closesAt"], earliest);
  EXPECT_FALSE(shown["parts"][0].contains("closesAt"));
  EXPECT_EQ(shown["parts"][1]["closesAt"], kube::to_rfc3339(epoch + seconds{1000}));
  for (GrantedClaim& claim : grants.claims) claim.grant.closes_at.reset();
  EXPECT_THAT(variables(), Contains("KONDUCTOR_CLOSES_AT"));
  grants.claims.resize(1);
  EXPECT_THAT(variables(), testing::Not(Contains(HasSubstr("KONDUCTOR_CLOSES_AT"))));
}

}  // namespace
}  // namespace konductor::kondctl::test
