#include "kondctl/verify/decisions.hpp"

#include "core/model/unknown_field.hpp"
#include "kondctl/verify/schema.hpp"
#include "kondctl/verify/world.hpp"
#include "kube/values/text.hpp"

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

constexpr std::size_t wanted_worlds = 30;  // specs to simulate
constexpr std::size_t max_specs = 600;     // specs to generate at most: the plugin may refuse many
constexpr int steps_per_world = 6;
constexpr int max_jumps_to_first_grant = 50;  // enough for a kind that looks at the time each hour for two days
constexpr int max_decisions_to_converge = 100;
constexpr int idle_decisions = 4;            // of this many decisions without new input, one must change nothing
constexpr std::int64_t idle_time = 100'000;  // microseconds, about one write of a status
constexpr std::int64_t year = std::int64_t{366} * 86'400'000'000;  // microseconds
constexpr std::size_t many_claims = 10'000;
constexpr std::uint32_t many_grants = 64;

std::string text_of(const Plan& plan) {
  std::string text =
      fmt::format("{} {} {}", plan.state.value_or(""), plan.status.value_or(""), plan.look_again_at.value_or(0));
  for (const auto& verdict : plan.verdicts)
    text += fmt::format("\n{} {} {} {} {} {} {} {} {}", verdict.claim, static_cast<int>(verdict.kind), verdict.reason,
                        verdict.message, verdict.grace, verdict.given, verdict.retry_after, verdict.remainder,
                        verdict.schedule ? core::to_json(*verdict.schedule).dump() : "");
  for (const auto& condition : plan.conditions)
    text += fmt::format("\n{} {} {} {}", condition.type, static_cast<int>(condition.status), condition.reason,
                        condition.message);
  for (const auto& event : plan.events) text += fmt::format("\n{} {} {}", event.warning, event.reason, event.message);
  return text;
}

bool is_not_understood(const Result<Plan>& plan) {
  return !plan && plan.error().code == Errc::invalid;
}

std::string with_wrong_type(json object, const std::string& name) {
  object[name] = object[name].is_string() ? json::array({true}) : json("rubbish");
  return object.dump();
}

/// For each spec that `decide` understands, the checker builds a World, and then:
///  1. simulate() adds and ends random claims, and lets time pass. After each such step, the decisions must come to
///     rest (converge()), stay at rest (check_stays_idle()), and grant nothing beyond the limit (within_limit()).
///  2. check_wrong_types() passes values of the wrong type in the spec and in the state.
/// At the end, check_many_claims() makes one decision with a very long queue.
///
/// The first fault ends the run. fail() records the fault, and the member function then returns false or nullopt.
class DecisionChecker {
 public:
  DecisionChecker(const core::KindDeclaration& kind, std::uint64_t seed)
      : kind_(kind),
        spec_schema_(
            json::parse(kind.spec_schema.empty() ? "{}" : kind.spec_schema, nullptr, /*allow_exceptions=*/false)),
        status_schema_(object_schema(kind, core::ResourceRole::primitive)["properties"]["status"]),
        claim_schema_(object_schema(kind, core::ResourceRole::claim)),
        random_(seed) {}

  DecisionReport run(const std::string& given_spec) {
    constexpr std::array<std::uint32_t, 3> grant_limits{1, 2, many_grants};
    std::string understood;  // the last spec that the plugin has accepted
    for (std::size_t i = 0; i < max_specs && needs_more_worlds(); ++i) {
      World world(kind_, next_spec(given_spec), grant_limits[random_.below(grant_limits.size())]);
      const auto first = decide(world);
      if (is_not_understood(first)) {
        report_.refusal = first.error().detail;
        continue;
      }
      if (!first) {
        fail(world, first.error().detail);
        return report_;
      }
      ++report_.worlds;
      if (!simulate(world) || !check_wrong_types(world)) return report_;
      understood = world.spec();
    }
    if (!understood.empty()) check_many_claims(understood);
    return report_;
  }

 private:
  // A kind that closes gets five times as many worlds, until one of them has been closed while a claim waited.
  [[nodiscard]] bool needs_more_worlds() const {
    if (kind_.closes && !report_.was_closed) return report_.worlds < 5 * wanted_worlds;
    return report_.worlds < wanted_worlds;
  }

  // Returns a random spec, or else the given spec with the defaults that the API server would add.
  std::string next_spec(const std::string& given) {
    constexpr std::array<std::size_t, 4> chances{0, 20, 50, 90};  // in percent, that an optional field is set
    if (given.empty()) return generate(spec_schema_, random_, chances[random_.below(chances.size())]).dump();
    return core::with_defaults(json::parse(given, nullptr, /*allow_exceptions=*/false), &spec_schema_).dump();
  }

