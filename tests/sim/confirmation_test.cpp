// Stories of a waiter that dies in the queue of a long lock. See docs/internals/design.md#a-waiter-that-has-died.
#include "core/model/confirmation.hpp"

#include "tests/sim/sim_client.hpp"
#include "tests/sim/stage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <deque>

namespace konductor::sim {
namespace {

using namespace std::chrono_literals;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

const kube::NamespacedName first_holder{Stage::primitive.ns, "first"};
const kube::NamespacedName next_in_line{Stage::primitive.ns, "next"};

struct Process {
  bool confirms_grant = false;
  bool is_of_0_6_0 = false;
  bool loses_first_renewal = false;
};

/// A Semaphore with one permit and a TTL of ten minutes, which a first claim holds.
class LongLock : public testing::Test {
 protected:
  LongLock() {
    stage_.world.api().observe([this](const Commit& commit) {
      stage_.oracle.on_commit(commit);
      stage_.first.on_commit(commit);
      for (SimClient& process : processes_) process.on_commit(commit);
    });
    stage_.oracle.believes = [this](const std::string& uid) {
      return std::ranges::any_of(processes_, [&uid](const SimClient& process) { return process.believes(uid); });
    };
    stage_.make_primitive(nlohmann::json::object());
    stage_.start();
    stage_.make_claim(first_holder, nlohmann::json::object());
    stage_.run_for(1s);
  }

  /// Starts `acquire --wait --holder`, always with the same holder. After the grant it exits, and the work continues.
  SimClient& acquire(const Process& process) {
    ClientPlan plan;
    plan.confirms_grant = process.confirms_grant;
    plan.is_of_0_6_0 = process.is_of_0_6_0;
    plan.loses_first_renewal = process.loses_first_renewal;
    plan.primitive = Stage::primitive;
    plan.lasting = true;
    plan.hold = 1ms;
    plan.end = ClientPlan::End::silent;
    processes_.emplace_back(stage_.world, stage_.kind, plan).start();
    stage_.run_for(10s);
    return processes_.back();
  }

  /// Lets another claim queue up, frees the permit, and returns whether that claim has the permit after `time`.
  bool passes_on_within(Duration time) {
    stage_.make_claim(next_in_line, nlohmann::json::object());
    stage_.world.command("user", kube::delete_object(stage_.kind.declaration.claim_resource(), first_holder, {}));
    stage_.run_for(time);
    return phase_of(*stage_.claim(next_in_line)) == "Granted";
  }

  Stage& stage() { return stage_; }
  [[nodiscard]] const std::vector<std::string>& violations() const { return stage_.oracle.violations(); }

 private:
  Stage stage_{1};
  std::deque<SimClient> processes_;
};

TEST_F(LongLock, passes_on_soon_if_the_waiter_has_died) {
  acquire({.confirms_grant = true}).leave();
  EXPECT_TRUE(passes_on_within(core::confirm_within + 1s));
  EXPECT_THAT(violations(), IsEmpty());
}

TEST_F(LongLock, passes_on_soon_if_the_waiter_has_died_after_its_renewals) {
  SimClient& waiter = acquire({.confirms_grant = true});
  stage().run_for(7min);
  waiter.leave();
  EXPECT_TRUE(passes_on_within(core::confirm_within + 1s));
  EXPECT_THAT(violations(), IsEmpty());
}

TEST_F(LongLock, stays_with_a_dead_waiter_that_made_no_promise) {
  acquire({}).leave();
  EXPECT_FALSE(passes_on_within(9min));
}

TEST_F(LongLock, stays_with_a_waiter_that_lives) {
  const SimClient& waiter = acquire({.confirms_grant = true});
  EXPECT_FALSE(passes_on_within(9min));
  EXPECT_TRUE(waiter.holds());
  EXPECT_THAT(violations(), IsEmpty());
}

TEST_F(LongLock, stays_with_a_process_that_adopts_the_claim_and_loses_its_first_renewal) {
  acquire({.confirms_grant = true}).leave();
  const SimClient& adopter = acquire({.loses_first_renewal = true});
  EXPECT_FALSE(passes_on_within(9min));
  EXPECT_TRUE(adopter.holds());
  EXPECT_THAT(violations(), IsEmpty());
}

TEST_F(LongLock, stays_with_a_client_of_0_6_0_whose_first_renewal_arrives) {
  acquire({.confirms_grant = true}).leave();
  const SimClient& adopter = acquire({.is_of_0_6_0 = true});
  EXPECT_FALSE(passes_on_within(9min));
  EXPECT_TRUE(adopter.holds());
  EXPECT_THAT(violations(), IsEmpty());
}

// The next two stories are the reason why the confirmation needs a flag.
TEST_F(LongLock, is_taken_from_a_client_of_0_6_0_whose_first_renewal_is_lost) {
  acquire({.confirms_grant = true}).leave();
  acquire({.is_of_0_6_0 = true, .loses_first_renewal = true});
  EXPECT_TRUE(passes_on_within(1min));
  EXPECT_THAT(violations(), Contains(HasSubstr("freed while its holder believes")));
}

TEST_F(LongLock, is_taken_from_a_client_of_0_6_0_that_shares_the_claim) {
  SimClient& waiter = acquire({.confirms_grant = true});
  acquire({.is_of_0_6_0 = true});
  stage().run_for(185s);  // the first waiter has just renewed, and has made its promise again
  waiter.leave();
  EXPECT_TRUE(passes_on_within(1min));
  EXPECT_THAT(violations(), Contains(HasSubstr("freed while its holder believes")));
}

}  // namespace
}  // namespace konductor::sim
