#include "core/decision/decision.hpp"

#include "core/decision/reserving.hpp"
#include "core/decision/turns.hpp"
#include "core/model/pause.hpp"
#include "core/model/tokens.hpp"
#include "kube/values/resource_version.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

// A decision has three steps:
// 1. DecisionBuilder converts the claims into ClaimFacts, the form in which a plugin sees them. decide() shows all
//    claims. decide_on_first() begins with the head of the queue, and shows more if the plugin asks for more.
// 2. DecisionBuilder::finish() calls the plugin, and sorts its verdicts into grants and claims that were not served.
// 3. with_grants() gives each grant its token, and adds the grant to the ledger.
namespace konductor::core {
namespace {

ClaimFacts facts_of(const KnownClaim& known, const DecisionInput& input) {
  const Claim& claim = known.claim;
  ClaimFacts facts = stored_facts(claim);
  facts.deadline = input.deadline(known);
  facts.last_served = last_token_of(claim.metadata.name.ns, input.ledger.served);
  if (!claim.spec.pod_uid.empty()) facts.pod = known.notes.pod;
  return facts;
}

ClaimState state_of(const Claim& claim) {
  if (is_terminal(claim.status.phase)) return ClaimState::ended;
  if (!holds(claim.status.phase)) return ClaimState::waiting;
  return claim.status.phase == Phase::revoking ? ClaimState::revoking : ClaimState::granted;
}

class DecisionBuilder {
 public:
  DecisionBuilder(const DecisionInput& input, std::size_t claims) : input_(input) {
    for (const auto& entry : input.ledger.pending) pending_.emplace(entry.uid, &entry);
    facts_.reserve(claims);
    decision_.claims.reserve(claims);
  }

  /// Shows one claim to the plugin, unless it may not be served or exceeds `max_claims`.
  void add(KnownClaim& known) {
    ++decision_.looked_at;
    const Claim& claim = known.claim;
    // The plugin sees a claim only once the claim stores its participant, because the Pod that identifies the
    // participant may be gone after a restart of the operator.
    if (!input_.kind.participant_field.empty() && claim.participant.empty()) return;
    ClaimFacts facts = facts_of(known, input_);
    if (const auto* entry = take_pending(claim.metadata.uid)) {
      hold(facts, *entry);
    } else if (!try_admit(known, facts.state)) {
      return;
    }
    const bool is_over = facts.state == ClaimState::ended || known.notes.discarded;
    if (!is_over && facts.state == ClaimState::waiting) ++decision_.waiting;
    if (!is_over && facts.state != ClaimState::waiting) ++decision_.holding;
    facts_.push_back(facts);
    decision_.claims.push_back(&known);
  }

  /// Shows the first `count` waiting claims and the open claims behind them. The plugin sees only sums of the others.
  void add_first(const ClaimIndex& claims, std::size_t count, const ClaimView& view) {
    left_out_.held_units = claims.held_units();
    decision_.holding += claims.holding();
    const auto& waiting = claims.waiting();
    std::size_t next = 0;
    while (next < waiting.size() && decision_.waiting < count) add(*waiting[next++]);
    left_out_.from = facts_.size();
    if (next == waiting.size()) return;
    // The open claims further back are shown only because they need a verdict. The plugin must not grant them.
    std::size_t hidden = waiting.size() - next;
    for (auto open = claims.open_claims().lower_bound(waiting[next]); open != claims.open_claims().end(); ++open) {
      if ((*open)->claim.status.phase != Phase::pending) continue;
      add(**open);
      --hidden;
    }
    leave_out_waiting(hidden, view);
  }