  Result<Plan> decide(const World& world) {
    ++report_.decisions;
    return world.decide();
  }

  bool fail(const World& world, std::string fault) {
    report_.fault = std::move(fault);
    report_.input = world.describe();
    report_.rounded = world.rounded();
    return false;
  }

  std::optional<std::string> find_plan_problem(const World& world, const Result<Plan>& plan) {
    if (is_not_understood(plan))
      return "decide understood this spec at first, but not after its own decisions: " + plan.error().detail;
    if (!plan) return plan.error().detail;
    const auto again = decide(world);
    if (!again && !is_not_understood(again)) return again.error().detail;
    if (!again || text_of(*again) != text_of(*plan) || again->dependencies != plan->dependencies)
      return "decide gives two answers to the same input: it must use no clock, random number or static variable";
    if (!plan->status) return std::nullopt;
    if (const auto violation = find_schema_violation(json::parse(*plan->status, nullptr, /*allow_exceptions=*/false),
                                                     status_schema_, "status"))
      return "decide gives a status that does not fit: " + *violation;
    return std::nullopt;
  }

  std::optional<std::string> find_closing_problem(const World& world, const Plan& plan) {
    const std::string phase = world.phase_after(plan);
    if (phase == kind_.wait.open_phase) return std::nullopt;
    report_.was_closed = report_.was_closed || world.has_waiting_claim();
    const auto is_grant = [](const core::Verdict& verdict) {
      return verdict.kind == core::VerdictKind::grant || verdict.kind == core::VerdictKind::grant_consume;
    };
    if (std::ranges::none_of(plan.verdicts, is_grant)) return std::nullopt;
    return fmt::format("decide grants while status.phase is {}: a kind with KONDUCTOR_CLOSES may grant only in {}",
                       kube::quoted(phase), kube::quoted(kind_.wait.open_phase));
  }

  // Returns the microseconds until the time at which the plugin asks to decide again, or 0 if it asks for none.
  // A time in the far future often means "never", and a correct plugin's arithmetic need not work for centuries. Only a
  // kind that closes is followed that far, because its next change is what has to be checked.
  std::int64_t time_to_next_decision(const World& world) {
    const auto plan = decide(world);
    if (!plan || !plan->look_again_at || *plan->look_again_at <= world.now()) return 0;
    return std::min(*plan->look_again_at - world.now(), kind_.closes ? 100 * year : year);
  }

  // Returns nullopt after a fault.
  std::optional<World::Change> step(World& world) {
    const auto plan = decide(world);
    auto problem = find_plan_problem(world, plan);
    if (!problem && kind_.closes) problem = find_closing_problem(world, *plan);
    if (!problem) {
      const World::Change change = world.apply(*plan);
      report_.grants += change.grants;
      if (!report_.rounded) report_.rounded = world.rounded();
      const bool asks_for_past_time = plan->look_again_at && *plan->look_again_at < world.now();
      if (change.affects_next_decision() || !asks_for_past_time) return change;
      problem = "decide changes nothing, and asks to look again at a time that has passed, so the operator would spin";
    }
    fail(world, std::move(*problem));
    return std::nullopt;
  }

  // Repeats the decision, without advancing the clock, until nothing changes.
  bool converge(World& world) {
    // A later decision may grant only if the previous decision was cut off at max_grants, or may have freed capacity.
    bool may_grant = true;
    for (int i = 0; i < max_decisions_to_converge; ++i) {
      const auto change = step(world);
      if (!change) return false;
      if (change->grants > 0 && !may_grant)
        return fail(world,
                    "decide grants more when it sees its own result: it must count holders, and grant all "
                    "that it can at once");
      if (!change->affects_next_decision()) return true;
      may_grant = change->grants == world.max_grants() || change->ends_claim || change->holder_or_dependency;
    }
    return fail(world, "decide never comes to rest: each decision changes the state or the needs again");
  }

  // Runs `decisions`, which is converge() or check_stays_idle(). A limit may fall below the usage, but no grant may
  // then add to the usage.
  bool within_limit(World& world, bool (DecisionChecker::*decisions)(World&)) {
    if (kind_.mode != core::Mode::granted) return (this->*decisions)(world);
    const auto before = world.usage();
    const std::int64_t grants = world.grants();
    if (!(this->*decisions)(world)) return false;
    const auto after = world.usage();
    if (!after) return fail(world, after.error().detail);
    report_.has_usage = report_.has_usage || after->is_stated;
    const bool has_added_usage = world.grants() != grants && (!before || after->used > before->used);
    if (!after->is_over_limit() || !has_added_usage) return true;
    return fail(world, fmt::format("decide grants beyond its limit: its facts say that {} of {} are in use",
                                   after->used, after->limit));
  }

