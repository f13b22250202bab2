#include "ratelimit/decide.hpp"

#include "ratelimit/buckets.hpp"
#include "ratelimit/messages.hpp"
#include "ratelimit/reasons.hpp"

#include <konductor/json.hpp>
#include <konductor/text.hpp>
#include <konductor/time.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <unordered_map>

// A claim does one of three things:
// - It takes spec.count units (takes_units()). Only such claims queue. A grant consumes the units, so there are no
//   holders. With spec.upTo, the grant can have a schedule of further units (see Buckets::schedule()).
// - It pauses the RateLimit or one key for the duration spec.pause, as after an HTTP 429.
// - It charges spec.charge units that the work has already spent. Use beyond the burst is a debt.
//
// A decision refills the buckets up to the present, serves the pauses and charges, and then serves the queue.
namespace konductor::ratelimit {
namespace {

using plugin::Claim;
using plugin::Input;
using plugin::Sink;

/// Returns whether an earlier decision has let the claim wait, which the reason in the claim's status shows. Such a
/// claim keeps waiting if perKey is set or removed, and counts only against the total. The host, not this plugin,
/// writes the reason UnitsReserved, while it keeps units aside for a workload that also waits for other primitives.
bool was_accepted(const Claim& claim) {
  constexpr std::string_view waiting_reasons =
      "Throttled KeyThrottled KeyPaused TooManyKeys Paused ExceedsLimit UnitsReserved";
  return !plugin::one_of(waiting_reasons, claim.reason()).empty();
}

/// Denies a claim that does not fit the spec. Returns false for any other claim.
bool deny_if_invalid(const Claim& claim, const Spec& spec, const Sink& sink) {
  const auto deny = [&](std::string_view reason, const std::string& message) {
    sink.deny(claim.index(), reason, message);
    return true;
  };
  const auto pause = claim.duration(pause_field);
  const auto charge = claim.integer(charge_field);
  if (charge && (*charge < 0 || pause || count_of(claim) > 1))
    return deny(invalid_charge_reason,
                "spec.charge must be at least 0, and spec.count or spec.pause needs a claim of its own");
  if (charge && !spec.max_debt)
    return deny(charge_not_allowed_reason,
                "no claim may charge the rate limit; to allow that, set spec.maxDebt (--max-debt)");
  if (pause && spec.max_pause == 0)
    return deny(pause_not_allowed_reason,
                "no claim may pause the rate limit; to allow that, set spec.maxPause (--max-pause)");
  if (pause > spec.max_pause && !claim.boolean(truncate_field).value_or(false))
    return deny(pause_too_long_reason, "a pause may last at most " + spec.max_pause_text +
                                           "; ask for a shorter one, or raise spec.maxPause (--max-pause)");
  if (takes_units(claim) && was_accepted(claim)) return false;
  const bool has_key = claim.string(key_field).has_value();
  if (has_key && !spec.per_key)
    return deny(KONDUCTOR_KEY_UNEXPECTED,
                "the claim has a key, but the rate limit has no perKey; set spec.perKey, or leave the key out");
  // A pause needs no key, because without a key it pauses the whole RateLimit.
  if (!has_key && spec.per_key && !pause)
    return deny(key_missing_reason,
                "the rate limit has perKey, so each claim needs a key; name one with --key, spec.key, or the "
                "annotation sync.konductor.io/key of a Job. In a list of several, write ratelimit/NAME,key=KEY");
  return false;
}

/// Lets a claim wait if it cannot be granted until the spec is edited. Returns false for any other claim.
bool wait_if_ungrantable(const Claim& claim, const Spec& spec, const Sink& sink) {
  const bool is_by_key = key_of(claim, spec) && spec.per_key->burst < spec.total.burst;
  const std::int64_t burst = is_by_key ? spec.per_key->burst : spec.total.burst;
  if (count_of(claim) > burst) {
    sink.wait(claim.index(), exceeds_limit_reason,
              "asks for " + std::to_string(count_of(claim)) + " at once, and the burst is " + std::to_string(burst) +
                  (is_by_key ? " for each key" : ""));
    return true;
  }
  if (spec.total.limit == 0) sink.wait(claim.index(), paused_reason, "paused: its limit is 0");
  return spec.total.limit == 0;
}

std::string end_text(std::int64_t pause_end) {
  constexpr std::int64_t last_time = 253'402'300'799 * second;  // of the year 9999
  return plugin::time_text(std::min(pause_end, last_time));
}

std::string too_many_keys() {
  return std::to_string(max_keys) + " keys have used a part of their burst, and more cannot be remembered";
}

/// The waiting claims among which schedules divide the refill.
struct Competition {
  std::int64_t for_total = 0;  // a key counts once, and only if its own bucket lets a claim pass
  std::unordered_map<KeyDigest, std::int64_t> for_key;
};

/// Returns nothing if no claim requests a schedule.
std::optional<Competition> competition_in(const Input& input, const Spec& spec, const Buckets& buckets) {
  const auto requests_schedule = [](const Claim& claim) { return claim.waits() && claim.integer(up_to_field); };
  if (std::ranges::none_of(input, requests_schedule)) return std::nullopt;
  Competition competition{input.left_out_waiting(), {}};
  for (const Claim claim : input) {
    if (!claim.waits() || !takes_units(claim) || count_of(claim) > spec.total.burst) continue;
    const auto key = key_of(claim, spec);
    if (!key) {
      ++competition.for_total;
    } else if (spec.per_key && count_of(claim) <= spec.per_key->burst) {
      const bool is_first_of_key = ++competition.for_key[*key] == 1;
      if (is_first_of_key && buckets.of(*key).has(count_of(claim))) ++competition.for_total;
    }
  }
  return competition;
}

/// One pass over the queue, in which serve() grants, denies or delays each claim. The public fields say what has
/// happened. A claim for units must pass two buckets: first that of its key, and then the total.
///
/// Invariants, for the claims that take units:
/// 1. A claim is granted only if both buckets have its units, and a claim that waits takes units from neither.
/// 2. No claim overtakes a waiting claim of its key. `queued_units_` has the units of the key's claims that wait for
///    either bucket, and the key's bucket must cover these units as well as those of the claim.
/// 3. No claim overtakes a claim that waits for the total, because such a claim sets `is_blocked`. A claim that waits
///    for its key does not set `is_blocked`, so a throttled key delays no other key.
/// A `no_wait` claim and a claim for more than the burst block no other claim.
///
/// Example: the total has 3 units left, and the keys a and b have 2 each. The queue is a1 a2 a3 b1 b2 b3, and each
/// claim requests one unit. The claims a1 and a2 are granted, and a3 waits as KeyThrottled. The claim b1 overtakes a3,
/// and takes the last unit of the total, so b2 waits as Throttled. The claim b3 waits as KeyThrottled, because the one
/// unit that its key has left does not cover both b2 and b3.
class Pass {
 public:
  Pass(const Input& input, const Spec& spec, Buckets& buckets, const Sink& sink)
      : input_(input),
        spec_(spec),
        buckets_(buckets),
        sink_(sink),
        competition_(competition_in(input, spec, buckets)) {}