  /// Shows the waiting claims outside of parked partitions, and the holders of their partitions. A partition with many
  /// holders is shown as a sum. If there are few partitions, all holders are shown (see KONDUCTOR_SHOW_PARTITIONS).
  void add_partitions(const ClaimIndex& claims, const ClaimView& view) {
    // Step 1: choose the waiting claims, and the partitions whose holders the plugin needs.
    ClaimIndex::Ordered shown;
    std::unordered_set<const Partition*> partitions;
    for (auto* known : claims.waiting()) {
      if (known->partition != nullptr && known->partition->is_parked) continue;
      shown.push_back(known);
      if (known->partition != nullptr) partitions.insert(known->partition);
    }
    const auto shown_waiting = shown.size();
    if (claims.partitions().size() <= few_in_partitions)
      for (const auto& [value, partition] : claims.partitions()) partitions.insert(&partition);
    // Step 2: add the holders of these partitions, or their sums. The units of a sum stay part of `held_units`.
    left_out_.held_units = claims.held_units();
    // NOLINTNEXTLINE(bugprone-nondeterministic-pointer-iteration-order): both lists are sorted below
    for (const auto* partition : partitions) {
      if (partition->holders.size() > few_in_partitions) {
        sums_.push_back({partition->value, partition->held_units});
      } else {
        shown.append_range(partition->holders);
        left_out_.held_units -= partition->held_units;
      }
    }
    // Step 3: merge the holders into the waiting claims, which are already in queue order.
    const auto holders = shown.begin() + static_cast<std::ptrdiff_t>(shown_waiting);
    std::ranges::sort(holders, shown.end(), ClaimIndex::ServedFirst{});
    std::ranges::inplace_merge(shown, holders, ClaimIndex::ServedFirst{});

    // Step 4: show the chosen claims, and count all others.
    facts_.reserve(shown.size());
    for (auto* known : shown) add(*known);
    decision_.holding += claims.holding() - (shown.size() - shown_waiting);  // add() has counted the shown holders
    finish_partitions(claims.waiting().size() - shown_waiting, view);
  }

  /// Shows the claims that KONDUCTOR_SEES_FIRST_OF_EACH names. It visits each claim, but that costs little beside
  /// passing a claim to the plugin and handling its verdict.
  void add_first_of_each(const ClaimIndex& claims, const ClaimView& view) {
    std::unordered_map<const Partition*, std::size_t> shown;  // how many claims that may wait
    std::size_t hidden = 0;
    for (auto* known : claims.all()) {
      const Partition* const partition = known->partition;
      if (known->claim.status.phase != Phase::pending) {
        if (partition == nullptr || partition->holders.size() <= few_in_partitions) add(*known);
      } else if (std::size_t& count = shown[partition]; count < few_in_partitions || known->open) {
        const std::size_t before = decision_.waiting;
        add(*known);
        if (known->claim.spec.wait) count += decision_.waiting - before;
      } else {
        ++hidden;
      }
    }
    for (const auto& [value, partition] : claims.partitions()) {
      if (partition.holders.size() <= few_in_partitions) continue;
      sums_.push_back({value, partition.held_units});
      left_out_.held_units += partition.held_units;
      decision_.holding += partition.holders.size();
    }
    finish_partitions(hidden, view);
  }

  /// Calls the plugin with the claims that were added. Call this once.
  Result<Decision> finish() {
    // The cache lacks the claims of the remaining pending grants. They count as held until they are provably deleted.
    for (const auto& [uid, entry] : pending_) hold(add_uncached_holder(uid, entry->claim), *entry);
    for (const auto& [key, units] : input_.held_without_claim) add_uncached_holder(key, key).units = units;
    Observation observation = observation_of(input_.primitive, input_.now);
    // observation_of() never gives a time before that of the stored state. Here the caller's time applies unchanged.
    observation.now = input_.now.time_since_epoch().count();
    observation.max_grants = input_.max_grants;
    observation.claims = facts_;
    observation.observed = input_.observed;
    observation.left_out = left_out_;
    observation.failures_in_a_row = input_.failures_in_a_row;
    auto plan = decide_with_reservations(input_.kind, observation);
    if (!plan) return std::unexpected(plan.error());
    decision_.plan = std::move(*plan);
    if (input_.pause != nullptr) apply_pause(decision_.plan, observation, *input_.pause);
    classify_verdicts();
    decision_.complete = input_.pause != nullptr || decision_.grants < input_.max_grants;
    decision_.now = input_.now;
    decision_.dates_grants = input_.kind.consumes();
    return std::move(decision_);
  }

