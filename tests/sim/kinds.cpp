#include "tests/sim/kinds.hpp"

#include "core/loader/declarations.hpp"
#include "tests/sim/oracle.hpp"
#include "tests/sim/promises.hpp"

#include <konductor/plugin.h>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <set>
#include <sstream>

// Each plugin's one symbol, renamed where it is compiled into this program (CMakeLists.txt).
extern "C" {
extern const konductor_plugin konductor_sim_semaphore;
extern const konductor_plugin konductor_sim_lease;
extern const konductor_plugin konductor_sim_once;
extern const konductor_plugin konductor_sim_pool;
extern const konductor_plugin konductor_sim_ratelimit;
extern const konductor_plugin konductor_sim_rwlock;
extern const konductor_plugin konductor_sim_bookshelf;
extern const konductor_plugin konductor_sim_token_bucket;
}

namespace konductor::sim {
namespace {

using Json = nlohmann::json;
using std::chrono::seconds;

constexpr std::int64_t refill_per_minute = 20;

std::string miscounted_member(const Json& primitive, const char* member, std::int64_t expected) {
  const Json status = primitive.value("status", Json::object());
  const std::int64_t shown = status.value(member, std::int64_t{-1});
  return shown == expected ? ""
                           : std::string{member} + " is " + std::to_string(shown) + ", not " + std::to_string(expected);
}

// The schema would refuse it; a CRD that was edited by hand does not.
void may_be_unreadable(KindUnderTest& kind, const std::string& member) {
  kind.readable = [member](const Json& spec) { return spec.at(member).is_number_integer(); };
  kind.unreadable_spec = [member] { return Json{{member, "many"}}; };
}

bool writes(const Json& claim) {
  return claim.at("spec").value("mode", "read") == "write";
}

std::string holds_consumed(const Json& /*spec*/, const std::vector<Holding>& held) {
  for (const Holding& holding : held) {
    if (holding.units != 0) return "a consumed grant holds " + std::to_string(holding.units);
  }
  return "";
}

std::string key_of(const Json& claim) {
  return text_in(claim, "spec", "key");
}

std::vector<std::string> items_in(const std::string& given) {
  std::vector<std::string> items;
  std::istringstream text(given);
  for (std::string item; std::getline(text, item, ',');) items.push_back(item);
  return items;
}

std::string too_many_items(const Json& spec, const std::vector<Holding>& held) {
  std::set<std::string> taken;
  std::int64_t wanted = 0;
  for (const Holding& holding : held) {
    if (holding.given.empty()) wanted += holding.units;
    for (const std::string& item : items_in(holding.given)) {
      if (!taken.insert(item).second) return item + " has two holders";
    }
  }
  const auto free = std::ranges::count_if(spec.at("items"),
                                          [&](const Json& item) { return !taken.contains(item.get<std::string>()); });
  return wanted > free ? "too few items are free" : "";
}

std::string wrong_items(const Json& spec, const Json& entry) {
  const std::vector<std::string> items = items_in(entry.value("given", ""));
  if (std::ssize(items) != entry.at("units")) return "a grant has another number of items than its count";
  const auto all = spec.at("items").get<std::set<std::string>>();
  const bool are_listed = std::ranges::all_of(items, [&](const std::string& item) { return all.contains(item); });
  return are_listed ? "" : "a grant has an item that the Pool lacks";
}

/// Returns a kind that serves every claim in the end, and whose status counts the waiting claims.
KindUnderTest plain_kind(const konductor_plugin& plugin) {
  KindUnderTest kind;
  kind.declaration = declared(plugin);
  kind.never_fits = [](const Json&, const Json&) { return false; };
  kind.miscounted = [](const Json& primitive, std::int64_t, std::int64_t waiting) {
    return miscounted_member(primitive, "waiting", waiting);
  };
  kind.primitive_spec = [](std::int64_t) { return Json::object(); };
  return kind;
}

}  // namespace

core::KindDeclaration declared(const konductor_plugin& plugin) {
  // A clock that stands still: how long decide takes is not simulated.
  auto declaration = core::declare_plugin(plugin, [] { return kube::MonoTime{}; });
  if (!declaration) {
    std::fprintf(stderr, "%s\n", declaration.error().detail.c_str());
    std::abort();
  }
  return declaration->kinds.front();
}

KindUnderTest semaphore_kind() {
  KindUnderTest kind;
  kind.declaration = declared(konductor_sim_semaphore);
  kind.too_much = [](const Json& spec, const std::vector<Holding>& held) -> std::string {
    std::int64_t sum = 0;
    for (const Holding& holding : held) sum += holding.units;
    const std::int64_t limit = spec.at("permits").get<std::int64_t>();
    return sum > limit ? std::to_string(sum) + " of " + std::to_string(limit) : "";
  };
  kind.never_fits = [](const Json& spec, const Json& claim) {
    return claim.at("spec").value("permits", std::int64_t{1}) > spec.at("permits").get<std::int64_t>();
  };
  kind.miscounted = [](const Json& primitive, std::int64_t held, std::int64_t waiting) {
    const std::string in_use = miscounted_member(primitive, "inUse", held);
    return in_use.empty() ? miscounted_member(primitive, "waiting", waiting) : in_use;
  };
  kind.primitive_spec = [](std::int64_t limit) { return Json{{"permits", limit}}; };
  kind.claim_spec = [](std::int64_t units, std::uint64_t) { return Json{{"permits", units}}; };
  may_be_unreadable(kind, "permits");
  return kind;
}

KindUnderTest aging_semaphore_kind() {
  KindUnderTest kind = semaphore_kind();
  kind.primitive_spec = [](std::int64_t limit) {
    return Json{{"permits", limit}, {"priorityAging", "4s"}, {"maxPriority", 1}};
  };
  kind.priority = [](const Json&, const Json& claim, kube::WallTime now) {
    const auto created = kube::parse_rfc3339(claim.at("metadata").at("creationTimestamp").get<std::string>()).value();
    const auto asked = kube::parse_rfc3339(text_in(claim, "spec", "requestedAt"));
    const auto last = created + std::chrono::microseconds{999'999};
    const auto waited = now - (asked ? std::clamp(kube::WallTime{*asked}, created, last) : last);
    return std::min<std::int64_t>(claim.at("spec").value("priority", 0), 1) +
           std::max<std::int64_t>(waited / std::chrono::seconds{4}, 0);
  };
  return kind;
}

KindUnderTest keyed_semaphore_kind(const std::string& when_busy) {
  KindUnderTest kind = semaphore_kind();
  kind.newest_wins = when_busy != "Queue";
  const std::int64_t per_key = kind.newest_wins ? 1 : 2;
  kind.line_of = key_of;
  kind.overfills_line = [per_key](const std::vector<Holding>& of_line) {
    std::int64_t sum = 0;
    for (const Holding& holding : of_line) sum += holding.units;
    return sum > per_key;
  };
  kind.too_much = [in_all = kind.too_much, overfills = kind.overfills_line](const Json& spec,
                                                                            const std::vector<Holding>& held) {
    std::map<std::string, std::vector<Holding>> by_key;
    for (const Holding& holding : held) by_key[key_of(*holding.claim)].push_back(holding);
    for (const auto& [key, of_key] : by_key) {
      if (overfills(of_key)) return "more than " + key + " has";
    }
    return in_all(spec, held);
  };
  kind.never_fits = [in_all = kind.never_fits, per_key](const Json& spec, const Json& claim) {
    return in_all(spec, claim) || claim.at("spec").value("permits", std::int64_t{1}) > per_key;
  };
  if (kind.newest_wins) kind.denies_as = core::superseded;
  kind.promises = [when_busy](const World&, Oracle& oracle) { return key_promises(oracle, when_busy); };
  kind.primitive_spec = [per_key, when_busy](std::int64_t limit) {
    return Json{{"permits", limit}, {"perKey", {{"permits", per_key}, {"whenBusy", when_busy}}}};
  };
  // Half of all claims have the same key, so that it is often full while the others are not.
  kind.claim_spec = [](std::int64_t units, std::uint64_t choice) {
    return Json{{"permits", units}, {"key", "customer-" + std::to_string(std::min<std::uint64_t>(choice % 4, 2))}};
  };
  return kind;
}

KindUnderTest failing_semaphore_kind(std::int64_t limit) {
  KindUnderTest kind = semaphore_kind();
  kind.has_failures = true;
  kind.promises = failure_promises;
  kind.primitive_spec = [limit](std::int64_t permits) {
    return Json{{"permits", permits}, {"pauseAfterFailures", limit}};
  };
  return kind;
}

KindUnderTest rwlock_kind() {
  KindUnderTest kind = plain_kind(konductor_sim_rwlock);
  kind.too_much = [](const Json&, const std::vector<Holding>& held) {
    const bool has_writer =
        std::ranges::any_of(held, [](const Holding& one) { return text_in(*one.claim, "spec", "mode") != "Read"; });
    return has_writer && held.size() > 1 ? std::to_string(held.size()) + " hold it, and one writes" : "";
  };
  kind.claim_spec = [](std::int64_t, std::uint64_t choice) {
    return Json{{"mode", choice % 3 == 0 ? "Write" : "Read"}};
  };
  return kind;
}

KindUnderTest once_kind() {
  KindUnderTest kind = plain_kind(konductor_sim_once);
  kind.too_much = [](const Json&, const std::vector<Holding>& held) {
    return held.size() > 1 ? std::to_string(held.size()) + " hold it" : "";
  };
  kind.exclusive = true;
  kind.line_of = key_of;  // claims whose key is done do not wait for their turn
  kind.denies_as = core::done_already;
  kind.promises = once_promises;
  kind.claim_spec = [](std::int64_t, std::uint64_t choice) {
    return Json{{"key", "release-" + std::to_string(choice % 3)}};
  };
  return kind;
}

KindUnderTest pool_kind() {
  KindUnderTest kind = plain_kind(konductor_sim_pool);
  kind.too_much = too_many_items;
  kind.wrongly_given = wrong_items;
  kind.never_fits = [](const Json& spec, const Json& claim) {
    return claim.at("spec").value("count", std::size_t{1}) > spec.at("items").size();
  };
  // Another limit removes items, adds items, and moves those that stay.
  kind.primitive_spec = [](std::int64_t limit) {
    Json items = Json::array();
    for (std::int64_t i = 0; i < limit; ++i) items.push_back("gpu-" + std::to_string((limit + i) % 6));
    return Json{{"items", items}};
  };
  kind.claim_spec = [](std::int64_t units, std::uint64_t) { return Json{{"count", units}}; };
  return kind;
}

KindUnderTest rate_limit_kind() {
  static constexpr std::int64_t burst = 3;
  static constexpr seconds per{4};
  KindUnderTest kind = plain_kind(konductor_sim_ratelimit);
  kind.too_much = holds_consumed;
  kind.overdrawn = [](const Json& spec, std::int64_t consumed, std::chrono::microseconds age) {
    const std::int64_t most = burst + spec.at("limit").get<std::int64_t>() * (age + seconds{2}) / per;
    return consumed > most ? std::to_string(consumed) + ", more than " + std::to_string(most) : "";
  };
  kind.never_fits = [](const Json&, const Json& claim) { return claim.at("spec").value("count", 1) > burst; };
  kind.promises = rate_promises;
  kind.primitive_spec = [](std::int64_t limit) {
    return Json{{"limit", limit}, {"per", kube::to_string(per)}, {"burst", burst}};
  };
  kind.claim_spec = [](std::int64_t units, std::uint64_t) { return Json{{"count", units}}; };
  may_be_unreadable(kind, "limit");
  return kind;
}

KindUnderTest scheduling_rate_limit_kind() {
  KindUnderTest kind = rate_limit_kind();
  kind.primitive_spec = [slow_spec = kind.primitive_spec](std::int64_t limit) { return slow_spec(10 * limit); };
  kind.claim_spec = [](std::int64_t units, std::uint64_t choice) {
    Json spec = {{"count", units}};
    if (choice % 2 == 1) spec["upTo"] = 1 + choice % 9;
    return spec;
  };
  return kind;
}

KindUnderTest bookshelf_kind() {
  KindUnderTest kind;
  kind.declaration = declared(konductor_sim_bookshelf);
  kind.too_much = [](const Json& spec, const std::vector<Holding>& held) -> std::string {
    const auto writers = std::count_if(held.begin(), held.end(), [](const Holding& one) { return writes(*one.claim); });
    const auto readers = std::ssize(held) - writers;
    if (writers > 1 || (writers == 1 && readers > 0)) {
      return std::to_string(writers) + " write beside " + std::to_string(readers) + " that read";
    }
    return readers > spec.at("seats").get<std::int64_t>() ? std::to_string(readers) + " read" : "";
  };
  kind.never_fits = [](const Json&, const Json&) { return false; };
  kind.miscounted = [](const Json& primitive, std::int64_t, std::int64_t waiting) {
    const std::string readers = miscounted_member(primitive, "readers", 0);
    const std::string writers = miscounted_member(primitive, "writers", 0);
    return readers + writers + miscounted_member(primitive, "waiting", waiting);
  };
  kind.primitive_spec = [](std::int64_t limit) { return Json{{"seats", std::max<std::int64_t>(limit, 1)}}; };
  kind.claim_spec = [](std::int64_t, std::uint64_t choice) {
    return Json{{"mode", choice % 3 == 0 ? "write" : "read"}};
  };
  may_be_unreadable(kind, "seats");
  return kind;
}

KindUnderTest lease_kind() {
  KindUnderTest kind;
  kind.declaration = declared(konductor_sim_lease);
  kind.too_much = [](const Json&, const std::vector<Holding>& held) {
    return held.size() > 1 ? std::to_string(held.size()) + " hold it" : "";
  };
  kind.never_fits = [](const Json&, const Json&) { return false; };
  kind.miscounted = [](const Json& primitive, std::int64_t, std::int64_t waiting) {
    return miscounted_member(primitive, "waiting", waiting);
  };
  kind.exclusive = true;
  kind.urgent = 600;
  kind.most_priority = 5;
  // A limit changes nothing but the priority of claims that name none.
  kind.primitive_spec = [](std::int64_t limit) {
    return Json{{"preemptionPolicy", "PreemptLowerPriority"}, {"gracePeriod", "2s"}, {"priority", limit}};
  };
  kind.claim_spec = [](std::int64_t, std::uint64_t choice) {
    return choice % 8 == 0 ? Json{{"preemptible", false}} : Json::object();
  };
  kind.readable = [](const Json& spec) { return spec.at("preemptionPolicy").is_string(); };
  kind.unreadable_spec = [] { return Json{{"preemptionPolicy", 1}}; };
  return kind;
}

KindUnderTest token_bucket_kind() {
  KindUnderTest kind;
  kind.declaration = declared(konductor_sim_token_bucket);
  kind.too_much = holds_consumed;
  kind.overdrawn = [](const Json& spec, std::int64_t consumed, std::chrono::microseconds age) -> std::string {
    const std::int64_t capacity = spec.at("capacity").get<std::int64_t>();
    // The operator's idea of the server's time is up to a second off at either end.
    const auto generous = age + std::chrono::seconds{2};
    const std::int64_t most = capacity + refill_per_minute * generous.count() / 60'000'000;
    return consumed > most ? std::to_string(consumed) + ", more than " + std::to_string(most) : "";
  };
  kind.never_fits = [](const Json& spec, const Json& claim) {
    return claim.at("spec").value("sips", std::int64_t{1}) > spec.at("capacity").get<std::int64_t>();
  };
  kind.miscounted = [](const Json& primitive, std::int64_t, std::int64_t waiting) {
    return miscounted_member(primitive, "waiting", waiting);
  };
  kind.primitive_spec = [](std::int64_t limit) {
    return Json{{"capacity", std::max<std::int64_t>(limit, 1)}, {"refillPerMinute", refill_per_minute}};
  };
  kind.claim_spec = [](std::int64_t units, std::uint64_t) { return Json{{"sips", units}}; };
  may_be_unreadable(kind, "capacity");
  return kind;
}

std::optional<KindUnderTest> kind_named(std::string_view name) {
  if (name == "semaphore") return semaphore_kind();
  if (name == "aging") return aging_semaphore_kind();
  if (name == "keys") return keyed_semaphore_kind("Queue");
  if (name == "keep-newest") return keyed_semaphore_kind("KeepNewest");
  if (name == "replace") return keyed_semaphore_kind("Replace");
  if (name == "failures") return failing_semaphore_kind(0);
  if (name == "pauses") return failing_semaphore_kind(2);
  if (name == "rwlock") return rwlock_kind();
  if (name == "once") return once_kind();
  if (name == "pool") return pool_kind();
  if (name == "ratelimit") return rate_limit_kind();
  if (name == "schedules") return scheduling_rate_limit_kind();
  if (name == "bookshelf") return bookshelf_kind();
  if (name == "lease") return lease_kind();
  if (name == "bucket") return token_bucket_kind();
  return std::nullopt;
}

}  // namespace konductor::sim
