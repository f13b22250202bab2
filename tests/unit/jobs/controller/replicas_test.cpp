#include "jobs/controller/next_step.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "tests/support/objects.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace konductor::test {
namespace {

using core::Phase;
using jobs::ManagedClaim;
using jobs::Step;
using jobs::Workload;

/// A Job that waits for widgets a and b, and replicas that all lead. Each decides on any earlier states of the Job and
/// of each claim. The server executes only writes on the present state. Between a look at the claims and the write
/// that follows, others can write. Whoever asks finds no Pod that runs, as between two tries of a Job.
class Replicas {
 public:
  explicit Replicas(unsigned seed) : random_(seed * 2654435761U + 1) {}

  void turn() {
    const auto what = pick(20);
    if (what < 4) return grant(claims_.at(pick(2)));
    if (what < 6) return change_job();
    if (what < 9 && !writes_.empty()) return write();
    decide();
  }

  /// Returns whether the Job runs although a claim that it was started with does not hold.
  [[nodiscard]] bool exceeds() const {
    if (jobs_.back().suspended) return false;
    return !std::ranges::all_of(started_with_, [this](const std::string& uid) {
      return std::ranges::any_of(claims_, [&uid](const States& one) {
        return !one.back().empty() && one.back().front().claim.metadata.uid == uid && one.back().front().holds();
      });
    });
  }

 private:
  using States = std::vector<std::vector<ManagedClaim>>;  // each has one claim or none
  struct Write {
    std::size_t version = 0;  // of the Job
    Step::Kind kind = Step::Kind::none;
    std::vector<ManagedClaim> claims;
  };

  std::size_t pick(std::size_t below) {
    random_ = random_ * 1664525U + 1013904223U;
    return static_cast<std::size_t>(random_ >> 16U) % below;
  }
  /// Returns the index of the last state, or of one shortly before.
  std::size_t look(std::size_t states) { return states - 1 - std::min(states - 1, pick(2) * pick(8)); }

  static Workload new_job() {
    Workload job;
    job.name = {"ns", "nightly"};
    job.uid = "j1";
    job.suspended = true;
    job.labels = {{jobs::wait_label, "true"}};
    job.annotations = {{jobs::for_annotation, "widget/a, widget/b"}};
    return job;
  }

  static void grant(States& states) {
    auto claim = states.back();
    if (claim.empty() || claim.front().holds()) return;
    claim.front().claim.status.phase = Phase::granted;
    states.push_back(std::move(claim));
  }

  void change_job() {
    constexpr std::array wishes = {"widget/a, widget/b", "widget/a", "widget/b"};
    Workload job = jobs_.back();
    if (!job.suspended) {
      job.suspended = true;
    } else {
      job.annotations[jobs::for_annotation] = wishes.at(pick(3));
    }
    jobs_.push_back(std::move(job));
  }

  void write() {
    const auto next = writes_.begin() + static_cast<std::ptrdiff_t>(pick(writes_.size()));
    const Write one = std::move(*next);
    writes_.erase(next);
    if (one.version != jobs_.size()) return;  // conflict
    Workload job = jobs_.back();
    const bool starts = one.kind == Step::Kind::start;
    const auto request =
        starts ? jobs::resume_workload(job, one.claims) : jobs::mark_claim_spent(job, one.claims.front());
    const auto patch = nlohmann::json::parse(request.body);
    job.annotations[jobs::started_annotation] = patch["metadata"]["annotations"][jobs::started_annotation];
    job.suspended = !starts;
    jobs_.push_back(std::move(job));
    started_with_.clear();
    for (const auto& claim : one.claims) started_with_.push_back(claim.claim.metadata.uid);
  }

  void decide() {
    const auto seen_job = look(jobs_.size());
    const std::array seen = {look(claims_[0].size()), look(claims_[1].size())};
    std::vector<ManagedClaim> claims = claims_[0].at(seen[0]);
    const auto& b = claims_[1].at(seen[1]);
    claims.append_range(b);
    const Workload& job = jobs_.at(seen_job);
    const auto needs = jobs::requirements_of(job, kinds_);
    const Step step = jobs::next_step(&job, claims, needs, {.insists = pick(2) == 0, .has_waited = pick(2) == 0});
    if (step.kind == Step::Kind::create_claim) {
      auto& states = claims_.at(step.requirement->primitive == "a" ? 0 : 1);
      if (states.back().empty()) states.push_back({new_claim(step.requirement->primitive)});
    } else if (step.kind == Step::Kind::remove) {
      const std::size_t which = step.claim->claim.spec.primitive.name == "a" ? 0 : 1;
      if (seen.at(which) + 1 == claims_.at(which).size()) claims_.at(which).emplace_back();
    } else if (step.kind != Step::Kind::none) {
      if (step.kind != Step::Kind::start) claims = {*step.claim};
      if (seen_job + 1 == jobs_.size() && std::ranges::all_of(claims, [this](const auto& one) { return exists(one); }))
        writes_.push_back({jobs_.size(), step.kind, std::move(claims)});
    }
  }

  ManagedClaim new_claim(const std::string& widget) {
    ManagedClaim kept;
    kept.kind = kinds_.data();
    kept.claim.metadata.uid = "t" + std::to_string(++made_);
    kept.claim.metadata.name = {"ns", widget};
    kept.claim.spec.primitive = {"ns", widget};
    return kept;
  }

  [[nodiscard]] bool exists(const ManagedClaim& claim) const {
    return std::ranges::any_of(claims_, [&claim](const States& states) {
      return !states.back().empty() && states.back().front().claim.metadata.uid == claim.claim.metadata.uid;
    });
  }

  const std::vector<core::KindDeclaration> kinds_ = {widgets()};
  std::vector<Workload> jobs_ = {new_job()};
  std::array<States, 2> claims_ = {States(1), States(1)};
  std::vector<Write> writes_;
  std::vector<std::string> started_with_;
  int made_ = 0;
  unsigned random_;
};

TEST(Replicas, never_let_a_job_run_without_its_claims_whatever_old_states_they_see) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    Replicas replicas(seed);
    for (int turn = 0; turn < 150; ++turn) {
      replicas.turn();
      ASSERT_FALSE(replicas.exceeds()) << "seed " << seed << ", turn " << turn;
    }
  }
}

}  // namespace
}  // namespace konductor::test
