#include "kondctl/verify/decisions.hpp"

#include "kondctl/verify/schema.hpp"
#include "kondctl/verify/world.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <optional>
#include <utility>

namespace konductor::kondctl::verify {

namespace {

using core::Plan;
using nlohmann::json;

constexpr std::size_t wanted_worlds = 30;
constexpr std::size_t most_specs = 600;
constexpr int steps_of_world = 6;
constexpr int most_decisions_to_rest = 100;
constexpr int idle_decisions = 4;
constexpr std::int64_t idle_time = 100'000;  // microseconds, about one write of a status
constexpr std::size_t many_claims = 10'000;
constexpr std::uint32_t many_grants = 64;

// Returns all of a plan, so that two plans can be compared.
std::string text_of(const Plan& plan) {
  std::string text =
      fmt::format("{} {} {}", plan.state.value_or(""), plan.status.value_or(""), plan.look_again_at.value_or(0));
  for (const auto& one : plan.verdicts) {
    text += fmt::format("\n{} {} {} {} {} {} {} {}", one.claim, static_cast<int>(one.kind), one.reason, one.message,
                        one.grace, one.given, one.retry_after, one.remainder);
  }
  for (const auto& one : plan.conditions)
    text += fmt::format("\n{} {} {} {}", one.type, static_cast<int>(one.status), one.reason, one.message);
  for (const auto& one : plan.events) text += fmt::format("\n{} {} {}", one.warning, one.reason, one.message);
  return text;
}

bool is_not_understood(const Result<Plan>& plan) {
  return !plan && plan.error().code == Errc::invalid;
}

// Returns the object with a value of another type in one member.
std::string with_rubbish(json object, const std::string& member) {
  object[member] = object[member].is_string() ? json::array({true}) : json("rubbish");
  return object.dump();
}

/// The checks of one kind. Each member function returns false, or nothing, once it has noted a fault.
class Trial {
 public:
  Trial(const core::KindDeclaration& kind, std::uint64_t seed)
      : kind_(kind),
        spec_schema_(json::parse(kind.spec_schema.empty() ? "{}" : kind.spec_schema, nullptr, false)),
        status_schema_(object_schema(kind, core::ResourceRole::primitive)["properties"]["status"]),
        claim_schema_(object_schema(kind, core::ResourceRole::claim)),
        dice_(seed) {}

  DecisionReport run(const std::string& given_spec) {
    constexpr std::array<std::uint32_t, 3> grant_limits{1, 2, many_grants};
    std::string understood;
    for (std::size_t i = 0; i < most_specs && report_.worlds < wanted_worlds; ++i) {
      World world(kind_, next_spec(given_spec), grant_limits[dice_.below(grant_limits.size())]);
      const auto first = ask(world);
      if (is_not_understood(first)) {
        report_.refusal = first.error().detail;
        continue;
      }
      if (!first) {
        fail(world, first.error().detail);
        return report_;
      }
      ++report_.worlds;
      if (!play(world) || !try_rubbish(world)) return report_;
      understood = world.spec();
    }
    if (!understood.empty()) try_many_claims(understood);
    return report_;
  }

 private:
  std::string next_spec(const std::string& given) {
    constexpr std::array<std::size_t, 4> optional_percents{0, 20, 50, 90};
    if (given.empty()) return generate(spec_schema_, dice_, optional_percents[dice_.below(4)]).dump();
    json spec = json::parse(given, nullptr, false);
    const json properties = spec_schema_.value("properties", json::object());
    for (const auto& [name, field] : properties.items()) {
      if (field.contains("default") && !spec.contains(name)) spec[name] = field["default"];
    }
    return spec.dump();
  }

  Result<Plan> ask(const World& world) {
    ++report_.decisions;
    return world.decide();
  }

  bool fail(const World& world, std::string fault) {
    report_.fault = std::move(fault);
    report_.input = world.describe();
    return false;
  }

  // Returns why a plan is wrong in itself, or an empty text.
  std::string why_wrong(const World& world, const Result<Plan>& plan) {
    if (is_not_understood(plan))
      return "decide understood this spec at first, but not after its own decisions: " + plan.error().detail;
    if (!plan) return plan.error().detail;
    const auto again = ask(world);
    if (!again && !is_not_understood(again)) return again.error().detail;
    if (!again || text_of(*again) != text_of(*plan) || again->dependencies != plan->dependencies)
      return "decide gives two answers to the same input: it must use no clock, random number or static variable";
    if (!plan->status) return {};
    const std::string why = why_unfit(json::parse(*plan->status, nullptr, false), status_schema_, "status");
    return why.empty() ? why : "decide gives a status that does not fit: " + why;
  }

  std::optional<World::Change> step(World& world) {
    const auto plan = ask(world);
    std::string why = why_wrong(world, plan);
    if (why.empty()) return world.apply(*plan);
    fail(world, std::move(why));
    return std::nullopt;
  }

