#include "kondctl/verbs/object_status.hpp"

#include "tests/unit/kondctl/table_time.hpp"
#include "tests/unit/kondctl/widgets.hpp"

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

}  // namespace
}  // namespace konductor::kondctl::test
