#include "ratelimit/buckets.hpp"
#include "ratelimit/decide.hpp"
#include "ratelimit/messages.hpp"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

// describe() reports four kinds of facts about a RateLimit:
// - Remarks explain the spec to its author. `kondctl ratelimit create` and `set` print them.
// - The availability says whether a wait for a number of units is over.
// - The usage is a summary of the units that are left.
// - The wait times say when each waiting claim will be served.
//
// A limit of 0 never refills, so the functions that divide by the limit are called only for a higher limit.
namespace konductor::ratelimit {
namespace {

using plugin::Facts;
using plugin::Question;

/// Returns the time between two units, such as "250ms".
std::string interval_text(const Rate& rate) {
  const std::int64_t micros = std::max<std::int64_t>(rate.per / rate.limit, 1);
  if (micros >= 10 * second || micros % second == 0) return std::to_string(micros / second) + "s";
  return micros >= 1000 ? std::to_string(micros / 1000) + "ms" : std::to_string(micros) + "us";
}

/// Returns how long the rate takes to refill `debt` units, such as "1h30m".
std::string time_to_pay(std::int64_t debt, const Rate& rate) {
  const auto seconds = static_cast<std::int64_t>(divided_up(rate.parts(debt), rate.limit * second));
  const auto part = [](std::int64_t count, const char* unit) {
    return count > 0 ? std::to_string(count) + unit : std::string();
  };
  return part(seconds / 3600, "h") + part(seconds / 60 % 60, "m") + part(seconds % 60, "s");
}

void report_remarks(const Spec& spec, const Facts& facts) {
  if (spec.total.limit == 0) return facts.remark("its limit is 0, so it grants nothing");
  facts.remark("it " + summary_of(spec));
  const auto explain_burst = [&facts](const Rate& rate, const std::string& whose, const std::string& flag) {
    if (rate.burst > 1 || rate.limit == 1) return;
    facts.remark("with a burst of 1, " + whose + " one unit every " + interval_text(rate) +
                 ", also after a quiet time; to allow more at once, set " + flag);
  };
  explain_burst(spec.total, "it grants", "--burst");
  if (spec.per_key) explain_burst(*spec.per_key, "a key gets", "--per-key-burst");
  if (const std::int64_t debt = spec.max_debt.value_or(0); debt > 0) {
    std::string remark =
        "a debt of " + std::to_string(debt) + " stops all callers for " + time_to_pay(debt, spec.total);
    if (spec.per_key) remark += ", and those of its key for " + time_to_pay(debt, *spec.per_key);
    facts.remark(remark);
  }
  if (const auto excess = find_per_key_warning(spec)) facts.remark(*excess);
}

void report_usage(const Question& question, const Spec& spec, const Buckets& buckets, const Facts& facts) {
  const std::int64_t now = question.input().now();
  const std::int64_t burst = spec.total.burst;
  const std::int64_t left = buckets.total().left();
  std::string summary = std::to_string(left) + " of " + std::to_string(burst) + " left";
  if (left < burst) {
    const std::int64_t next = buckets.total().time_when_has(left + 1);
    if (buckets.pause_end()) summary = "paused";
    if (buckets.debt() > 0) summary += ", " + debt_text(buckets.debt());
    summary += ", next in " + seconds_until(next, now);
    // The text "next in" changes each second. Only kondctl's views pass claims, and they show that countdown, so they
    // ask again in a second. A Gate decides again at each change, so it asks only when the next unit has refilled, and
    // at most once a second.
    facts.changes_at(question.has_claims() ? now + second : std::max(next, now + second));
  }
  summary += ", " + rate_text(spec.total, spec);
  if (spec.per_key) summary += ", " + std::to_string(spec.per_key->limit) + " for each key";
  const auto append_key_count = [&](const char* label, const auto& matches) {
    const auto count = std::ranges::count_if(buckets.state().keys, matches);
    if (count == 0) return;
    summary += ", " + std::to_string(count) + (count == 1 ? " key is " : " keys are ") + label;
    if (question.has_claims()) facts.changes_at(now + second);
  };
  append_key_count("paused", [now](const auto& key) { return key.second.paused_until > now; });
  append_key_count("in debt", [&buckets](const auto& key) { return buckets.debt(key.first) > 0; });
  facts.usage(burst, burst - left, summary);
}

void report_availability(const Question& question, const Spec& spec, const Buckets& buckets, const Facts& facts) {
  const auto wanted = question.wanted_count();
  if (!wanted || *wanted > spec.total.burst)
    return facts.availability(KONDUCTOR_WRONG_VALUE, "write how many units must be left, at most the burst of " +
                                                         std::to_string(spec.total.burst));
  if (spec.total.limit == 0) return facts.available_if(/*is_available=*/false, "paused: its limit is 0");
  const Bucket bucket = buckets.total();
  if (bucket.has(*wanted)) return facts.available_if(/*is_available=*/true, "enough units are left");
  facts.available_if(/*is_available=*/false, buckets.pause_end() ? "a claim has paused it" : "too few units are left");
  facts.changes_at(buckets.pause_end().value_or(bucket.time_when_has(*wanted)));
}

/// Estimates when each waiting claim is served. A claim joins the queue of the total when its key's bucket allows it.
void report_wait_times(const plugin::Input& input, const Spec& spec, const Buckets& buckets, const Facts& facts) {
  std::vector<std::pair<std::int64_t, std::size_t>> line;  // when each claim joins, and its index
  std::unordered_map<KeyDigest, Bucket> keys;
  const std::int64_t now = buckets.state().at;
  // If the state is full, a new key must wait until the bucket of another key has refilled and leaves the state.
  const std::int64_t new_key_fits_at = buckets.state().keys.size() < max_keys ? now : buckets.next_eviction().time;
  for (const plugin::Claim claim : input) {
    const auto key = key_of(claim, spec);
    const std::int64_t count = count_of(claim);
    if (!claim.waits() || claim.no_wait() || !takes_units(claim)) continue;
    if (count > spec.total.burst || (key && count > spec.per_key->burst)) continue;
    line.emplace_back(now, claim.index());
    if (!key) continue;
    Bucket& bucket = keys.try_emplace(*key, buckets.of(*key)).first->second;
    const std::int64_t key_fits_at = buckets.can_track(*key) ? now : new_key_fits_at;
    line.back().first = std::max(bucket.time_when_has(count), key_fits_at);
    bucket.take(count);
  }
  // take() changes only the local copies of the buckets.
  std::ranges::sort(line);
  Bucket total = buckets.total();
  for (const auto& [joins, index] : line) {
    const std::int64_t count = count_of(input[index]);
    if (const auto time = std::max(joins, total.time_when_has(count)); time > now) facts.until(index, time);
    total.take(count);
  }
}

}  // namespace

plugin::Answer describe(const Question& question, const Facts& facts) {
  const plugin::Input input = question.input();
  const auto spec = parse_spec(input.spec());
  const auto state = parse_state(input.state());
  if (!spec || !state) return plugin::Answer::not_understood;
  const Buckets buckets(*spec, *state, input.now());
  report_remarks(*spec, facts);
  report_availability(question, *spec, buckets, facts);
  if (spec->total.limit == 0) {
    facts.usage(/*limit=*/0, /*used=*/0, "paused");
  } else {
    report_usage(question, *spec, buckets, facts);
    report_wait_times(input, *spec, buckets, facts);
  }
  return plugin::Answer::decided;
}

}  // namespace konductor::ratelimit
