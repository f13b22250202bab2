#include "kube/values/json_fields.hpp"
#include "tests/sim/promises.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <set>
#include <string>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

std::set<std::string> counted_in(const ObjectPtr& primitive) {
  std::set<std::string> uids;
  if (const Json* counted = kube::find_path(*primitive, "status.ledger.counted"))
    for (const Json& entry : *counted) uids.insert(kube::text_at(entry, "uid"));
  return uids;
}

std::int64_t failures_in(const ObjectPtr& primitive) {
  return kube::integer_at(*primitive, "status.failures.count").value_or(0);
}

class FailurePromises final : public Promises {
 public:
  FailurePromises(const World& world, Oracle& oracle) : world_(world), oracle_(oracle) {}

  void on_primitive(const Commit& commit) override {
    if (!commit.before || !commit.after) return;
    const std::set<std::string> before = counted_in(commit.before);
    std::int64_t added = 0;
    for (const std::string& uid : counted_in(commit.after)) {
      if (before.contains(uid)) continue;
      ++added;
      if (!counted_.insert(uid).second) oracle_.violated(commit, "counts a failure twice: " + uid);
      if (!has_failed(*last_states_.at(uid))) oracle_.violated(commit, "counts a holder that has not failed: " + uid);
    }
    if (failures_in(commit.after) > failures_in(commit.before) + added)
      oracle_.violated(commit, "counts a failure twice, or without its claim");
    limit_ = kube::integer_at(*commit.after, "spec.pauseAfterFailures").value_or(0);
    if (limit_ > 0 && failures_in(commit.after) >= limit_ && !newly_recorded(commit).empty())
      oracle_.violated(commit, "grants although too many holders have failed");
  }

  void on_claim(const Commit& commit) override {
    const ObjectPtr& claim = commit.after ? commit.after : commit.before;
    const std::string& uid = kube::text_at(*claim, "metadata.uid");
    last_states_[uid] = claim;
    if (!commit.before || phase_of(*commit.before) != "Granted" || !commit.actor.starts_with("operator")) return;
    const bool ends_with_pod = commit.after && reason_of(*claim) == core::pod_ended;
    const bool had_to_count = !commit.after || (ends_with_pod && limit_ > 0);
    if (had_to_count && has_failed(*claim) && !counted_.contains(uid))
      oracle_.violated(commit, "is freed before its failure is counted");
  }

 private:
  [[nodiscard]] bool has_failed(const Json& claim) const {
    if (const std::string outcome = text_in(claim, "spec", "outcome"); !outcome.empty()) return outcome == "Failed";
    const ObjectPtr pod = world_.api().find(
        {"", "v1", "pods"}, {kube::text_at(claim, "metadata.namespace"), kube::text_at(claim, "spec.pod.name")});
    return pod && phase_of(*pod) == "Failed";
  }

  const World& world_;
  Oracle& oracle_;
  std::int64_t limit_ = 0;
  std::set<std::string> counted_;                 // UIDs of claims
  std::map<std::string, ObjectPtr> last_states_;  // of claims, by UID
};

}  // namespace

std::unique_ptr<Promises> failure_promises(const World& world, Oracle& oracle) {
  return std::make_unique<FailurePromises>(world, oracle);
}

}  // namespace konductor::sim