  std::size_t grants = 0;
  std::size_t denials = 0;
  bool is_blocked = false;    // a claim waits for the total; none overtakes it, or large claims would starve
  bool is_cut_short = false;  // this decision has reached max_grants
  std::optional<Buckets::Eviction> eviction;  // set if a new key waits for this key to leave the state
  bool has_remainder = false;                 // maxDebt has cut a charge
  bool has_uncharged_key = false;             // the state was too full to record a key's charge

  void serve(const Claim& claim) {
    if (is_cut_short) return;
    if (deny_if_invalid(claim, spec_, sink_)) {
      ++denials;
      return;
    }
    const auto key = key_of(claim, spec_);
    if (const auto pause = claim.duration(pause_field)) {
      if (key && !admit_key(claim, *key)) return;
      if (try_grant(claim)) start_pause(claim, key, *pause);
      return;
    }
    if (const auto units = claim.integer(charge_field)) {
      if (!try_grant(claim)) return;
      if (*units > 0) charge(key, *units);
      return;
    }
    if (wait_if_ungrantable(claim, spec_, sink_)) return;
    if (key && !admit_key(claim, *key)) return;
    if (key && !admit_units(claim, *key)) return;
    // The host may omit claims from a long queue. A claim behind omitted ones may be told to wait, but not granted.
    if (is_blocked || claim.index() < input_.left_out_from()) serve_from_total(claim, key);
  }

 private:
  void serve_from_total(const Claim& claim, std::optional<KeyDigest> key) {
    const std::int64_t count = count_of(claim);
    const Bucket total = buckets_.total();
    if (!is_blocked && total.has(count)) {
      if (!try_grant(claim)) return;
      buckets_.take(key, count);
      add_schedule(claim, key);
    } else if (!is_blocked && claim.no_wait()) {
      reject_no_wait(claim, throttled_reason, /*key=*/std::nullopt, total.time_when_has(count));
    } else {
      sink_.wait(claim.index(), throttled_reason, "the rate does not allow it yet");
      // Only the first claim that waits for the total sets the time of the next decision.
      if (!is_blocked) sink_.look_again_at(total.time_when_has(count));
      if (key && !claim.no_wait()) queued_units_[*key] += count;
      is_blocked = true;
    }
  }

