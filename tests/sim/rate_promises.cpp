#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"
#include "tests/sim/promises.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <vector>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

class RatePromises final : public Promises {
 public:
  RatePromises(const World& world, Oracle& oracle) : world_(world), oracle_(oracle) {}

  void on_primitive(const Commit& commit) override {
    if (!commit.after) return;
    Bucket& bucket = buckets_[kube::text_at(*commit.after, "metadata.uid")];
    const Json& spec = commit.after->at("spec");
    const std::int64_t limit = kube::integer_at(*commit.after, "spec.limit").value_or(0);
    bucket.limit = std::max(bucket.limit, limit);
    bucket.per = kube::parse_duration(spec.at("per").get<std::string>()).value();
    bucket.burst = spec.at("burst").get<std::int64_t>();
    for (const Json& entry : newly_recorded(commit)) {
      const auto at = kube::parse_rfc3339(entry.value("at", ""));
      if (!at || *at > commit.when + clock_error)
        return oracle_.violated(commit, "a grant has a wrong time: " + entry.dump());
      if (limit == 0) oracle_.violated(commit, "grants while it is paused");
      const auto [count, up_to] = requests_[entry.at("uid").get<std::string>()];
      Use grant{*at, count};
      grant.scheduled = kube::integer_at(entry, "schedule.units").value_or(0);
      grant.interval = std::chrono::nanoseconds{kube::integer_at(entry, "schedule.intervalNanoseconds").value_or(0)};
      if (grant.scheduled > 0 &&
          (count + grant.scheduled > up_to || grant.scheduled * grant.interval > max_schedule_time))
        oracle_.violated(commit, "a grant has a schedule that its claim cannot use");
      grants_[entry.at("token").get<std::int64_t>()] = {grant, &bucket};
      bucket.grants.push_back(grant);
      if (exceeds(bucket, bucket.grants, *at, Duration{0}) ||
          exceeds(bucket, bucket.grants, *at + max_schedule_time, Duration{0}))
        oracle_.violated(commit, "grants more than burst and rate allow");
    }
  }

  void on_claim(const Commit& commit) override {
    if (!commit.before)
      requests_[kube::text_at(*commit.after, "metadata.uid")] = {
          kube::integer_at(*commit.after, "spec.count").value_or(1),
          kube::integer_at(*commit.after, "spec.upTo").value_or(0)};
    if (commit.after || !commit.actor.starts_with("operator") || !is_held_phase(phase_of(*commit.before))) return;
    const Duration age = commit.elapsed - oracle_.told_at(kube::text_at(*commit.before, "metadata.uid"));
    if (age < use_within && !oracle_.pod_is_dead(*commit.before))
      oracle_.violated(commit, "the operator deletes a grant that can still be used");
  }

  void on_start(const WorkStart& start) override {
    const auto found = grants_.find(start.token);
    if (found == grants_.end()) return;  // the oracle reports that
    Grant& grant = found->second;
    const std::string who = start.actor + " with token " + std::to_string(start.token);
    if (std::exchange(grant.is_used, true)) oracle_.report(who + " uses a grant again");
    const Duration age = world_.wall() - grant.use.at;
    if (age > use_within + clock_error)
      oracle_.report(who + " starts with a void grant, after " + std::to_string(age.count()) + " us");
    grant.bucket->starts.push_back({world_.wall(), grant.use.count, grant.use.scheduled, grant.use.interval});
    if (exceeds(*grant.bucket, grant.bucket->starts, world_.wall(), use_within + 2 * clock_error))
      oracle_.report(who + " starts, which is more than burst and rate allow");
  }

 private:
  static constexpr Duration use_within = std::chrono::seconds{5};
  static constexpr Duration max_schedule_time = std::chrono::milliseconds{500};
  // Each process takes the server's time from Date headers, which have whole seconds.
  static constexpr Duration clock_error = std::chrono::seconds{2};

  struct Use {
    WallTime at;
    std::int64_t count = 0;
    std::int64_t scheduled = 0;  // further units, one after each interval
    std::chrono::nanoseconds interval{0};

    [[nodiscard]] std::int64_t due_at(WallTime time) const {
      if (scheduled <= 0) return count;
      return count + std::clamp<std::int64_t>((time - at) / interval, 0, scheduled);
    }
  };
  struct Request {
    std::int64_t count = 0;
    std::int64_t up_to = 0;
  };
  struct Bucket {
    std::int64_t limit = 0;  // the highest that it ever had
    Duration per{0};
    std::int64_t burst = 0;
    std::vector<Use> grants;
    std::vector<Use> starts;
  };
  struct Grant {
    Use use;
    Bucket* bucket = nullptr;
    bool is_used = false;
  };

  /// Returns whether a span that ends at `end` has more due units than the burst, and the rate's share of the span and
  /// of `extra`.
  static bool exceeds(const Bucket& bucket, const std::vector<Use>& uses, WallTime end, Duration extra) {
    std::int64_t sum = 0;
    for (auto first = uses.rbegin(); first != uses.rend(); ++first) {
      sum += first->due_at(end);
      if ((sum - bucket.burst) * bucket.per > bucket.limit * (end - first->at + extra)) return true;
    }
    return false;
  }

  const World& world_;
  Oracle& oracle_;
  std::map<std::string, Bucket> buckets_;    // by UID: a RateLimit that is created again starts with its burst
  std::map<std::string, Request> requests_;  // by UID of the claim
  std::map<std::int64_t, Grant> grants_;     // by token
};

}  // namespace

std::unique_ptr<Promises> rate_promises(const World& world, Oracle& oracle) {
  return std::make_unique<RatePromises>(world, oracle);
}

}  // namespace konductor::sim
