#include "core/model/closing.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

TEST(Closing, StopsWorkOnlyByAValidDecision) {
  KindDeclaration kind;
  kind.wait.open_phase = "Open";
  const kube::WallTime six = *kube::parse_rfc3339("2027-01-12T06:00:00Z");
  const struct {
    const char* object;
    bool stops;
  } rows[] = {
      {R"({"status": {"phase": "Open", "until": "2027-01-12T07:00:01+01:00"}})", false},
      {R"({"status": {"phase": "Open", "until": "2027-01-12T07:00:00+01:00"}})", true},
      {R"({"status": {"phase": "Open"}})", false},
      {R"({"status": {"phase": "Closed"}})", true},
      {R"({"status": {"phase": "Closed", "until": "2027-01-12T22:00:00Z"}})", true},
      {R"({"status": {"phase": "Closed", "until": "2027-01-12T06:00:00Z"}})", false},
      {R"({"status": {"observedGeneration": -1}})", false},
      {R"({"metadata": {"deletionTimestamp": "2027-01-12T05:00:00Z"}, "status": {"phase": "Closed"}})", false},
      {R"({"status": {"phase": "Closed", "conditions": [{"type": "Ready", "status": "True"},
                                                        {"type": "Stalled", "status": "True"}]}})",
       true},
      {R"({"status": {"phase": "Closed", "conditions": [{"type": "Ready", "status": "False"},
                                                        {"type": "Stalled", "status": "True"}]}})",
       false},
  };
  for (const auto& row : rows)
    EXPECT_EQ(closing_of(nlohmann::json::parse(row.object), kind).stops_work_at(six), row.stops) << row.object;
}

}  // namespace
}  // namespace konductor::core