  // The operator decides again after each write, a moment later. That must not lead to another write for ever.
  bool check_stays_idle(World& world) {
    for (int i = 0; i < idle_decisions; ++i) {
      world.advance(idle_time);
      const auto change = step(world);
      if (!change) return false;
      if (change->grants > 0) return converge(world);  // a deadline has come, and the limit is checked at rest
      // The end of a claim is new input, so it may change the state and the status.
      if (change->ends_claim || (!change->state && !change->status)) return true;
    }
    return fail(world,
                "decide changes its state or status with time alone, so the operator would write for ever: "
                "write when something ends, not how long it still takes");
  }

  // Checks that `describe` succeeds and is repeatable, both without and with the claims. A kind with a `value_word` is
  // also asked about a value that it cannot know.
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

  bool simulate(World& world) {
    constexpr std::array<std::int64_t, 4> pauses{0, 1'000'000, 20'000'000, 7'200'000'000};  // microseconds: 0 s to 2 h
    for (int i = 0; i < steps_per_world; ++i) {
      world.end_some(random_);
      world.add_claims(/*count=*/random_.below(5), claim_schema_, random_);
      if (!within_limit(world, &DecisionChecker::converge)) return false;
      if (!within_limit(world, &DecisionChecker::check_stays_idle) || !check_facts(world)) return false;
      world.advance(pauses[random_.below(pauses.size())]);
      const std::int64_t jump = random_.percent(50) ? time_to_next_decision(world) : 0;
      if (jump > 0) {
        const bool stops_just_before = random_.percent(25);
        world.advance(stops_just_before ? jump - 1 : jump);
      }
    }
    return wait_for_first_grant(world);
  }

  // A kind may grant only at certain times, and may ask for several decisions before the first of these times.
  bool wait_for_first_grant(World& world) {
    const std::int64_t end = world.now() + year;
    if (kind_.mode != core::Mode::granted) return true;
    for (int i = 0; i < max_jumps_to_first_grant && world.grants() == 0 && world.has_waiting_claim(); ++i) {
      const std::int64_t jump = time_to_next_decision(world);
      if (jump == 0 || world.now() >= end) break;
      world.advance(jump);
      if (!within_limit(world, &DecisionChecker::converge)) return false;
    }
    return true;
  }

  // A value of the wrong type must never crash decide. In a required field it must also be noticed.
  bool check_wrong_types(const World& world) {
    const json spec = json::parse(world.spec(), nullptr, /*allow_exceptions=*/false);
    const json state = json::parse(world.state(), nullptr, /*allow_exceptions=*/false);
    const json required = spec_schema_.value("required", json::array());
    for (const auto& entry : spec.items()) {
      const std::string& name = entry.key();
      const auto plan = world.decide(with_wrong_type(spec, name), world.state());
      if (is_not_understood(plan)) continue;
      if (!plan) return fail(world, fmt::format("with a wrong type in spec.{}: {}", name, plan.error().detail));
      const json* field = schema_of(spec_schema_, name);
      const bool has_one_type = field != nullptr && field->contains("type");
      if (has_one_type && std::ranges::contains(required, json(name)))
        return fail(world, fmt::format("decide accepts a wrong type in spec.{}: it must return not_understood", name));
    }
    for (const auto& entry : state.items()) {
      const auto plan = world.decide(world.spec(), with_wrong_type(state, entry.key()));
      if (!plan && !is_not_understood(plan))
        return fail(world, fmt::format("with a wrong type in state.{}: {}", entry.key(), plan.error().detail));
    }
    return true;
  }

  void check_many_claims(const std::string& spec) {
    World world(kind_, spec, many_grants);
    world.add_claims(many_claims, claim_schema_, random_);
    if (const auto plan = decide(world); !plan) fail(world, plan.error().detail);
  }

  const core::KindDeclaration& kind_;
  json spec_schema_;  // only the kind's own fields
  json status_schema_;
  json claim_schema_;
  RandomSource random_;
  DecisionReport report_;
};

}  // namespace

DecisionReport check_decisions(const core::KindDeclaration& kind, std::uint64_t seed, const std::string& spec) {
  return DecisionChecker(kind, seed).run(spec);
}

}  // namespace konductor::kondctl::verify
