#include "pool/decide.hpp"

#include "pool/reasons.hpp"

#include <konductor/json.hpp>
#include <konductor/text.hpp>

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

// One decision of a Pool has these steps:
// 1. With `order: Rotate`, rotated() moves the item that was granted last to the end of the list.
// 2. stock_of() finds the free items.
// 3. serve() grants the waiting claims in queue order.
//
// With `fairness: Namespace`, each release changes the host's order. The items that were left free for a large claim
// would then go to another namespace. So the state names that claim, and it stays the first of its priority.
namespace konductor::pool {
namespace {

using plugin::Claim;
using plugin::Input;
using plugin::Sink;

bool is_item(const std::string& item) {
  const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && c != ','; };
  return !item.empty() && item.size() <= max_item_bytes && std::ranges::all_of(item, is_allowed);
}

struct Spec {
  std::vector<std::string> items;
  bool rotates = false;
  bool takes_turns = false;  // spec.fairness is Namespace
};

std::optional<Spec> parse_spec(std::string_view json) {
  const auto spec = plugin::JsonObject::parse(json);
  if (!spec) return std::nullopt;
  auto items = spec->strings("items");
  if (!items || items->size() > max_items || !std::ranges::all_of(*items, is_item)) return std::nullopt;
  const std::unordered_set<std::string_view> distinct(items->begin(), items->end());
  if (distinct.size() != items->size()) return std::nullopt;
  const auto order = spec->string("order");
  if (!spec->raw("order").empty() && order != "First" && order != "Rotate") return std::nullopt;
  return Spec{std::move(*items), order == "Rotate", spec->string("fairness") == "Namespace"};
}

/// Returns the items in the order for `order: Rotate`: the item that was granted last comes last. If that item was
/// removed, its successor comes first. If both are gone, the rotation restarts, which is harmless.
std::vector<std::string> rotated(std::vector<std::string> items, const plugin::JsonObject& stored) {
  // No item is empty, so an absent field matches none.
  const auto find_stored = [&](const char* field) {
    return std::ranges::find(items, stored.string(field).value_or(""));
  };
  const auto last = find_stored("last");
  const auto next = last != items.end() ? last + 1 : find_stored("next");
  std::ranges::rotate(items, next);
  return items;
}

/// Writes the state that rotated() reads: the item that was granted last, and the item that follows it. `last` is
/// absent if this decision has granted nothing.
void write_rotation(const std::vector<std::string>& items, std::optional<std::string_view> last,
                    const plugin::JsonObject& stored, plugin::JsonWriter& state) {
  if (!last) {
    for (const char* field : {"last", "next"})
      if (const auto item = stored.string(field)) state.string(field, *item);
    return;
  }
  // This decision has granted `last`, so `items` contains it.
  const auto next = std::ranges::find(items, *last) + 1;
  state.string("last", *last).string("next", next == items.end() ? items.front() : *next);
}

struct Stock {
  std::int64_t size = 0;
  std::vector<std::string_view> free;          // the next one to give is the last
  std::int64_t in_use = 0;                     // includes held items that were removed from the spec
  bool has_removed = false;                    // a holder has an item that was removed
  std::optional<std::string_view> last_given;  // by this decision
  std::optional<Claim> unknown;  // a holder whose claim is gone, so its items are unknown; blocks all grants

  [[nodiscard]] std::int64_t available() const { return unknown ? 0 : static_cast<std::int64_t>(free.size()); }
};

Stock stock_of(const std::vector<std::string>& items, const Input& input) {
  Stock stock;
  std::unordered_set<std::string_view> held;
  for (const Claim claim : input) {
    if (!claim.holds()) continue;
    if (claim.given().empty()) stock.unknown = claim;
    for (std::string_view rest = claim.given(); !rest.empty();) held.insert(plugin::take_until(',', rest));
  }
  for (const std::string& item : std::views::reverse(items))
    if (!held.contains(item)) stock.free.emplace_back(item);
  stock.size = static_cast<std::int64_t>(items.size());
  stock.in_use = static_cast<std::int64_t>(held.size());
  // Each item of the spec is either held or free, so any excess consists of held items that the spec lacks.
  stock.has_removed = held.size() + stock.free.size() > items.size();
  return stock;
}

std::string take(Stock& stock, std::int64_t count) {
  std::string given;
  for (std::int64_t i = 0; i < count; ++i) {
    stock.last_given = stock.free.back();
    if (i > 0) given += ',';
    given += *stock.last_given;
    stock.free.pop_back();
  }
  stock.in_use += count;
  return given;
}

std::string items_text(std::int64_t count) {
  return std::to_string(count) + (count == 1 ? " item" : " items");
}

/// The host stores a waiting claim's message only once, so only the message for a `no_wait` claim, which is denied now,
/// may have current numbers.
void let_wait(const Claim& claim, std::int64_t count, const Stock& stock, const Sink& sink) {
  const auto asks = [count] { return "asks for " + items_text(count) + ", and "; };
  if (count > max_count) {
    sink.wait(claim.index(), exceeds_limit_reason, asks() + "a claim can have at most " + std::to_string(max_count));
  } else if (stock.size == 0) {
    sink.wait(claim.index(), paused_reason, "paused: it has no items");
  } else if (count > stock.size) {
    sink.wait(claim.index(), exceeds_limit_reason, asks() + "the pool has " + std::to_string(stock.size));
  } else if (stock.unknown) {
    sink.wait(claim.index(), item_unknown_reason,
              "the item of a holder is not known; nothing is granted until it has ended");
  } else if (!claim.no_wait()) {
    sink.wait(claim.index(), waiting_reason);
  } else if (count <= stock.available()) {
    sink.wait(claim.index(), waiting_reason, asks() + "a claim for more items waits before it");
  } else {
    sink.wait(
        claim.index(), waiting_reason,
        asks() + std::to_string(stock.size - stock.available()) + " of " + std::to_string(stock.size) + " are in use");
  }
}

/// Returns the waiting claims in the host's order, except that the claim `first_uid` is the first of its priority.
std::vector<Claim> queue_of(const Input& input, std::optional<std::string_view> first_uid) {
  std::vector<Claim> queue;
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    auto position = queue.end();
    if (claim.uid() == first_uid)
      while (position != queue.begin() && (position - 1)->priority() == claim.priority()) --position;
    queue.insert(position, claim);
  }
  return queue;
}

