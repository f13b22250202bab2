// The time of the closing that comes with a grant.
#include "kube/values/time.hpp"
#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const kube::WallTime six = epoch + std::chrono::hours{6};
const kube::WallTime seven = epoch + std::chrono::hours{7};

json status(const char* phase, std::optional<kube::WallTime> until, int generation = 2) {
  json fields = {{"phase", phase}, {"observedGeneration", generation}};
  if (until) fields["until"] = kube::to_rfc3339(*until);
  return fields;
}

/// A widget that closes. Its operator records each grant together with the status `decided`.
struct Closable {
  Closable(const json& first, Duration grant_after, ClosingUse use = ClosingUse::shows) {
    kind.closes = true;
    kind.use_within = Duration{seconds{5}}.count();
    kind.wait.open_phase = "Open";
    kind.wait.follows_spec = true;
    world.request.kind = &kind;
    world.settings.closing_use = use;
    world.primitive["metadata"]["generation"] = 2;
    world.primitive["status"] = first;
    world.on_created = [this, grant_after](ClaimWorld&) { world.at(grant_after, [this](ClaimWorld&) { grant(); }); };
  }
  void grant() {
    world.primitive["status"] = decided.front();
    if (decided.size() > 1) decided.erase(decided.begin());
    const std::string time = kube::to_rfc3339_micro(epoch + world.elapsed());
    world.set_status({{"phase", "Granted"}, {"token", 7001}, {"grantedAt", time}});
  }
  [[nodiscard]] auto count(const char* request) const { return std::ranges::count(world.sent, request); }

  core::KindDeclaration kind = widget_kind();
  ClaimWorld world{/*wait=*/true};
  std::vector<json> decided = {status("Open", seven)};
};

TEST(ClosingLookup, reads_again_only_if_the_first_status_may_be_wrong) {
  struct Row {
    const char* name;
    json first;
    Duration grant_after;
    std::optional<kube::WallTime> expected;
    int reads;
    ClosingUse use = ClosingUse::shows;
  };
  for (const Row& row : std::vector<Row>{
           {"good", status("Open", six), hop, six, 1},
           {"never closes", status("Open", {}), hop, std::nullopt, 1},
           {"read long ago", status("Open", six), seconds{2}, seven, 2},
           {"previous spec", status("Open", six, 1), hop, seven, 2},
           {"previous night", status("Open", epoch - seconds{1}), hop, seven, 2},
           {"closed", status("Closed", six), hop, seven, 2},
           {"no status", json::object(), hop, seven, 2},
           {"nobody sees it", status("Closed", six), hop, std::nullopt, 1, ClosingUse::none},
       }) {
    Closable widget(row.first, row.grant_after, row.use);
    const ClaimOutcome outcome = widget.world.run();
    ASSERT_TRUE(outcome.grant) << row.name << ": " << outcome.message;
    EXPECT_EQ(outcome.grant->closes_at, row.expected) << row.name;
    EXPECT_EQ(widget.count("GET widgets"), row.reads) << row.name;
  }
}

TEST(ClosingLookup, requests_a_new_grant_if_the_primitive_has_changed_since_the_first) {
  for (const json& changed : {status("Closed", six), status("Open", six, 1)}) {
    Closable widget(json::object(), hop);
    widget.decided = {changed, status("Open", seven)};
    const ClaimOutcome outcome = widget.world.run();
    ASSERT_TRUE(outcome.grant) << outcome.message;
    EXPECT_EQ(outcome.grant->closes_at, seven);
    EXPECT_EQ(widget.count("POST tickets"), 2);
  }
}

TEST(ClosingLookup, repeats_a_read_that_got_no_response) {
  Closable widget(json::object(), hop);
  widget.world.faults[2] = DialogueWorld::Fault::request_lost;
  const ClaimOutcome outcome = widget.world.run();
  ASSERT_TRUE(outcome.grant) << outcome.message;
  EXPECT_EQ(outcome.grant->closes_at, seven);
  EXPECT_THAT(widget.world.sent, ElementsAre("GET widgets", "POST tickets", "GET widgets", "GET widgets"));
}

TEST(ClosingLookup, warns_if_the_status_never_shows_the_time) {
  json refused = status("Open", six);
  refused["conditions"] = {{{"type", "StatusStored"}, {"status", "False"}, {"message", "refused"}}};
  for (const json& useless : {status("Closed", six), refused}) {
    Closable widget(json::object(), hop);
    widget.decided = {useless};
    const ClaimOutcome outcome = widget.world.run();
    ASSERT_TRUE(outcome.grant) << outcome.message;
    EXPECT_EQ(outcome.grant->closes_at, std::nullopt);
    EXPECT_THAT(widget.world.notes, ElementsAre(HasSubstr("cannot tell when widget team/q closes")));
  }
}

TEST(ClosingLookup, refuses_at_once_to_stop_at_a_closing_that_it_may_not_read) {
  Closable widget(json::object(), std::chrono::hours{1}, ClosingUse::stops);
  widget.world.request.primitive.ns = "platform";
  widget.world.refusals["GET widgets"] = status_of(403, "Forbidden", "forbidden");
  const ClaimOutcome outcome = widget.world.run();
  EXPECT_EQ(outcome.code, ExitCode::refused);
  EXPECT_THAT(outcome.message, HasSubstr("--on-close stop is not possible"));
  EXPECT_LT(widget.world.elapsed(), seconds{1});
  EXPECT_TRUE(widget.world.claim.is_null());
}

}  // namespace
}  // namespace konductor::kondctl::test