 private:
  /// Returns whether the plugin may see a claim that has no pending grant, and counts the claim against `max_claims`.
  bool try_admit(const KnownClaim& known, ClaimState state) {
    const bool has_ended = state == ClaimState::ended;
    if (!has_ended && state != ClaimState::waiting) return true;  // the plugin always sees a holder
    if (has_ended && input_.kind.mode != Mode::counted) return false;
    if (!input_.may_be_served(known)) return false;
    if (has_ended || known.notes.discarded) {
      // Discarded claims come first in the queue, so they have their own limit. Under a shared limit, they would
      // displace the newer claims.
      ++discarded_or_ended_;
      return discarded_or_ended_ <= input_.max_claims;
    }
    if (decision_.waiting < input_.max_claims) return true;
    ++decision_.over_claim_limit;
    return false;
  }

  /// Adds a holder whose claim is not in the cache. The result is valid until the next claim is added.
  ClaimFacts& add_uncached_holder(std::string_view uid, std::string_view key) {
    decision_.claims.push_back(nullptr);
    ++decision_.holding;
    ClaimFacts& facts = facts_.emplace_back();
    facts.state = ClaimState::granted;
    facts.uid = uid;
    facts.key = key;
    return facts;
  }

  void finish_partitions(std::size_t hidden, const ClaimView& view) {
    std::ranges::sort(sums_, {}, &PartitionSum::value);
    left_out_.from = facts_.size();
    left_out_.is_partitioned = true;
    left_out_.partitions = sums_;
    leave_out_waiting(hidden, view);
  }

  /// Counts the `hidden` claims, which the plugin does not see, as waiting. Those with a pending grant do not wait.
  void leave_out_waiting(std::size_t hidden, const ClaimView& view) {
    if (hidden == 0) return;
    // add() has removed the grants of the shown claims from `pending_`, so a cached claim here is a hidden one.
    for (const auto& [uid, entry] : pending_) {
      const auto* known = view.known(entry->claim, entry->uid);
      if (known != nullptr && known->claim.status.phase == Phase::pending) --hidden;
    }
    decision_.waiting += hidden;
    left_out_.waiting = static_cast<std::int64_t>(hidden);
  }

  const PendingGrant* take_pending(const std::string& uid) {
    const auto found = pending_.empty() ? pending_.end() : pending_.find(uid);
    if (found == pending_.end()) return nullptr;
    const auto* entry = found->second;
    pending_.erase(found);
    return entry;
  }

  void classify_verdicts() {
    std::vector<const Verdict*> verdict_of(facts_.size(), nullptr);
    for (const auto& verdict : decision_.plan.verdicts) verdict_of[verdict.claim] = &verdict;
    for (std::size_t i = 0; i < facts_.size(); ++i) {
      if (facts_[i].state != ClaimState::waiting) continue;
      if (verdict_of[i] != nullptr && is_grant(*verdict_of[i])) {
        ++decision_.grants;
      } else {
        decision_.unserved.emplace_back(decision_.claims[i], verdict_of[i]);
      }
    }
  }

  /// Makes a claim look as it will once its pending grant is published.
  static void hold(ClaimFacts& facts, const PendingGrant& entry) {
    if (facts.state != ClaimState::revoking) facts.state = ClaimState::granted;
    if (facts.outcome != grant_unused) facts.units = entry.units;
    facts.intent = Intent::acquire;
    facts.token = entry.token;
    facts.given = entry.given;
    facts.reason = {};
  }

