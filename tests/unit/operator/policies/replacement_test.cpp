#include "operator/policies/replacement.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <tuple>
#include <vector>

namespace konductor::engine {
namespace {

TEST(Replacement, follows_from_the_evidence) {
  using enum core::PodController;
  using enum core::PodState;
  using enum PodEvidence::Watch;
  const JobEvidence deleted{};
  const JobEvidence idle{.exists = true};
  const JobEvidence patient{.exists = true, .replaces_terminating = false};
  const JobEvidence flawless{.exists = true, .has_successes = true};
  const JobEvidence mixed{.exists = true, .has_failures = true, .has_successes = true};
  const std::vector<std::tuple<const char*, PodEvidence, Fate>> cases = {
      {"the controller is not recorded", {.watch = shown}, Fate::read_pod},
      {"the controller cannot be read any more", {.read = gone}, Fate::counts},
      {"another controller", {other, left, true}, Fate::counts},
      {"a running replica", {replicas, shown}, Fate::counts},
      {"a terminating replica", {replicas, shown, true}, Fate::replaced},
      {"an ended replica", {replicas, left}, Fate::replaced},
      {"a replica outside of the watch", {replicas, unseen}, Fate::read_pod},
      {"a replica that is ahead of the watch", {replicas, unseen, false, alive}, Fate::await_watch},
      {"a replica that the watch should show", {replicas, unseen, false, alive, false, true}, Fate::read_pod},
      {"a replica that has exited with 0", {replicas, unseen, false, succeeded}, Fate::replaced},
      {"a replica that vanished unseen", {replicas, unseen, false, gone}, Fate::replaced},
      {"a running worker", {job, shown}, Fate::counts},
      {"a terminating worker", {job, shown, true}, Fate::read_job},
      {"its Job replaces it at once", {job, shown, true, unknown, false, false, idle}, Fate::replaced},
      {"and its success changes nothing", {job, left, true, succeeded, true, true, idle}, Fate::replaced},
      {"its Job waits for its end", {job, shown, true, unknown, false, false, patient}, Fate::counts},
      {"and then accepts its success", {job, left, true, succeeded, true, true, patient}, Fate::finished},
      {"an ended worker", {job, left}, Fate::read_pod},
      {"the last read is outdated", {job, left, false, alive}, Fate::read_pod},
      {"a failed worker", {job, left, false, failed}, Fate::replaced},
      {"a success, and then a deletion", {job, left, false, succeeded, true}, Fate::finished},
      {"a success that is ahead of the watch", {job, unseen, false, succeeded}, Fate::await_watch},
      {"a success before the list", {job, unseen, false, succeeded, false, true}, Fate::finished},
      {"a success and a deletion in unknown order", {job, unseen, false, succeeded, true, true}, Fate::read_job},
      {"no Pod of that Job has failed", {job, unseen, false, succeeded, true, true, idle}, Fate::finished},
      {"a vanished worker", {job, left, false, gone}, Fate::read_job},
      {"its Job is gone too", {job, left, false, gone, false, false, deleted}, Fate::finished},
      {"its Job has only successes", {job, left, false, gone, false, false, flawless}, Fate::finished},
      {"its Job has no success", {job, left, false, gone, false, false, idle}, Fate::replaced},
      {"its Job has both", {job, left, false, gone, false, false, mixed}, Fate::replaced}};
  for (const auto& [name, evidence, fate] : cases) EXPECT_EQ(fate_of(evidence), fate) << name;
}

TEST(Replacement, reads_the_pods_that_a_job_has_not_counted_yet) {
  const auto job = nlohmann::json::parse(R"({"spec": {"podReplacementPolicy": "Failed"},
      "status": {"succeeded": 1, "uncountedTerminatedPods": {"failed": ["p1"]}}})");
  const JobEvidence read = evidence_of(&job);
  EXPECT_TRUE(read.exists && !read.replaces_terminating && read.has_failures && read.has_successes);
  const auto fresh = nlohmann::json::parse(R"({"status": {"uncountedTerminatedPods": {}}})");
  const JobEvidence other = evidence_of(&fresh);
  EXPECT_TRUE(other.replaces_terminating && !other.has_failures && !other.has_successes);
  EXPECT_FALSE(evidence_of(nullptr).exists);
}

}  // namespace
}  // namespace konductor::engine
