#include "core/model/claim_writes.hpp"

#include "tests/support/objects.hpp"

#include <gtest/gtest.h>

namespace konductor::core {
namespace {

using namespace kube;

using nlohmann::json;
using test::Ticket;

const WallTime noon{std::chrono::seconds{3000}};

/// "Granted=True Ready=True"
std::string conditions_of(const kube::Request& request) {
  std::string text;
  const auto patch = json::parse(request.body);
  for (const auto& one : patch["status"]["conditions"]) {
    text += (text.empty() ? "" : " ") + one["type"].get<std::string>() + "=" + one["status"].get<std::string>();
    EXPECT_FALSE(one["reason"].get<std::string>().empty());
  }
  return text;
}

// What `kubectl wait`, Flux, Helm and Argo CD judge a claim by; in the very write that changes its phase.
TEST(ClaimWrites, say_by_standard_conditions_how_a_claim_stands) {
  auto kind = test::widgets();
  const auto claim = *parse_claim(Ticket{}.object(), kind);
  EXPECT_EQ(conditions_of(acknowledge(kind, claim, "Waiting", "its turn has not come", {}, noon)),
            "Granted=False Ready=False");
  EXPECT_EQ(conditions_of(revoke(kind, claim, {"Preempted", "a more urgent one waits", {}}, noon)),
            "Granted=True Ready=True");
  const PhaseChange denied{Phase::denied, "Unavailable", "nothing is free"};
  EXPECT_EQ(conditions_of(end_claim(kind, claim, denied, noon)), "Granted=False Ready=False Stalled=True");
  kind.mode = Mode::counted;
  EXPECT_EQ(conditions_of(end_claim(kind, claim, denied, noon)), "Granted=False Stalled=True");
}

}  // namespace
}  // namespace konductor::core