  const DecisionInput& input_;
  std::map<std::string_view, const PendingGrant*> pending_;  // by UID: the grants whose claims add() has not seen yet
  std::vector<ClaimFacts> facts_;
  std::size_t discarded_or_ended_ = 0;
  std::vector<PartitionSum> sums_;
  LeftOut left_out_;
  Decision decision_;
};

Result<Decision> decide_on_partitions(const DecisionInput& input, const ClaimIndex& claims, const ClaimView& view) {
  DecisionBuilder builder(input, /*claims=*/0);
  builder.add_partitions(claims, view);
  return builder.finish();
}

}  // namespace

bool is_grant(const Verdict& verdict) noexcept {
  return verdict.kind == VerdictKind::grant || verdict.kind == VerdictKind::grant_consume;
}

bool is_refusal(const Verdict* verdict) noexcept {
  return verdict != nullptr && verdict->kind == VerdictKind::deny;
}

std::string_view reason_of(const Verdict* verdict) noexcept {
  return verdict == nullptr || verdict->reason.empty() ? queued : std::string_view(verdict->reason);
}

PhaseChange waiting_of(const Verdict* verdict) {
  PhaseChange waits{Phase::pending, std::string(reason_of(verdict)), default_wait_message};
  if (verdict != nullptr && !verdict->message.empty()) waits.message = verdict->message;
  return waits;
}

PhaseChange denial_of(const Verdict* verdict) {
  // The default reason is for a claim with `wait: false` that the plugin has only told to wait.
  PhaseChange denial{Phase::denied, not_now, waiting_of(verdict).message};
  if (verdict == nullptr) return denial;
  const bool can_never_fit = verdict->reason == exceeds_limit;
  if (is_refusal(verdict) || can_never_fit) denial.reason = verdict->reason;
  constexpr std::int64_t us_per_second = 1'000'000;
  if (verdict->retry_after > 0) denial.retry_after_s = ((verdict->retry_after - 1) / us_per_second) + 1;  // rounded up
  return denial;
}

Ledger with_grants(Ledger ledger, const Decision& decision, std::uint64_t primitive_rv,
                   const ClaimView::Ordered& claims) {
  // Take the base before `seen` is raised below, because the floor of the first grant relies on `seen` still being the
  // primitive's first version.
  auto token = token_base(ledger, primitive_rv);
  // Holders that exist before the first grant come from a deleted primitive of this name, so this ledger never listed
  // them. Raise `seen` to the version of these holders, so that no later decision overlooks them.
  if (ledger.last_token == 0 && decision.grants > 0)
    for (const auto* known : claims)
      if (holds(known->claim.status.phase) &&
          known->claim.metadata.rv > kube::parse_resource_version(ledger.seen).value_or(0))
        ledger.seen = known->claim.metadata.resource_version;
  for (const auto& verdict : decision.plan.verdicts) {
    if (!is_grant(verdict) || decision.claims[verdict.claim] == nullptr) continue;
    const Claim& claim = decision.claims[verdict.claim]->claim;
    const bool consumed = verdict.kind == VerdictKind::grant_consume;
    ++token;
    PendingGrant grant{.claim = claim.metadata.key,
                       .uid = claim.metadata.uid,
                       .units = consumed ? 0 : claim.spec.units,
                       .token = token,
                       .rv = claim.metadata.resource_version,
                       .given = verdict.given,
                       .at = {},
                       .remainder = verdict.remainder,
                       .schedule = verdict.schedule};
    if (decision.dates_grants) grant.at = kube::to_rfc3339_micro(decision.now);
    ledger.pending.push_back(std::move(grant));
    ledger.last_token = token;
    if (!claim.crosses_namespaces()) continue;
    // The claim's Pods outlive the claim if its namespace is deleted, so the ledger remembers their units.
    ledger.across_namespaces = true;
    if (!consumed && claim.spec.units > 0 && claim.is_for_pods())
      ledger.held_elsewhere[claim.metadata.name.ns] += claim.spec.units;
  }
  return ledger;
}

Result<Decision> decide(const DecisionInput& input) {
  DecisionBuilder builder(input, input.claims.size());
  for (auto* known : input.claims) builder.add(*known);
  return builder.finish();
}

Result<Decision> decide_on_first(const DecisionInput& input, const ClaimView& view) {
  constexpr std::size_t growth = 16;  // each further attempt shows this many times more waiting claims
  const auto& claims = view.index(input.primitive.name);
  const auto waiting = claims.waiting().size();
  if (waiting > input.max_claims) return decide(input);  // only decide() finds the claims over the limit
  if (input.kind.sees_each_partition) {
    DecisionBuilder builder(input, /*claims=*/0);
    builder.add_first_of_each(claims, view);
    auto decision = builder.finish();
    if (decision && decision->plan.asks_for_all) return decide(input);
    return decision;
  }
  // The plugin answers each attempt with a final plan, or asks for more claims, for partitions, or for all claims.
  for (std::size_t count = std::max(1U, input.first_claims);; count *= growth) {
    DecisionBuilder builder(input, std::min(count, waiting));
    builder.add_first(claims, count, view);
    auto decision = builder.finish();
    if (decision && decision->plan.asks_for_partitions) decision = decide_on_partitions(input, claims, view);
    if (decision && decision->plan.asks_for_all) return decide(input);
    if (!decision || !decision->plan.asks_for_more || count >= waiting) return decision;
  }
}

void park_partitions(const Decision& decision) {
  ClaimIndex::Ordered parked;
  for (const auto& [known, verdict] : decision.unserved)
    if (verdict != nullptr && verdict->parks) parked.push_back(known);
  ClaimIndex::park(parked);
  // Keep a partition with a revocation unparked, so that decisions repeat the revocation until it is written.
  for (const auto& verdict : decision.plan.verdicts) {
    const auto* known = verdict.kind == VerdictKind::revoke ? decision.claims[verdict.claim] : nullptr;
    if (known != nullptr && known->partition != nullptr) known->partition->is_parked = false;
  }
}

ClaimFacts stored_facts(const Claim& claim) {
  constexpr std::int64_t highest_priority = 1'000'000;  // the CRDs' maximum, in case a plugin sorts the claims again
  const bool waits = claim.status.phase == Phase::pending;
  // If a holder reports that it has not used its grant, the plugin sees the units that the claim had requested.
  const bool uses_held_units = holds(claim.status.phase) && claim.spec.outcome != grant_unused;
  const std::int64_t units = uses_held_units ? claim.status.held_units : claim.spec.units;
  // A waiting claim for which units are reserved is first in the queue, whatever its own priority is.
  const std::int64_t priority = claim.status.is_reserved ? highest_priority : claim.spec.priority;
  const PodState pod = claim.spec.pod_uid.empty() ? PodState::none : PodState::unknown;
  const Intent intent = waits ? claim.spec.intent : Intent::acquire;
  std::string_view wait_reason;
  if (waits && claim.status.acknowledged) wait_reason = claim.status.reason;
  return {.state = state_of(claim),
          .uid = claim.metadata.uid,
          .key = claim.metadata.key,
          .holder = claim.spec.holder,
          .units = units,
          .priority = priority,
          .created = claim.queued_at(),
          .token = claim.status.token,
          .no_wait = !claim.spec.wait,
          .pod = pod,
          // The ABI reserves the next three fields, and the host does not fill them.
          .controller_kind = {},
          .controller_uid = {},
          .completion_index = -1,
          .outcome = claim.spec.outcome,
          .fields = claim.spec.fields,
          .participant = claim.participant,
          .granted_at = claim.status.granted_time,
          .successor = claim.spec.successor,
          .given = claim.status.given,
          .reason = wait_reason,
          .intent = intent,
          .work = claim.spec.work,
          .is_overtaken = claim.spec.is_overtaken,
          .is_irrevocable = claim.spec.is_irrevocable};
}

}  // namespace konductor::core