  /// Returns whether it has granted the claim.
  bool try_grant(const Claim& claim) {
    is_cut_short = grants == input_.max_grants();
    if (is_cut_short) return false;
    sink_.grant_consume(claim.index());
    ++grants;
    return true;
  }

  /// Only the start of a pause gets an Event, because each worker that gets a 429 response extends the pause. A
  /// decision may have only a few Events, so only its first key gets one.
  void start_pause(const Claim& claim, std::optional<KeyDigest> key, std::int64_t duration) {
    const bool was_paused = buckets_.pause_end(key).has_value();
    buckets_.pause(key, std::clamp(duration, min_pause_duration, spec_.max_pause));
    const auto end = buckets_.pause_end(key);
    if (was_paused || !end || (key && has_announced_key_)) return;
    if (!key)
      return sink_.event(KONDUCTOR_EVENT_NORMAL, paused_reason, "a claim has paused it until " + end_text(*end));
    has_announced_key_ = true;
    constexpr std::size_t max_key_bytes = 256;
    const std::string name = plugin::one_line(std::string(claim.string(key_field).value_or("")), max_key_bytes);
    sink_.event(KONDUCTOR_EVENT_NORMAL, key_paused_reason,
                "a claim has paused the key " + name + " until " + end_text(*end));
  }

  void add_schedule(const Claim& claim, std::optional<KeyDigest> key) {
    const std::int64_t up_to = claim.integer(up_to_field).value_or(0);
    if (!competition_ || up_to <= count_of(claim) || !sink_.takes_schedules()) return;
    const Buckets::Shares shares{competition_->for_total, key ? competition_->for_key[*key] : 1};
    if (const auto schedule = buckets_.schedule(key, up_to - count_of(claim), shares))
      sink_.schedule(schedule->units, schedule->interval_nanoseconds);
  }

  /// The units are already spent. So the total and the key are charged independently, each up to its maxDebt.
  void charge(std::optional<KeyDigest> key, std::int64_t units) {
    std::int64_t rest = buckets_.charge(/*key=*/std::nullopt, units);
    if (key && buckets_.can_track(*key)) {
      rest = std::max(rest, buckets_.charge(key, units));
    } else if (key) {
      has_uncharged_key = true;
    }
    sink_.remainder(rest);
    has_remainder = has_remainder || rest > 0;
  }

  /// Returns whether the state can hold the key. If not, the claim waits until another key's bucket has refilled and
  /// leaves the state. Claims that take units of that other key wait too, or its bucket would never refill.
  bool admit_key(const Claim& claim, KeyDigest key) {
    const bool would_delay_eviction = eviction && eviction->key == key && takes_units(claim);
    if (buckets_.can_track(key) && !would_delay_eviction) return true;
    if (!eviction && !claim.no_wait()) {
      eviction = buckets_.next_eviction();
      sink_.look_again_at(eviction->time);
    }
    sink_.wait(claim.index(), too_many_keys_reason, too_many_keys());
    return false;
  }

  /// Returns whether the key's bucket covers this claim and the key's earlier claims, and otherwise lets the claim
  /// wait. So no claim overtakes another of its key, and a grant rarely changes the reasons of the others.
  bool admit_units(const Claim& claim, KeyDigest key) {
    const Bucket bucket = buckets_.of(key);
    std::int64_t& units_ahead = queued_units_[key];
    const std::int64_t wanted = units_ahead + count_of(claim);
    if (bucket.has(wanted)) return true;
    const bool is_paused = buckets_.pause_end(key).has_value();
    const char* reason = is_paused ? key_paused_reason : key_throttled_reason;
    if (claim.no_wait()) {
      reject_no_wait(claim, reason, key,
                     std::max(bucket.time_when_has(wanted), buckets_.total().time_when_has(count_of(claim))));
      return false;
    }
    sink_.wait(claim.index(), reason,
               is_paused ? "a claim has paused its key" : "the rate of its key does not allow it yet");
    if (is_paused) sink_.look_again_at(*buckets_.pause_end(key));
    if (units_ahead == 0) sink_.look_again_at(bucket.time_when_has(wanted));
    units_ahead = wanted;
    return false;
  }

  /// Gives the verdict for a `no_wait` claim. The host denies it now, so the message may have current numbers.
  void reject_no_wait(const Claim& claim, std::string_view reason, std::optional<KeyDigest> key,
                      std::int64_t time) const {
    sink_.wait(claim.index(), reason, describe_cause(key) + "; try again in " + seconds_until(time, input_.now()));
    sink_.retry_after(time - input_.now());
  }

