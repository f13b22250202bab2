#include "tests/unit/kube/client/elector_fixture.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>

namespace konductor::kube::electing {
namespace {

class ElectorAfterRestore : public ElectorTest {
 protected:
  /// The leader has renewed its Lease since the backup.
  void lead_past_backup() {
    become_leader();
    backup = server;
    next = "wait";
    run_for(10s);
  }
  void restore(std::uint64_t later_writes) {
    server = backup;
    server.advance(later_writes);
    run_for(60s);
  }
  void run_for(Duration time) {
    for (const MonoTime end = now + time; now < end || !next.starts_with("wait");)
      next = next.starts_with("wait") ? waited() : answered(1ms);
  }
  [[nodiscard]] bool has_halted() const {
    return !elector.leading() && elector.restore() == Restore::proven &&
           server.annotations().contains(restored_annotation);
  }

  test::LeaseServer backup;
  std::string next;
};

TEST_F(ElectorAfterRestore, halts_although_other_versions_have_caught_up) {
  lead_past_backup();
  restore(1'000'000'000);
  EXPECT_TRUE(has_halted());
}

TEST_F(ElectorAfterRestore, halts_if_the_backup_has_no_lease) {
  lead_past_backup();
  backup = {};
  restore(0);
  EXPECT_TRUE(has_halted());
}

TEST_F(ElectorAfterRestore, stays_halted_after_a_second_restore_a_restart_and_a_deleted_lease) {
  lead_past_backup();
  restore(0);
  restore(0);
  EXPECT_TRUE(has_halted());
  for (next = resume(Elector::Shutdown{}); next != "done";) next = answered();
  elector = Elector(settings_of("b"));
  next = resume(Elector::Started{});
  run_for(60s);
  EXPECT_TRUE(has_halted());
  server.remove();
  run_for(60s);
  EXPECT_TRUE(has_halted());
}

TEST_F(ElectorAfterRestore, leaves_the_lease_to_a_new_process_once_the_annotation_is_removed) {
  lead_past_backup();
  restore(0);
  server.remove_annotation(restored_annotation);
  run_for(60s);
  EXPECT_EQ(elector.restore(), Restore::acknowledged);
  EXPECT_FALSE(elector.leading());
  EXPECT_FALSE(server.annotations().contains(restored_annotation));
}

TEST_F(ElectorAfterRestore, leads_again_after_any_number_of_reads_from_a_lagging_server) {
  lead_past_backup();
  until += 60s;
  for (int reads = 0; reads < 100; ++reads) {
    ASSERT_EQ(waited(), "GET");
    ASSERT_EQ(resume(Elector::ResponseReceived{backup.execute(request)}), "PATCH");
    ASSERT_EQ(answered(), "wait 2000");
    ASSERT_EQ(elector.restore(), Restore::suspected);
  }
  run_for(2s);
  EXPECT_TRUE(elector.leading());
  EXPECT_FALSE(server.annotations().contains(restored_annotation));
}

TEST_F(ElectorAfterRestore, removes_its_own_annotation_if_it_accepts_the_documented_bump) {
  auto settings = settings_of("a");
  settings.accepts_bump = true;
  elector = Elector(settings);
  lead_past_backup();
  restore(1'000'000'000);
  EXPECT_TRUE(elector.leading());
  EXPECT_FALSE(server.annotations().contains(restored_annotation));
}

}  // namespace
}  // namespace konductor::kube::electing
