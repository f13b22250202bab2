// A container restarts in its Pod, and finds the claims of its previous processes.
#include "kondctl/protocol/create/orphans.hpp"

#include "tests/unit/kondctl/protocol/claim_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Each patch changes one claim of the process "7-dead". Returns the names of the orphans, which count from "0".
std::vector<std::string> orphans_among(const std::vector<std::string>& patches) {
  ClaimWorld world(true, true);
  core::KindDeclaration kind = widget_kind();
  kind.holders_report = true;
  world.request.kind = &kind;
  world.request.container = "main";
  world.request.mark = {"boot-1", "7-dead"};
  json list;
  for (const std::string& patch : patches) {
    json claim = compose_claim(world.request, {});
    const std::string name = std::to_string(list["items"].size());
    claim["metadata"].update({{"name", name}, {"uid", "u-" + name}, {"resourceVersion", "5"}});
    claim.merge_patch(json::parse(patch));
    list["items"].push_back(claim);
  }
  world.request.mark.socket = "7-new";
  std::vector<std::string> names;
  for (const auto& one : orphans_in(list, world.request, [](const std::string& name) { return name != "8-live"; }))
    names.push_back(one.metadata.name.name);
  return names;
}

TEST(OrphanedClaims, waiting_claims_are_deleted_before_the_holder) {
  EXPECT_THAT(orphans_among({R"({"status": {"phase": "Granted"}})", "{}"}), ElementsAre("1", "0"));
  EXPECT_THAT(orphans_among({R"({"status": {"phase": "Revoking"}})", "{}"}), ElementsAre("1", "0"));
}

TEST(OrphanedClaims, a_claim_that_may_still_be_needed_is_no_orphan) {
  for (const std::string patch : {
           R"({"metadata": {"labels": {"sync.konductor.io/socket": "8-live"}}})",
           R"({"metadata": {"labels": {"sync.konductor.io/socket": null}}})",
           R"({"metadata": {"labels": {"sync.konductor.io/network": "boot-2"}}})",
           R"({"metadata": {"labels": null}})",
           R"({"metadata": {"annotations": {"sync.konductor.io/container": "sidecar"}}})",
           R"({"metadata": {"annotations": null}})",
           R"({"spec": {"pod": {"uid": "u-other"}}})",
           R"({"spec": {"pod": null}})",
           R"({"spec": {"outcome": "Succeeded"}, "status": {"phase": "Granted"}})",
           R"({"status": {"phase": "Granted", "lifetime": "Pod"}})",
           R"({"status": {"phase": "Expired"}})",
       })
    EXPECT_THAT(orphans_among({patch}), IsEmpty()) << patch;
}

// A sweep that says `unknown` once, then `result` once, and then `none`.
void give_sweep(ClaimWorld& world, Orphans result, int& calls) {
  world.request.mark = {"boot-1", "7-new"};
  world.settings.delete_orphans = [result, &calls](const ClaimRequest&, MonoTime) {
    if (++calls == 1) return Orphans::unknown;
    return calls == 2 ? result : Orphans::none;
  };
}

TEST(OrphanedClaims, only_a_claim_that_has_to_wait_looks_for_them) {
  for (const bool is_free : {true, false}) {
    ClaimWorld world(true, true);
    int calls = 0;
    give_sweep(world, Orphans::none, calls);
    world.on_created = [is_free](ClaimWorld& w) {
      if (!is_free) w.set_waiting("Waiting", "1 of 1 is in use");
      w.at(seconds{5}, [](ClaimWorld& later) { later.grant(); });
    };
    EXPECT_EQ(world.run().code, ExitCode::done);
    EXPECT_EQ(calls == 0, is_free);
  }
}

TEST(OrphanedClaims, a_denied_claim_asks_again_only_if_some_were_deleted) {
  for (const Orphans result : {Orphans::none, Orphans::deleted}) {
    ClaimWorld world(false, true);
    int calls = 0;
    give_sweep(world, result, calls);
    world.on_created = [](ClaimWorld& w) {
      w.set_waiting("Unavailable", "1 of 1 is in use");
      w.set_status({{"phase", "Denied"}});
    };
    EXPECT_EQ(world.run().code, ExitCode::not_available);
    EXPECT_EQ(std::count(world.sent.begin(), world.sent.end(), "POST tickets"), result == Orphans::deleted ? 2 : 1);
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