  [[nodiscard]] std::string describe_cause(std::optional<KeyDigest> key) const {
    if (buckets_.pause_end()) return "a claim has paused it";
    if (key && buckets_.pause_end(key)) return "a claim has paused its key";
    const std::int64_t debt = buckets_.debt(key);
    const std::string condition = debt > 0 ? debt_text(debt) : "used up";
    if (key) return "its key's rate of " + rate_text(*spec_.per_key, spec_) + " is " + condition;
    return "the rate of " + rate_text(spec_.total, spec_) + " is " + condition;
  }

  const Input& input_;
  const Spec& spec_;
  Buckets& buckets_;
  const Sink& sink_;
  std::optional<Competition> competition_;
  std::unordered_map<KeyDigest, std::int64_t> queued_units_;  // the units of each key's earlier claims that still wait
  bool has_announced_key_ = false;
};

/// Each status change is a write. So the status has nothing that changes with time alone, except a pause's end.
void publish_status(const Spec& spec, const Buckets& buckets, const Pass& pass, std::int64_t waiting,
                    const Sink& sink) {
  const auto pause_end = buckets.pause_end();
  const std::string until = pause_end ? end_text(*pause_end) : "";
  const char* const phase = spec.total.limit == 0 || pause_end ? "Paused" : "Ready";
  sink.status(plugin::JsonWriter()
                  .string("phase", phase)
                  .integer("limit", spec.total.limit)
                  .integer("waiting", waiting)
                  .json("pausedUntil", pause_end ? plugin::JsonWriter::quoted(until) : "null")
                  .text());
  if (pause_end) sink.look_again_at(*pause_end);
  if (pass.has_remainder)
    sink.event(KONDUCTOR_EVENT_WARNING, max_debt_reached_reason,
               "the total or a key has counted only a part of a charge; raise spec.maxDebt, or take more units before "
               "the work");
  if (pass.has_uncharged_key)
    sink.event(KONDUCTOR_EVENT_WARNING, key_not_charged_reason,
               too_many_keys() + "; a charge counted only against the total");
  const auto excess = find_per_key_warning(spec);
  if (spec.total.limit == 0) {
    sink.condition("Ready", KONDUCTOR_TRUE, paused_reason, "limit is 0: nothing is granted until it is raised");
  } else if (pause_end) {
    sink.condition("Ready", KONDUCTOR_TRUE, paused_reason,
                   "a claim has paused it until " + until + "; to end the pause now, remove spec.maxPause");
  } else if (pass.eviction) {
    const std::string message = too_many_keys() + "; new keys wait. Spread the keys over several rate limits";
    sink.condition("Ready", KONDUCTOR_TRUE, too_many_keys_reason, message);
    sink.event(KONDUCTOR_EVENT_WARNING, too_many_keys_reason, message);
  } else {
    sink.condition("Ready", KONDUCTOR_TRUE, serving_reason, summary_of(spec) + (excess ? "; " + *excess : ""));
  }
}

}  // namespace

plugin::Answer decide(const Input& input, const Sink& sink) {
  const auto spec = parse_spec(input.spec());
  const auto state = parse_state(input.state());
  if (!spec || !state) return plugin::Answer::not_understood;
  // With perKey, a claim may overtake the claims of other keys, so the first claims of the queue are not enough.
  if (spec->per_key && input.left_out_waiting() > 0) return plugin::Answer::show_all;

  Buckets buckets(*spec, *state, input.now());
  Pass pass(input, *spec, buckets, sink);
  for (const Claim claim : input) {  // pauses and charges bypass the queue
    if (!claim.waits() || takes_units(claim)) continue;
    // A claim behind left-out claims must not be granted, so this claim needs the whole queue.
    if (claim.index() >= input.left_out_from()) return plugin::Answer::show_all;
    pass.serve(claim);
  }
  for (const Claim claim : input)
    if (claim.waits() && takes_units(claim)) pass.serve(claim);
  const bool could_grant_more = !pass.is_blocked && !pass.is_cut_short && spec->total.limit > 0;
  if (could_grant_more && input.left_out_waiting() > 0) return plugin::Answer::show_more;

  if (buckets.has_changed()) sink.state(to_json(buckets.state()));
  const auto pending = std::ranges::count_if(input, &Claim::waits);
  const auto resolved = static_cast<std::int64_t>(pass.grants + pass.denials);
  publish_status(*spec, buckets, pass, input.left_out_waiting() + pending - resolved, sink);
  return plugin::Answer::decided;
}

}  // namespace konductor::ratelimit
