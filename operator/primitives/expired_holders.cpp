#include "operator/primitives/expired_holders.hpp"

#include "core/decision/expired_holder.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"

#include <vector>

namespace konductor::engine {
namespace {

std::pair<std::string, std::string> name_and_uid_of_pod(const core::Claim& claim) {
  return {claim.metadata.name.ns + "/" + claim.spec.pod_name, claim.spec.pod_uid};
}

}  // namespace

void ExpiredHolders::update(Entry& entry, const core::Claim& claim, kube::MonoTime now) {
  const std::string& uid = claim.metadata.uid;
  const auto lifetime = entry.primitive ? entry.primitive->lifetime : core::ClaimLifetime::unspecified;
  // Report only a running Pod that has not acquired again. A client that chose a TTL itself stops its work in time.
  const bool must_report = core::has_expired_by_default(claim, use_.kind, lifetime) &&
                           use_.pods.is_in_watch(claim.spec.pod_uid) && !replaced_.contains(uid);
  if (!must_report) {
    drop(uid);
    return drop_replaced(entry, claim, now);
  }
  const Pod pod = name_and_uid_of_pod(claim);
  const bool is_new = records_.emplace(uid, Record{entry.name, pod, claim.metadata.key}).second;
  if (!is_new) return;
  auto& of_pod = pods_[entry.name][pod];
  of_pod.insert(uid);
  if (of_pod.size() > 1) return;
  // A new leader may have reconciled the Pod's later claim first.
  for (const auto* other : use_.claims.of_pod(claim.spec.pod_uid))
    if (other->claim.spec.primitive == entry.name) drop_replaced(entry, other->claim, now);
}

/// Drops the expired claims of a Pod that holds again, by the claim `held`. kondctl deletes its expired claim when it
/// acquires again, but other clients may create a claim with a new name.
void ExpiredHolders::drop_replaced(Entry& entry, const core::Claim& held, kube::MonoTime now) {
  const auto pods = pods_.find(entry.name);
  if (pods == pods_.end() || !core::holds(held.status.phase)) return;
  const auto pod = pods->second.find(name_and_uid_of_pod(held));
  if (pod == pods->second.end()) return;
  const std::vector<std::string> uids(pod->second.begin(), pod->second.end());  // drop() changes the set
  for (const std::string& uid : uids) {
    auto* expired = use_.claims.known(records_.at(uid).claim_key, uid);
    if (expired == nullptr || !core::is_acquired_again(expired->claim, held, use_.kind)) continue;
    replaced_.insert(uid);
    drop(uid);
    entry.due.add(*expired, now);  // its next reconcile may now delete it
  }
}

bool ExpiredHolders::try_release_record(const core::Claim& claim) {
  const auto found = records_.find(claim.metadata.uid);
  if (found == records_.end()) return true;
  const auto& claims_of_pod = pods_.at(found->second.primitive).at(found->second.pod);
  if (claims_of_pod.size() == 1) return false;
  drop(claim.metadata.uid);
  return true;
}

void ExpiredHolders::forget_claim(const std::string& uid) {
  drop(uid);
  replaced_.erase(uid);
}

void ExpiredHolders::drop(const std::string& uid) {
  const auto found = records_.find(uid);
  if (found == records_.end()) return;
  const Record& record = found->second;
  auto& pods = pods_.at(record.primitive);
  pods.at(record.pod).erase(uid);
  if (pods.at(record.pod).empty()) pods.erase(record.pod);
  if (pods.empty()) pods_.erase(record.primitive);
  records_.erase(found);
}

void ExpiredHolders::add_condition(const core::Primitive& primitive, core::ShownStatus& shown) const {
  if (const auto pods = pods_.find(primitive.name); pods != pods_.end()) {
    std::vector<std::string> names;
    for (const auto& [pod, uids] : pods->second) {
      if (names.size() == core::max_named_expired_holders) break;
      names.push_back(pod.first);
    }
    shown.conditions.push_back({core::holder_expired, core::ConditionStatus::true_, core::pod_still_running_reason,
                                core::about_expired_holders(use_.kind, names, pods->second.size())});
  } else if (core::says_true(primitive, core::holder_expired)) {
    shown.conditions.push_back({core::holder_expired, core::ConditionStatus::false_, core::no_such_pod_reason,
                                "no Pod is known to outlive its claim"});
  }
}

}  // namespace konductor::engine
