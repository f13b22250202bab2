#include "operator/history/history_recorder.hpp"

#include "tests/support/objects.hpp"
#include "tests/support/view_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konductor::engine {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;

class Recording : public testing::Test {
 protected:
  static kube::WallTime at(int seconds) { return kube::WallTime{std::chrono::seconds{seconds}}; }
  static json status(const char* phase, int units = 1, const char* reason = "Granted") {
    return {{"phase", phase},
            {"token", 7},
            {"units", units},
            {"grantedAt", kube::to_rfc3339_micro(at(2010))},
            {"conditions", json::array({{{"type", "Granted"}, {"reason", reason}}})}};
  }
  [[nodiscard]] core::Claim claim(const json& shown = {}) const {
    return core::parse_claim(test::Ticket{.status = shown}.object(), kind).value();
  }
  void widget(const json& shown) {
    recorder.on_primitive(test::event_about(kube::ViewEvent::Kind::apply, test::Widget{.status = shown}.object()),
                          at(1));
  }
  /// Returns the event and these members of each new entry.
  std::vector<std::string> taken(const std::vector<std::string>& members = {"end", "reason"}) {
    std::vector<std::string> all;
    for (const HistoryEntry& entry : recorder.take()) {
      const json line = json::parse(core::history_text(entry.event, entry.fields, entry.at));
      all.emplace_back(to_string(entry.event));
      for (const std::string& name : members)
        if (line.contains(name))
          all.back() += " " + (line[name].is_string() ? line[name].get<std::string>() : line[name].dump());
    }
    return all;
  }

  core::KindDeclaration kind = test::widgets();
  HistoryRecorder recorder{kind, true};
};

TEST_F(Recording, notes_one_grant_and_one_end_whatever_the_renewals) {
  recorder.end_list();
  recorder.put(claim(), at(2001));
  for (const int second : {2010, 2020}) recorder.put(claim(status("Granted")), at(second));
  recorder.remove(claim(status("Granted")), at(2070));
  EXPECT_THAT(taken({"object", "claim", "token", "end", "waitedSeconds", "heldSeconds"}),
              ElementsAre("granted ns/w ns/a 7 9.0", "ended ns/w ns/a 7 Released 9.0 60.0"));
}

TEST_F(Recording, end_of_a_holder_from_before_the_start_has_its_grant) {
  recorder.put(claim(status("Granted")), at(5000));
  recorder.end_list();
  recorder.put(claim(status("Expired", 1, "TTLExpired")), at(5010));
  recorder.remove(claim(status("Expired", 1, "TTLExpired")), at(5610));
  EXPECT_THAT(taken({"end", "reason", "grantedAt", "heldSeconds"}),
              ElementsAre("ended Expired TTLExpired 1970-01-01T00:33:30.000000Z 3000.0"));
}

TEST_F(Recording, release_after_a_revocation_has_its_reason) {
  recorder.end_list();
  recorder.put(claim(status("Revoking", 1, "Preempted")), at(2020));
  recorder.remove(claim(status("Revoking", 1, "Preempted")), at(2030));
  EXPECT_THAT(taken(), ElementsAre("granted", "ended Released Preempted"));
}

TEST_F(Recording, consumed_units_have_no_end) {
  recorder.end_list();
  recorder.put(claim(status("Granted", 0)), at(2010));
  recorder.remove(claim(status("Granted", 0)), at(2020));
  EXPECT_THAT(taken({"units"}), ElementsAre("consumed 1"));
}

TEST_F(Recording, grant_whose_answer_was_lost_is_no_withdrawal) {
  recorder.end_list();
  recorder.put(claim(), at(2001));
  recorder.mark_gone("uid-a", at(2015));
  EXPECT_THAT(taken(), IsEmpty());
  recorder.remove(claim(status("Granted")), at(2040));
  EXPECT_THAT(taken({"end", "heldSeconds"}), ElementsAre("granted", "ended Released 5.0"));
}

TEST_F(Recording, list_ends_the_claims_that_it_lacks) {
  recorder.end_list();
  recorder.put(claim(), at(2001));
  recorder.mark_gone("uid-a", at(2015));
  recorder.end_list();
  recorder.end_list();
  EXPECT_THAT(taken(), ElementsAre("ended Withdrawn"));
}

TEST_F(Recording, notes_each_change_of_a_verdict_by_the_declared_phases) {
  kind.wait.open_phase = "Up";
  kind.wait.failed_phase = "Broken";
  widget({{"phase", "Up"}});
  recorder.on_primitive(test::mark(kube::ViewEvent::Kind::synced), at(1));
  for (const char* phase : {"Up", "Down", "Other", "Up", "Up", "Broken"}) widget({{"phase", phase}});
  EXPECT_THAT(taken(), ElementsAre("closed", "opened", "failed"));
}

}  // namespace
}  // namespace konductor::engine
