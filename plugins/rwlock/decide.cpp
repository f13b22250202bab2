#include "rwlock/decide.hpp"

#include "rwlock/reasons.hpp"

#include <konductor/json.hpp>

#include <cstdint>
#include <optional>

// To keep a decision cheap, the host groups the claims by spec.mode, and passes only the first waiting claims of each
// mode. Many holders of one mode are replaced by a sum. Each claim has one unit, so a sum of units is a number of
// holders.
namespace konductor::rwlock {
namespace {

using plugin::Claim;

/// A holder whose claim object the host lacks has no mode. It counts as a writer, to be safe.
bool reads(const Claim& claim) {
  return claim.string(mode_field) == "Read";
}

struct Lock {
  std::int64_t readers = 0;
  std::int64_t writers = 0;

  [[nodiscard]] bool admits(const Claim& claim) const { return writers == 0 && (reads(claim) || readers == 0); }
  void add(const Claim& claim) {
    if (reads(claim)) {
      ++readers;
    } else {
      ++writers;
    }
  }
  [[nodiscard]] const char* phase() const {
    if (writers > 0) return "Writing";
    return readers > 0 ? "Reading" : "Free";
  }
};

/// All holders that are not known to read count as writers.
Lock left_out_holders(const plugin::Input& input) {
  Lock lock;
  for (std::size_t i = 0; i < input.partition_count(); ++i)
    if (plugin::view(input.partition(i).value) == "Read") lock.readers = input.partition(i).units;
  lock.writers = input.left_out_units() - lock.readers;
  return lock;
}

/// The host stores a waiting claim's message only once. So only the message for a `no_wait` claim, which is denied now,
/// may name the current holders.
const char* wait_message(const Claim& claim, const Lock& lock) {
  if (!claim.no_wait()) return reads(claim) ? "a writer comes first" : "";
  if (lock.writers > 0) return "a writer holds the lock";
  return reads(claim) ? "a writer waits before it" : "readers hold the lock";
}

}  // namespace

plugin::Answer decide(const plugin::Input& input, const plugin::Sink& sink) {
  if (!plugin::JsonObject::parse(input.spec())) return plugin::Answer::not_understood;
  Lock lock = left_out_holders(input);
  std::int64_t waiting = input.left_out_waiting();
  for (const Claim claim : input) {
    if (claim.holds()) lock.add(claim);
    if (claim.waits()) ++waiting;
  }

  std::size_t grants = 0;
  bool is_blocked = false;  // no claim overtakes a waiting claim, or a writer would starve
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    if (is_blocked || !lock.admits(claim)) {
      sink.wait(claim.index(), waiting_reason, wait_message(claim, lock));
      if (!claim.no_wait()) is_blocked = true;
      continue;
    }
    if (grants == input.max_grants()) break;
    sink.grant(claim.index());
    lock.add(claim);
    ++grants;
    --waiting;
    // The next reader may be a left-out one.
    if (grants == KONDUCTOR_FEW && input.left_out_waiting() > 0) return plugin::Answer::show_all;
  }

  sink.status(plugin::JsonWriter()
                  .string("phase", lock.phase())
                  .integer("readers", lock.readers)
                  .integer("writers", lock.writers)
                  .integer("waiting", waiting)
                  .text());
  sink.condition("Ready", KONDUCTOR_TRUE, serving_reason, "serves many readers or one writer at a time");
  return plugin::Answer::decided;
}

plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts) {
  const std::int64_t holders = question.held_units(question.count("readers") + question.count("writers"));
  facts.usage(KONDUCTOR_NO_LIMIT, holders, holders > 0 ? "in use" : "free");
  facts.available_if(holders == 0, holders == 0 ? "nobody holds it" : "it is held");
  // The input has the holders first, and then the waiting claims in queue order.
  std::optional<std::size_t> writer;  // the last writer so far that holds or will keep waiting
  for (const Claim claim : question.input()) {
    if (!reads(claim) && (claim.holds() || !claim.no_wait())) writer = claim.index();
    if (reads(claim) && claim.waits() && writer) facts.behind(claim.index(), {*writer});
  }
  return plugin::Answer::decided;
}

}  // namespace konductor::rwlock