struct Served {
  std::int64_t waiting = 0;                   // how many claims still wait
  std::optional<std::string_view> first_uid;  // of the claim for which items were left free
  std::size_t passed = 0;  // claims without `no_wait` that were granted or skipped before one blocked the queue
};

/// The claim `first_uid` also stays first if a higher priority takes the items that were left free for it.
Served serve(const Input& input, std::optional<std::string_view> first_uid, Stock& stock, const Sink& sink) {
  const std::vector<Claim> queue = queue_of(input, first_uid);
  Served served{std::ssize(queue), std::nullopt};
  std::size_t grants = 0;
  bool is_blocked = false;  // no claim overtakes a waiting claim, or large claims would starve
  for (const Claim& claim : queue) {
    const std::int64_t count = std::max<std::int64_t>(claim.units(), 1);
    // A claim that can never be granted with this spec waits without blocking the claims behind it.
    const bool is_possible = count <= std::min(stock.size, max_count);
    if (is_blocked || !is_possible || count > stock.available()) {
      let_wait(claim, count, stock, sink);
      if (!is_possible && !is_blocked && !claim.no_wait()) ++served.passed;
      if (!is_possible || claim.no_wait()) continue;
      const bool has_free_items = !is_blocked && stock.available() > 0;
      if (has_free_items || (!served.first_uid && claim.uid() == first_uid)) served.first_uid = claim.uid();
      is_blocked = true;
      continue;
    }
    if (grants == input.max_grants()) return {served.waiting, first_uid, served.passed};
    sink.grant(claim.index(), take(stock, count));
    ++grants;
    if (!claim.no_wait()) ++served.passed;
    --served.waiting;
  }
  return served;
}

const char* phase_of(const Stock& stock) {
  if (stock.size == 0) return "Paused";
  return stock.unknown ? "Blocked" : "Ready";
}

void publish_status(const Stock& stock, std::int64_t waiting, const Sink& sink) {
  sink.status(plugin::JsonWriter()
                  .string("phase", phase_of(stock))
                  .integer("size", stock.size)
                  .integer("inUse", stock.in_use)
                  .integer("available", stock.available())
                  .integer("waiting", waiting)
                  .text());
  if (stock.size == 0) {
    sink.condition("Ready", KONDUCTOR_TRUE, paused_reason, "items is empty: nothing is granted until an item is added");
  } else if (stock.unknown) {
    sink.condition("Ready", KONDUCTOR_FALSE, item_unknown_reason,
                   "the item of the holder " + std::string(stock.unknown->key()) +
                       " is not known; nothing is granted until that holder has ended");
  } else {
    sink.condition("Ready", KONDUCTOR_TRUE, serving_reason,
                   "serves " + items_text(stock.size) + (stock.has_removed ? "; a removed item is still held" : ""));
  }
}

}  // namespace

plugin::Answer decide(const Input& input, const Sink& sink) {
  auto spec = parse_spec(input.spec());
  if (!spec) return plugin::Answer::not_understood;
  const auto stored = plugin::JsonObject::parse(input.state()).value_or(plugin::JsonObject());
  if (spec->rotates) spec->items = rotated(std::move(spec->items), stored);
  const auto first_uid = spec->takes_turns ? stored.string("firstClaim") : std::nullopt;
  Stock stock = stock_of(spec->items, input);
  const Served served = serve(input, first_uid, stock, sink);
  // A left-out claim may be next, or its reason may change with that of the first claims.
  const auto waited_for_unknown = [](const Claim& claim) { return claim.reason() == item_unknown_reason; };
  const bool needs_all =
      served.passed >= KONDUCTOR_FEW || stock.unknown || std::ranges::any_of(input, waited_for_unknown);
  if (needs_all && !input.has_all()) return plugin::Answer::show_all;
  const auto next_first_uid = spec->takes_turns ? served.first_uid : std::nullopt;
  if ((spec->rotates && stock.last_given) || next_first_uid != first_uid) {
    plugin::JsonWriter state;
    if (spec->rotates) write_rotation(spec->items, stock.last_given, stored, state);
    if (next_first_uid) state.string("firstClaim", *next_first_uid);
    sink.state(state.text());
  }
  publish_status(stock, served.waiting + input.left_out_waiting(), sink);
  return plugin::Answer::decided;
}

plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts) {
  const auto spec = parse_spec(question.input().spec());
  if (!spec) return plugin::Answer::not_understood;
  const Stock stock = stock_of(spec->items, question.input());
  const std::int64_t used = question.has_claims() ? stock.in_use : question.count("inUse");
  const std::int64_t free = question.has_claims() ? stock.available() : question.count("available");
  const std::int64_t limit = stock.size == 0 ? 0 : std::max(stock.size, used + free);
  facts.usage(limit, used);
  facts.free_units(question, free, stock.size, "items");
  return plugin::Answer::decided;
}

}  // namespace konductor::pool