  // Decides at one moment until nothing changes.
  bool come_to_rest(World& world) {
    bool may_grant = true;
    for (int i = 0; i < most_decisions_to_rest; ++i) {
      const auto change = step(world);
      if (!change) return false;
      if (change->grants > 0 && !may_grant) {
        return fail(world,
                    "decide grants more when it sees its own result: it must count holders, and grant all "
                    "that it can at once");
      }
      if (change->grants == 0 && !change->ends_claim && !change->other && !change->state) return true;
      may_grant = change->grants == world.max_grants() || change->ends_claim || change->other;
    }
    return fail(world, "decide never comes to rest: each decision changes the state or the needs again");
  }

  // Like come_to_rest(). A limit may fall below what is in use, but no grant may then add to the usage.
  bool rest_within_limit(World& world) {
    if (kind_.mode != core::Mode::granted) return come_to_rest(world);
    const auto before = world.usage();
    const std::int64_t grants = world.grants();
    if (!come_to_rest(world)) return false;
    const auto after = world.usage();
    if (!after) return fail(world, after.error().detail);
    report_.has_usage = report_.has_usage || after->is_stated;
    if (!after->is_over_limit() || world.grants() == grants || (before && after->used <= before->used)) return true;
    return fail(world, fmt::format("decide grants beyond its limit: its facts say that {} of {} are in use",
                                   after->used, after->limit));
  }

  // The operator decides again after each write, a moment later. That must not lead to another write for ever.
  bool stay_at_rest(World& world) {
    for (int i = 0; i < idle_decisions; ++i) {
      world.pass(idle_time);
      const auto change = step(world);
      if (!change) return false;
      if (change->grants > 0 || change->ends_claim || (!change->state && !change->status)) return true;
    }
    return fail(world,
                "decide changes its state or status with time alone, so the operator would write for ever: "
                "write when something ends, not how long it still takes");
  }

  bool check_facts(const World& world) {
    if (!kind_.facts.describe) return true;
    for (const bool with_claims : {false, true}) {
      const char* value = with_claims || kind_.facts.value_word.empty() ? "" : "rubbish";
      const auto facts = world.describe_primitive(with_claims, value);
      if (!facts) return fail(world, facts.error().detail);
      if (const auto again = world.describe_primitive(with_claims, value); !again || *again != *facts)
        return fail(world, "describe gives two answers to the same question");
    }
    return true;
  }

  bool play(World& world) {
    constexpr std::array<std::int64_t, 4> pauses{0, 1'000'000, 20'000'000, 7'200'000'000};
    for (int i = 0; i < steps_of_world; ++i) {
      world.end_some(dice_);
      world.add_claims(dice_.below(5), claim_schema_, dice_);
      if (!rest_within_limit(world) || !stay_at_rest(world) || !check_facts(world)) return false;
      world.pass(pauses[dice_.below(pauses.size())]);
    }
    return true;
  }

  // A value of the wrong type must never crash decide. In a required field it must also be noticed.
  bool try_rubbish(const World& world) {
    const json spec = json::parse(world.spec(), nullptr, false);
    const json state = json::parse(world.state(), nullptr, false);
    const json required = spec_schema_.value("required", json::array());
    for (const auto& member : spec.items()) {
      const std::string& name = member.key();
      const auto plan = world.decide(with_rubbish(spec, name), world.state());
      if (is_not_understood(plan)) continue;
      if (!plan) return fail(world, fmt::format("with a wrong type in spec.{}: {}", name, plan.error().detail));
      const json* field = schema_of(spec_schema_, name);
      const bool has_one_type = field != nullptr && field->contains("type");
      if (has_one_type && std::find(required.begin(), required.end(), name) != required.end())
        return fail(world, fmt::format("decide accepts a wrong type in spec.{}: it must return not_understood", name));
    }
    for (const auto& member : state.items()) {
      const auto plan = world.decide(world.spec(), with_rubbish(state, member.key()));
      if (!plan && !is_not_understood(plan))
        return fail(world, fmt::format("with a wrong type in state.{}: {}", member.key(), plan.error().detail));
    }
    return true;
  }

  void try_many_claims(const std::string& spec) {
    World world(kind_, spec, many_grants);
    world.add_claims(many_claims, claim_schema_, dice_);
    if (const auto plan = ask(world); !plan) fail(world, plan.error().detail);
  }

  const core::KindDeclaration& kind_;
  json spec_schema_;  // only the kind's own fields
  json status_schema_;
  json claim_schema_;
  Dice dice_;
  DecisionReport report_;
};

}  // namespace

DecisionReport check_decisions(const core::KindDeclaration& kind, std::uint64_t seed, const std::string& spec) {
  return Trial(kind, seed).run(spec);
}

}  // namespace konductor::kondctl::verify
