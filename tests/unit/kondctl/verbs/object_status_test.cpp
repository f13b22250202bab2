#include "kondctl/verbs/object_status.hpp"

#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;

json invitation(int observed_generation) {
  const json condition = {
      {"type", "Ready"}, {"status", "True"}, {"reason", "Counting"}, {"message", "counts who comes"}};
  return {{"metadata", {{"name", "p"}, {"namespace", "team"}, {"generation", 2}}},
          {"status",
           {{"phase", "a rather long phase"},
            {"observedGeneration", observed_generation},
            {"conditions", json::array({condition})}}}};
}

TEST(Showing, keeps_conditions_near_their_names_whatever_stands_above) {
  EXPECT_EQ(format_status(invitation(2), {}, party_kind(), {}, now),
            "party team/p\n"
            "  PHASE   a rather long phase\n"
            "  Ready   True      Counting: counts who comes\n");
}

TEST(Showing, says_if_no_operator_has_seen_the_object_or_its_last_change) {
  EXPECT_EQ(format_status(invitation(1), {}, party_kind(), {}, now),
            "party team/p\n"
            "  PHASE   a rather long phase\n"
            "  Ready   True      Counting: counts who comes\n"
            "  no operator has seen its last change yet\n");
  json fresh = invitation(-1);
  fresh["status"] = {{"observedGeneration", -1}};
  EXPECT_EQ(format_status(fresh, {}, party_kind(), {}, now),
            "party team/p\n"
            "  no operator has looked at it yet\n");
}

TEST(Showing, ends_with_the_pause_and_its_command) {
  auto kind = widget_kind();
  kind.pauses = true;
  kind.commands.push_back({core::Action::resume, "proceed", "Grant again", {}, {}});
  const json widget = {{"metadata", {{"name", "w"}, {"namespace", "team"}, {"uid", "u"}, {"resourceVersion", "1"}}},
                       {"spec", {{"pause", {{"since", "2024-01-15T10:00:00Z"}, {"note", "upgrade"}}}}}};
  EXPECT_THAT(format_status(widget, {}, kind, {}, now),
              testing::EndsWith("is paused by a user since 2024-01-15T10:00:00Z: upgrade\n"
                                "to end the pause: kondctl widget proceed w -n team\n"));
}

TEST(Showing, says_how_many_holders_it_does_not_name) {
  auto kind = widget_kind();
  kind.columns.push_back({core::ResourceRole::primitive, 1, "HELD-BY", "string", ".status.holders[0].holder", ""});
  json widget = {{"metadata", {{"name", "w"}, {"namespace", "team"}, {"uid", "u"}, {"resourceVersion", "1"}}},
                 {"status", {{"inUse", 25}, {"available", 0}}}};
  const auto with_holders = [&](std::size_t count) {
    widget["status"]["holders"] = json::array_t(count, {{"holder", "ann"}, {"units", 2}});
    return format_status(widget, {}, kind, {}, now);
  };
  EXPECT_THAT(with_holders(1), testing::Not(testing::HasSubstr("more")));
  EXPECT_THAT(with_holders(3), testing::HasSubstr("ann and 2 more\n"));
  EXPECT_THAT(with_holders(10), testing::AllOf(testing::HasSubstr("ann and at least 9 more\n"),
                                               testing::EndsWith("and more holders, which hold 5 of the 25 in use\n")));
}

}  // namespace
}  // namespace konductor::kondctl::test
