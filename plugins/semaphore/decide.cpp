#include "semaphore/decide.hpp"

#include "order/line.hpp"
#include "semaphore/reasons.hpp"

#include <algorithm>
#include <limits>
#include <unordered_map>

// One decision of a Semaphore has these steps:
// 1. order::Line puts the waiting claims into the order in which they are served.
// 2. serve() grants permits from the head of that line, until a claim does not fit. Keys applies spec.perKey meanwhile.
// 3. If the result depends on claims that the host has left out, the decision stops and asks for more claims.
// 4. waits_of() gives each remaining claim the reason why it waits.
//
// Invariant: a grant never raises the permits in use above spec.permits.
//
// Example: the limit is 5, a holder has 2 permits, and the claims A, B and C request 2, 2 and 1. A is granted, and B
// does not fit. C would fit, but waits behind B, because otherwise small claims could keep B waiting for ever.
//
// If keys or namespaces take turns, each release changes the line. The permits that were left free for B would then go
// to a key that now holds fewer than B's key. So the decision names B, and B stays first in later decisions.
namespace konductor::semaphore {
namespace {

constexpr std::int64_t unbounded = std::numeric_limits<std::int64_t>::max();

/// Both values are not negative. A saturated sum is certainly above the limit.
std::int64_t saturating_add(std::int64_t a, std::int64_t b) {
  return a > unbounded - b ? unbounded : a + b;
}

struct Served {
  std::vector<std::size_t> grants;
  std::int64_t in_use = 0;
  bool cut_short = false;                // max_grants ended the decision too early
  bool reached_end = false;              // the line ended while permits were free
  std::optional<std::size_t> too_large;  // the claim that did not fit into the permits that are still free
};

/// Grants permits from the head of the line, until a claim does not fit. The line may contain holders, which are
/// skipped. If Keys::admit() refuses a claim, only the later claims of the same key wait behind it.
Served serve(std::int64_t limit, std::span<const ClaimIn> claims, const order::Line& line, std::size_t max_grants,
             const LeftOut& left_out, Keys& keys) {
  Served served;
  served.in_use = left_out.units;
  for (const ClaimIn& claim : claims)
    if (claim.holds) served.in_use = saturating_add(served.in_use, units_of(claim));
  const std::size_t end = left_out.waiting == 0 ? line.size() : std::min(line.size(), left_out.from);
  std::size_t position = 0;
  for (; position < end && served.in_use < limit; ++position) {
    if (!keys.admit(line[position])) continue;
    const std::size_t i = line[position];
    const std::int64_t units = units_of(claims[i]);
    if (claims[i].holds || units > limit) continue;
    if (units > limit - served.in_use) {
      if (claims[i].no_wait) continue;
      served.too_large = i;
      break;
    }
    if (served.grants.size() >= max_grants) {
      served.cut_short = true;
      break;
    }
    served.grants.push_back(i);
    served.in_use += units;
    keys.take(i);
  }
  served.reached_end = position == end && served.in_use < limit;
  return served;
}

std::string permits_text(std::int64_t count) {
  return std::to_string(count) + (count == 1 ? " permit" : " permits");
}

std::string denial_message(std::int64_t units, const Status& status, std::size_t ahead) {
  std::string message = "asks for " + permits_text(units) + ", and " + std::to_string(status.in_use) + " of " +
                        std::to_string(status.permits) + " are in use";
  if (ahead > 0) message += "; " + std::to_string(ahead) + (ahead == 1 ? " waits" : " wait") + " before it";
  return message;
}

std::string exceeding_message(std::int64_t units, std::int64_t limit) {
  return "asks for " + permits_text(units) + ", and the limit is " + std::to_string(limit);
}

/// `ahead` is the number of earlier claims that the claim must not overtake.
Wait wait_of(std::size_t index, const ClaimIn& claim, const Status& status, std::size_t ahead, bool with_message) {
  const std::int64_t units = units_of(claim);
  Wait wait{.claim = index, .reason = waiting, .message = {}};
  if (status.permits == 0) {
    wait.reason = paused;
    if (with_message) wait.message = "paused: its limit is 0 permits";
  } else if (units > status.permits) {
    wait.reason = exceeds_limit;
    if (with_message) wait.message = exceeding_message(units, status.permits);
  } else if (with_message && claim.no_wait) {  // the host never updates the message of a claim that waits
    wait.message = denial_message(units, status, ahead);
  }
  return wait;
}

/// Returns why the key keeps a claim waiting. Returns nothing if it does not, or if spec.permits rules the claim out.
std::optional<Wait> wait_for_key(std::size_t index, const ClaimIn& claim, const Spec& spec, Keys& keys) {
  // line_up() also counts the claim against its key for the later claims, so it must come before any return.
  const bool fits_key = keys.line_up(index);
  if (units_of(claim) > spec.permits) return std::nullopt;
  if (keys.is_paused(index))
    return Wait{index, key_paused, "its key is paused: perKey.overrides gives it 0 permits", /*parks=*/true};
  if (keys.exceeds(index)) {
    const char* whose = spec.per_key->overrides.empty() ? " for each key" : " for its key";
    return Wait{index, exceeds_limit, exceeding_message(units_of(claim), keys.limit_of(index)) + whose};
  }
  if (keys.is_tied(index))
    return Wait{index, order_unknown,
                "other work for its key was created in the same second, and it is not known which is newer. Neither "
                "displaces the other, so check which one runs last"};
  if (keys.is_announced(index)) return Wait{index, announced, "its work waits for another need first"};
  if (fits_key) return std::nullopt;
  // Do not park a claim whose wait can end without a change of the spec or of a claim of its key: when a holder with an
  // unknown key leaves, or when aging moves a fitting claim ahead.
  const bool parks = !keys.has_unknown_holders() && (spec.order.priority_aging <= 0 || !keys.fits(index));
  return Wait{index, key_busy, "other claims of its key come first", parks};
}

bool blocks(const ClaimIn& claim, std::int64_t limit) {
  return !claim.no_wait && units_of(claim) <= limit;
}

/// Returns when aging will bring a claim that fits to the head of the line. Grants and a new first claim also change
/// the turns, but the host decides again after it has stored them.
std::optional<std::int64_t> next_grant_by_aging(const Spec& spec, std::span<const ClaimIn> claims,
                                                const Decision& decision, const Keys& keys, std::int64_t now) {
  if (spec.order.priority_aging <= 0 || decision.status.available == 0) return std::nullopt;
  std::vector<std::size_t> in_line;
  for (const Wait& wait : decision.waits)
    if (blocks(claims[wait.claim], spec.permits) && keys.fits(wait.claim) && !keys.is_announced(wait.claim))
      in_line.push_back(wait.claim);
  return order::next_to_fit(spec.order, claims, in_line, decision.status.available, now);
}

std::vector<Wait> waits_of(const Spec& spec, std::span<const ClaimIn> claims, const order::Line& line,
                           const Served& served, const Status& status, std::size_t max_messages, Keys& keys) {
  std::vector<Wait> waits;
  waits.reserve(static_cast<std::size_t>(status.waiting));
  auto grant = served.grants.begin();  // the grants are in the order of the line, so one pass finds them all
  std::size_t ahead = 0;
  for (std::size_t position = 0; position < line.size(); ++position) {
    const std::size_t i = line[position];
    if (grant != served.grants.end() && *grant == i) {
      ++grant;
      continue;
    }
    const ClaimIn& claim = claims[i];
    if (claim.holds || keys.is_denied(i)) continue;
    if (auto wait = wait_for_key(i, claim, spec, keys)) {
      waits.push_back(std::move(*wait));
      continue;
    }
    const bool with_message = claim.no_wait || waits.size() < max_messages;
    waits.push_back(wait_of(i, claim, status, ahead, with_message));
    if (blocks(claim, status.permits)) ++ahead;
  }
  return waits;
}

/// Returns the claims with the fields that the turns need from `keys` and `sums`.
std::vector<ClaimIn> with_turn_fields(std::span<const ClaimIn> claims, const Keys& keys, std::span<const KeySum> sums) {
  std::unordered_map<std::string_view, std::int64_t> left_out;
  for (const KeySum& sum : sums) left_out.emplace(sum.key, sum.units);
  std::vector<ClaimIn> completed(claims.begin(), claims.end());
  for (std::size_t i = 0; i < completed.size(); ++i) {
    ClaimIn& claim = completed[i];
    if (claim.holds) continue;
    if (const auto sum = left_out.find(claim.key); sum != left_out.end()) claim.key_left_out = sum->second;
    claim.is_ungrantable = keys.is_denied(i) || keys.is_announced(i) || keys.is_paused(i) || keys.exceeds(i);
    claim.is_key_full = !keys.fits(i);
    if (claim.is_ungrantable || claim.is_key_full) claim.stays_first = false;
  }
  return completed;
}

/// Returns the claim that stays first in the next decision. The previous one also stays if a higher priority has taken
/// the permits that were left free for it.
std::optional<std::size_t> next_first(const Spec& spec, std::span<const ClaimIn> claims, const Served& served,
                                      std::span<const Wait> waits, const Keys& keys) {
  if (served.too_large) return served.too_large;
  const auto found = std::ranges::find_if(claims, &ClaimIn::stays_first);
  if (found == claims.end() || found->holds || !blocks(*found, spec.permits)) return std::nullopt;
  const auto first = static_cast<std::size_t>(found - claims.begin());
  if (std::ranges::contains(served.grants, first) || keys.is_denied(first) || !keys.fits(first)) return std::nullopt;
  // The host may leave a parked claim out of the next decision.
  const auto wait = std::ranges::find(waits, first, &Wait::claim);
  if (wait != waits.end() && wait->parks) return std::nullopt;
  return first;
}

Phase phase_of(std::int64_t limit, std::int64_t in_use) {
  if (limit == 0) return Phase::paused;
  return in_use > limit ? Phase::draining : Phase::ready;
}

void set_ready_condition(const Spec& spec, Decision& decision) {
  switch (decision.status.phase) {
    case Phase::paused:
      decision.ready_reason = paused;
      decision.ready_message = "permits is 0: nothing is granted until it is raised";
      return;
    case Phase::draining:
      decision.ready_reason = draining_reason;
      decision.ready_message = "usage is above the limit of " + permits_text(decision.status.permits) +
                               "; nothing is granted until enough permits are released";
      return;
    case Phase::ready:
      decision.ready_reason = serving_reason;
      decision.ready_message = "serves up to " + permits_text(decision.status.permits) + " at a time";
      if (spec.per_key) decision.ready_message += ", and " + std::to_string(spec.per_key->permits) + " for each key";
      if (const auto excess = find_override_warning(spec)) decision.ready_message += "; " + *excess;
      return;
  }
}

/// The denial of a `no_wait` claim says how many claims are ahead. So the decision needs any left-out claims before it.
bool has_no_wait_claim_behind(std::span<const ClaimIn> claims, const LeftOut& left_out) {
  const auto behind = claims.subspan(std::min(left_out.from, claims.size()));
  return std::ranges::any_of(behind, [](const ClaimIn& claim) { return !claim.holds && claim.no_wait; });
}

}  // namespace

std::optional<std::string> find_override_warning(const Spec& spec) {
  if (!spec.per_key || spec.permits == 0) return std::nullopt;
  for (const auto& [key, count] : spec.per_key->overrides)
    if (count > spec.permits)
      return "the override of the key " + key + " is above the total, so it never gets that much";
  return std::nullopt;
}

Decision decide(const Spec& spec, std::span<const ClaimIn> claims, const Limits& limits, std::int64_t now,
                const LeftOut& left_out, std::span<const KeyIn> keyed) {
  const std::int64_t limit = spec.permits;
  // A claim above the limit uses no turn. With a limit of 0 that would apply to every claim, so a
  // paused Semaphore orders its line as if all claims could be granted.
  const std::int64_t max_units = limit > 0 ? limit : unbounded;
  Keys keys(spec, claims, keyed, left_out.keys);
  std::vector<ClaimIn> completed;
  if (spec.order.has_turns()) {
    completed = with_turn_fields(claims, keys, left_out.keys);
    claims = completed;
  }
  const order::Line line(spec.order, claims, now, max_units);
  Served served = serve(limit, claims, line, limits.max_grants, left_out, keys);
  const auto holding = std::ranges::count_if(claims, &ClaimIn::holds);

  Decision decision;
  const bool is_queue_cut = left_out.waiting > 0 && !left_out.is_by_key;
  // A left-out claim matters if it could get a free permit, or if the spec's order could move it forward.
  if (is_queue_cut && (served.reached_end || !line.is_input_order() || has_no_wait_claim_behind(claims, left_out))) {
    decision.needs_more = true;
    return decision;
  }
  decision.denials = keys.denials();
  decision.replaced = keys.replaced();
  const auto resolved = std::ssize(served.grants) + std::ssize(decision.denials);
  decision.status = {.phase = phase_of(limit, served.in_use),
                     .permits = limit,
                     .in_use = served.in_use,
                     .available = std::max<std::int64_t>(limit - served.in_use, 0),
                     .waiting = left_out.waiting + std::ssize(claims) - holding - resolved};
  if (!served.cut_short) {
    decision.waits = waits_of(spec, claims, line, served, decision.status, limits.max_messages, keys);
    decision.look_again_at = next_grant_by_aging(spec, claims, decision, keys, now);
  }
  if (spec.order.has_turns()) decision.stays_first = next_first(spec, claims, served, decision.waits, keys);
  decision.grants = std::move(served.grants);
  set_ready_condition(spec, decision);
  return decision;
}

}  // namespace konductor::semaphore
