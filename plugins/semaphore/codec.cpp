#include "semaphore/codec.hpp"

#include "order/codec.hpp"

#include <konductor/json.hpp>

#include <utility>

namespace konductor::semaphore {

namespace {

std::optional<WhenBusy> parse_when_busy(const plugin::JsonObject& per_key) {
  const auto policy = per_key.string("whenBusy");
  if (per_key.raw("whenBusy").empty() || policy == "Queue") return WhenBusy::queue;
  if (policy == "KeepNewest") return WhenBusy::keep_newest;
  if (policy == "Replace") return WhenBusy::replace;
  return std::nullopt;
}

std::optional<PerKey> parse_per_key(const plugin::JsonObject& object) {
  // A field of another type gets a value that the range check rejects.
  const std::int64_t count = object.raw("permits").empty() ? 1 : object.integer("permits").value_or(0);
  const auto when_busy = parse_when_busy(object);
  if (count < 1 || count > max_permits || !when_busy) return std::nullopt;
  PerKey per_key{static_cast<std::int32_t>(count), *when_busy};
  if (object.raw("overrides").empty()) return per_key;
  const auto overrides = object.objects("overrides");
  if (!overrides || overrides->size() > max_overrides) return std::nullopt;
  for (const plugin::JsonObject& entry : *overrides) {
    auto key = entry.string("key");
    const std::int64_t permits = entry.integer("permits").value_or(-1);
    if (!key || permits < 0 || permits > max_permits) return std::nullopt;
    const bool is_new_key = per_key.overrides.emplace(std::move(*key), static_cast<std::int32_t>(permits)).second;
    if (!is_new_key) return std::nullopt;
  }
  return per_key;
}

}  // namespace

std::optional<Spec> parse_spec(std::string_view json) {
  const auto object = plugin::JsonObject::parse(json);
  if (!object) return std::nullopt;
  const auto permits = object->integer("permits");
  if (!permits || *permits < 0 || *permits > max_permits) return std::nullopt;
  const auto order = order::read_rules(*object);
  if (!order) return std::nullopt;
  Spec spec{.permits = static_cast<std::int32_t>(*permits), .order = *order};
  if (object->raw("perKey").empty()) return spec;
  const auto per_key = object->object("perKey");
  if (per_key) spec.per_key = parse_per_key(*per_key);
  if (!spec.per_key) return std::nullopt;
  const auto key_order = per_key->string("order");
  if (!per_key->raw("order").empty() && key_order != "Age" && key_order != "Turns") return std::nullopt;
  spec.order.keys_take_turns = key_order == "Turns";
  return spec;
}

std::string_view to_string(Phase phase) {
  switch (phase) {
    case Phase::paused: return "Paused";
    case Phase::draining: return "Draining";
    case Phase::ready: break;
  }
  return "Ready";
}

std::string to_json(const Status& status) {
  return plugin::JsonWriter()
      .string("phase", to_string(status.phase))
      .integer("permits", status.permits)
      .integer("inUse", status.in_use)
      .integer("available", status.available)
      .integer("waiting", status.waiting)
      .text();
}

}  // namespace konductor::semaphore
