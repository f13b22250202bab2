#include "kondctl/tables/primitive_tables.hpp"

#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::kondctl::test {
namespace {

using nlohmann::json;

json widget(const std::string& name, int size) {
  return {{"metadata",
           {{"name", name},
            {"namespace", "team"},
            {"creationTimestamp", "2024-01-13T05:30:00Z"},
            {"annotations", {{"example.com/note", "hello"}}}}},
          {"spec", {{"size", size}}}};
}

json party(const std::string& phase) {
  return {{"metadata", {{"name", "p"}, {"creationTimestamp", "2024-01-15T10:29:15Z"}}}, {"status", {{"phase", phase}}}};
}

TEST(PrimitiveTables, have_the_columns_of_the_kind) {
  const std::vector<json> objects{widget("q", 5), widget("longer", 10)};
  EXPECT_EQ(primitives_table(objects, widget_kind(), {}, now),
            "NAME     SIZE   AGE\n"
            "q        5      2d5h\n"
            "longer   10     2d5h\n");
}

TEST(PrimitiveTables, show_more_when_wide_and_say_where_and_what_it_is) {
  EXPECT_EQ(primitives_table({widget("q", 5)}, widget_kind(), {true, true, true, false}, now),
            "NAMESPACE   NAME       SIZE   NOTE    AGE\n"
            "team        widget/q   5      hello   2d5h\n");
}

TEST(PrimitiveTables, paint_phases_only_where_colours_are_wanted) {
  EXPECT_EQ(primitives_table({party("Begun")}, party_kind(), {}, now),
            "NAME   PHASE   AGE\n"
            "p      Begun   45s\n");
  EXPECT_EQ(primitives_table({party("Begun")}, party_kind(), {false, false, false, true}, now),
            "NAME   PHASE   AGE\n"
            "p      \x1b[32mBegun\x1b[0m   45s\n");
}

TEST(PrimitiveTables, show_what_keeps_one_from_being_ready_in_place_of_its_phase) {
  json refused = party("Waiting");
  refused["status"]["notReady"] = "InvalidSpec";
  refused["status"]["conditions"] = {{{"type", "Ready"}, {"status", "False"}}};
  EXPECT_EQ(primitives_table({refused}, party_kind(), {false, false, false, true}, now),
            "NAME   PHASE         AGE\n"
            "p      \x1b[31mInvalidSpec\x1b[0m   45s\n");
}

TEST(PrimitiveTables, know_good_phases_from_bad_ones) {
  EXPECT_EQ(phase_colour(party("Begun"), party_kind()), Colour::good);
  EXPECT_EQ(phase_colour(party("CalledOff"), party_kind()), Colour::bad);
  EXPECT_EQ(phase_colour(party("Waiting"), party_kind()), Colour::attention);
  EXPECT_EQ(phase_colour(party(""), party_kind()), Colour::none);
  EXPECT_EQ(phase_colour(party("Ready"), widget_kind()), Colour::good);
  json invalid = party("Ready");
  invalid["status"]["conditions"] = json::array({{{"type", "Ready"}, {"status", "False"}}});
  EXPECT_EQ(phase_colour(invalid, widget_kind()), Colour::bad);
}

TEST(PrimitiveTables, paint_all_phases_green_in_which_a_kind_serves_that_never_opens) {
  const auto colour = [](const core::KindDeclaration& kind, const std::string& phase, const std::string& reason,
                         const std::string& true_condition) {
    json object = party(phase);
    object["status"]["conditions"] = json::array(
        {{{"type", "Ready"}, {"status", "True"}, {"reason", reason}}, {{"type", true_condition}, {"status", "True"}}});
    return phase_colour(object, kind);
  };
  EXPECT_EQ(colour(widget_kind(), "Lent", "Serving", "Clean"), Colour::good);
  EXPECT_EQ(colour(widget_kind(), "Closed", "Closed", "Clean"), Colour::attention) << "Ready says why it lends nothing";
  EXPECT_EQ(colour(widget_kind(), "Recalled", "Serving", "Recalled"), Colour::attention);
  EXPECT_EQ(colour(party_kind(), "Waiting", "Counting", "Clean"), Colour::attention) << "it has not begun";
  EXPECT_EQ(phase_colour(party("Lent"), widget_kind()), Colour::attention) << "it does not say that it is ready";
}

TEST(PrimitiveTables, make_a_list_of_objects) {
  const json list = as_list({widget("q", 5)});
  EXPECT_EQ(list["kind"], "List");
  EXPECT_EQ(list["items"][0]["metadata"]["name"], "q");
  EXPECT_EQ(as_list({}).dump(), R"({"apiVersion":"v1","items":[],"kind":"List"})");
}

TEST(Colours, only_on_a_terminal_that_has_them_and_whose_user_does_not_mind) {
  EXPECT_TRUE(colours_enabled(true, "", "xterm-256color"));
  EXPECT_FALSE(colours_enabled(false, "", "xterm"));
  EXPECT_FALSE(colours_enabled(true, "1", "xterm"));
  EXPECT_FALSE(colours_enabled(true, "", "dumb"));
  EXPECT_EQ(colourize("x", Colour::none), "x");
  EXPECT_EQ(colourize("", Colour::bad), "");
}

}  // namespace
}  // namespace konductor::kondctl::test
