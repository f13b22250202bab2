// The order in which waiting claims are served.
#include "core/model/intent.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"
#include "tests/sim/oracle.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <tuple>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

constexpr std::chrono::seconds slack{2};

std::int64_t asked_priority(const Json& primitive, const Json& claim) {
  return kube::integer_at(claim, "spec.priority").value_or(kube::integer_at(primitive, "spec.priority").value_or(0));
}

// Stated a second time, without a look at the operator's order: priority, age, the priority as asked (where a cap made
// two equal), name.
auto rank(const Json& claim, std::int64_t priority, std::int64_t asked_priority) {
  return std::tuple{-priority, request_time(claim), -asked_priority,
                    text_in(claim, "metadata", "namespace") + "/" + text_in(claim, "metadata", "name")};
}

// After the server's clock was set back, a new claim looks older than its primitive and must be bound first. If the
// server refuses that, only the first grant waits: docs/internals/grant-protocol.md.
bool is_left_unbound(const Json& primitive, const Json& claim) {
  return kube::integer_at(primitive, "status.ledger.lastToken").value_or(0) != 0 &&
         text_in(claim, "status", "primitiveUID").empty() &&
         text_in(claim, "metadata", "creationTimestamp") < text_in(primitive, "metadata", "creationTimestamp");
}

}  // namespace

kube::WallTime request_time(const Json& claim) {
  const kube::WallTime created = kube::parse_rfc3339(text_in(claim, "metadata", "creationTimestamp")).value();
  const auto asked = kube::parse_rfc3339(text_in(claim, "spec", "requestedAt"));
  const kube::WallTime last = created + std::chrono::microseconds{999'999};
  return asked ? std::clamp(kube::WallTime{*asked}, created, last) : last;
}

kube::WallTime work_time(const Json& claim) {
  const auto said = kube::parse_rfc3339(kube::annotation_at(claim, core::work_annotation));
  return said ? std::min(kube::WallTime{*said}, request_time(claim)) : request_time(claim);
}

// Where priorities grow: as the sender may have taken them, whose idea of the server's time is not exact.
std::int64_t Oracle::priority_of(const Json& primitive, const Json& claim, kube::WallTime now) const {
  if (!kind_.priority) return asked_priority(primitive, claim);
  return kind_.priority(primitive.at("spec"), claim, now);
}

bool Oracle::comes_before(const Json& primitive, const Json& claim, const Json& other, kube::WallTime now) const {
  return rank(claim, priority_of(primitive, claim, now), asked_priority(primitive, claim)) <
         rank(other, priority_of(primitive, other, now), asked_priority(primitive, other));
}

bool Oracle::may_be_passed(const Commit& commit, const Json& waiter) {
  const std::string uid = text_in(waiter, "metadata", "uid");
  const kube::NamespacedName name{text_in(waiter, "metadata", "namespace"), text_in(waiter, "metadata", "name")};
  return created_at_[uid] > senders_view || pod_is_dead(waiter) || is_left_unbound(*commit.before, waiter) ||
         commit.elapsed - last_sign(uid, senders_view) >= ttl_of(waiter) || !waiter.at("spec").value("wait", true) ||
         kind_.never_fits(commit.after->at("spec"), waiter) || (sender_is_busy_with && sender_is_busy_with(name)) ||
         // The sender may not have known yet that this namespace is allowed.
         name.ns != commit.object.ns;
}

void Oracle::check_turn(const Commit& commit, const Json& served, const Json& waiter) {
  if (kind_.line_of(served) != kind_.line_of(waiter)) return;
  const std::string both = text_in(served, "metadata", "namespace") + "/" + text_in(served, "metadata", "name") +
                           " is served before " + text_in(waiter, "metadata", "name");
  if (kind_.newest_wins) {
    const bool is_neighbour = text_in(served, "metadata", "namespace") == text_in(waiter, "metadata", "namespace");
    if (is_neighbour && work_time(waiter) > work_time(served)) violated(commit, both + ", which is newer");
    return;
  }
  const Json& primitive = *commit.after;
  if (rank(waiter, priority_of(primitive, waiter, sent_at - slack), asked_priority(primitive, waiter)) <
      rank(served, priority_of(primitive, served, sent_at + slack), asked_priority(primitive, served)))
    violated(commit, both + ", which came first");
}

void Oracle::check_order(const Commit& commit, const std::vector<Json>& added) {
  if (!kind_.in_order || senders_view == 0) return;
  std::set<std::string> in_ledger;
  for (const Json& entry : pending_of(commit.after)) in_ledger.insert(entry.at("uid").get<std::string>());
  for (const ObjectPtr& waiter : waiting(commit.object)) {
    if (in_ledger.contains(text_in(*waiter, "metadata", "uid")) || may_be_passed(commit, *waiter)) continue;
    for (const Json& entry : added) {
      if (const ObjectPtr served = claim_of(entry)) check_turn(commit, *served, *waiter);
    }
  }
}

}  // namespace konductor::sim
