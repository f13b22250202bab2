#include "lease/codec.hpp"

#include "order/codec.hpp"

#include <konductor/duration.hpp>
#include <konductor/json.hpp>
#include <konductor/time.hpp>

#include <algorithm>
#include <utility>

namespace konductor::lease {
namespace {

using plugin::JsonObject;
using plugin::JsonWriter;

// Each read_ function returns false if a field has an invalid value. An absent field is valid.

bool read_policy(const JsonObject& object, Spec& spec) {
  if (object.raw("preemptionPolicy").empty()) return true;
  const auto policy = object.string("preemptionPolicy");
  spec.preempts = policy == "PreemptLowerPriority";
  return spec.preempts || policy == "Never";
}

/// Reads the grace period, and caps it at spec.ttl, which the host adds to the spec.
bool read_grace(const JsonObject& object, Spec& spec) {
  if (!object.raw("gracePeriod").empty()) {
    const auto grace = plugin::parse_duration(object.string("gracePeriod").value_or(""));
    if (!grace || *grace < 0 || *grace > max_grace) return false;
    spec.grace = *grace;
  }
  const auto ttl = plugin::parse_duration(object.string("ttl").value_or(""));
  if (ttl && *ttl > 0) spec.grace = std::min(spec.grace, *ttl);
  return true;
}

/// Reads a namespace, which earlier releases did not store.
bool read_namespace(const JsonObject& object, const char* name, std::optional<std::string>& ns) {
  ns = object.string(name);
  return ns ? !ns->empty() : object.raw(name).empty();
}

/// Reads a list that is stored as an object with the keys "0", "1" and so on, oldest first.
bool read_hand_overs(const JsonObject& all, std::vector<HandOver>& hand_overs) {
  for (std::size_t i = 0; !all.raw(std::to_string(i)).empty(); ++i) {
    const auto entry = all.object(std::to_string(i));
    if (!entry) return false;
    const auto from = entry->string("from");
    const auto to = entry->string("to");
    const auto until = entry->integer("until");
    if (!from || !to || !until || i == max_hand_overs) return false;
    HandOver hand_over{*from, *to, *until};
    if (!read_namespace(*entry, "namespace", hand_over.ns)) return false;
    hand_overs.push_back(std::move(hand_over));
  }
  return true;
}

std::string hand_over_json(const HandOver& hand_over) {
  JsonWriter writer;
  writer.string("from", hand_over.from).string("to", hand_over.to).integer("until", hand_over.until);
  if (hand_over.ns) writer.string("namespace", *hand_over.ns);
  return writer.text();
}

}  // namespace

std::optional<Spec> parse_spec(std::string_view json) {
  const auto object = JsonObject::parse(json);
  const auto order = object ? order::read_rules(*object) : std::nullopt;
  if (!order) return std::nullopt;
  Spec spec{.order = *order};
  if (!read_policy(*object, spec) || !read_grace(*object, spec)) return std::nullopt;
  return spec;
}

std::optional<State> parse_state(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  State state;
  if (object->raw("transitions").empty()) return state;  // no grant was stored yet
  if (auto holder = object->string("holder"); holder != "") state.holder = std::move(holder);  // "" stands for none
  state.transitions = object->integer("transitions").value_or(-1);
  if (state.transitions < 0 || !read_namespace(*object, "holderNamespace", state.holder_ns)) return std::nullopt;
  if (object->raw("handOvers").empty()) return state;
  const auto hand_overs = object->object("handOvers");
  if (!hand_overs || !read_hand_overs(*hand_overs, state.hand_overs)) return std::nullopt;
  return state;
}

std::string to_json(const State& state) {
  JsonWriter writer;
  writer.string("holder", state.holder.value_or("")).integer("transitions", state.transitions);
  if (state.holder_ns) writer.string("holderNamespace", *state.holder_ns);
  if (state.hand_overs.empty()) return writer.text();
  JsonWriter numbered;
  for (std::size_t i = 0; i < state.hand_overs.size(); ++i)
    numbered.json(std::to_string(i), hand_over_json(state.hand_overs[i]));
  return writer.json("handOvers", numbered.text()).text();
}

std::string_view to_string(Phase phase) {
  constexpr std::string_view names[] = {"Available", "Held", "Revoking"};
  return names[static_cast<std::size_t>(phase)];
}

/// The host applies the status as a merge patch: null removes a field, and an omitted field keeps its stored value. The
/// decision that grants the lease sets `acquired`, and later decisions omit it until the claim shows the time of its
/// grant. That first decision does not know the new token yet, so it removes the token of the previous holder.
std::string to_json(const Status& status) {
  constexpr std::int64_t second = 1'000'000;
  JsonWriter writer;
  writer.string("phase", to_string(status.phase));
  if (status.phase == Phase::available) {
    writer.json("holder", "null").json("acquired", "null");
  } else {
    writer.string("holder", status.holder);
    if (status.acquired > 0) writer.string("acquired", plugin::time_text(status.acquired / second * second));
  }
  return writer.json("token", status.token > 0 ? std::to_string(status.token) : "null")
      .integer("transitions", status.transitions)
      .integer("waiting", status.waiting)
      .text();
}

}  // namespace konductor::lease
