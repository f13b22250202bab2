#include "kondctl/verify/world.hpp"

#include "core/decision/description.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl::verify {
namespace {

using core::ClaimState;
using core::VerdictKind;
using nlohmann::json;

constexpr std::int64_t one_second = 1'000'000;
constexpr std::int64_t world_created = 1'800'000'000 * one_second;  // in January 2027

core::FieldValue random_field(const core::FieldDeclaration& field, const json& claim_schema, RandomSource& random) {
  const json* schema = schema_of(claim_schema, field.path);
  json value;
  if (schema != nullptr)
    value = random.percent(80) ? generate(*schema, random, /*optional_percent=*/0) : schema->value("default", json());
  core::FieldValue result;
  result.type = field.type;
  if (field.type == core::ValueType::string && value.is_string()) {
    result.present = true;
    result.text = value.get<std::string>();
  } else if (field.type == core::ValueType::duration) {
    result.present = value.is_string();
    result.integer = result.present ? random.from_to(1, 60) * one_second : 0;
  } else if (value.is_boolean() || value.is_number_integer()) {
    result.present = true;
    result.integer = value.is_boolean() ? std::int64_t{value.get<bool>()} : value.get<std::int64_t>();
  }
  return result;
}

// Normalizes JSON as the API server does: sorted keys, no white space.
std::string as_stored(const std::string& text) {
  return json::parse(text, nullptr, /*allow_exceptions=*/false).dump();
}

}  // namespace

World::World(const core::KindDeclaration& kind, std::string spec, std::uint32_t max_grants)
    : kind_(kind), spec_(std::move(spec)), max_grants_(max_grants), now_(world_created) {}

void World::add_claims(std::size_t count, const json& schema, RandomSource& random) {
  if (kind_.mode == core::Mode::observed) return;
  const bool granted = kind_.mode == core::Mode::granted;
  for (std::size_t i = 0; i < count; ++i) {
    Claim claim;
    claim.name = fmt::format("claim-{:05}", ++claims_made_);
    const bool is_in_own_namespace = random.percent(80) || !kind_.offers_namespaces();
    claim.key = (is_in_own_namespace ? "verify/" : "other/") + claim.name;
    claim.facts.created = now_ - now_ % one_second;  // creationTimestamp has whole seconds
    if (!kind_.units_field.empty() && random.percent(30)) claim.facts.units = random.from_to(2, 3);
    if (granted && random.percent(20)) claim.facts.priority = random.from_to(-1, 2);
    claim.facts.no_wait = granted && random.percent(15);
    if (!kind_.participant_field.empty()) claim.participant = std::to_string(random.below(count + 4));  // some repeat
    for (const auto& field : kind_.claim_fields) claim.fields.push_back(random_field(field, schema, random));
    claims_.push_back(std::move(claim));
  }
  std::ranges::sort(claims_, [](const Claim& lhs, const Claim& rhs) {
    if (lhs.facts.priority != rhs.facts.priority) return lhs.facts.priority > rhs.facts.priority;
    return lhs.name < rhs.name;
  });
}

void World::end_some(RandomSource& random) {
  for (Claim& claim : claims_) {
    const bool waits = claim.facts.state == ClaimState::waiting;
    if (!claim.outcome.empty() || !random.percent(waits ? 10 : 50)) continue;
    if (!waits && kind_.reports_unused_grants && random.percent(30)) {
      claim.outcome = "Unused";
    } else if (!waits && kind_.holders_report && random.percent(80)) {
      claim.outcome = random.percent(50) ? "Succeeded" : "Failed";
    } else {
      claim.facts.state = ClaimState::ended;
    }
  }
  std::erase_if(claims_, [](const Claim& claim) { return claim.facts.state == ClaimState::ended; });
}

core::ClaimFacts World::facts_of(const Claim& claim) {
  core::ClaimFacts facts = claim.facts;
  facts.uid = claim.name;
  facts.key = claim.key;
  facts.holder = claim.name;
  facts.outcome = claim.outcome;
  facts.fields = claim.fields;
  facts.participant = claim.participant;
  facts.given = claim.given;
  facts.reason = claim.reason;
  return facts;
}

Result<core::Plan> World::decide(const std::string& spec, const std::string& state) const {
  std::vector<core::ClaimFacts> claims;
  std::ranges::transform(claims_, std::back_inserter(claims), facts_of);
  std::vector<core::ObservedObject> observed(dependencies_.size());
  for (std::size_t i = 0; i < dependencies_.size(); ++i) {
    observed[i].state = dependencies_[i].malformed ? core::ObservedState::malformed : core::ObservedState::absent;
    observed[i].dependency_id = dependencies_[i].id;
    observed[i].name = dependencies_[i].object_name;
    observed[i].message = dependencies_[i].malformed.value_or("");
  }
  core::Observation seen = observation(claims);
  seen.spec = spec;
  seen.state = state;
  seen.observed = observed;
  return kind_.decide(seen);
}

Result<core::Facts> World::describe_primitive(bool with_claims, std::string_view value) const {
  std::vector<core::ClaimFacts> claims;
  if (with_claims) std::ranges::transform(claims_, std::back_inserter(claims), facts_of);
  // `describe` expects the holders first, and then the waiting claims.
  std::ranges::stable_partition(claims, [](const auto& claim) { return claim.state != ClaimState::waiting; });
  return kind_.facts.describe(
      {observation(claims), with_claims, status_.empty() ? "{}" : std::string_view(status_), value});
}

Result<core::Usage> World::usage() const {
  if (kind_.facts.describe) {
    const auto facts = describe_primitive(/*with_claims=*/true, /*value=*/{});
    return facts.transform([](const auto& described) { return described.usage; });
  }
  core::Primitive primitive;
  primitive.object =
      std::make_shared<const json>(json{{"spec", json::parse(spec_, nullptr, /*allow_exceptions=*/false)},
                                        {"status", json::parse(status_, nullptr, /*allow_exceptions=*/false)}});
  return core::derive_facts(kind_, primitive).usage;
}

core::Observation World::observation(std::span<const core::ClaimFacts> claims) const {
  return {.ns = "verify",
          .name = "example",
          .uid = "uid-of-example",
          .generation = 1,
          .spec = spec_,
          .state = state_,
          .now = now_,
          .max_grants = max_grants_,
          .claims = claims,
          .observed = {},
          .created = world_created};
}

void World::apply_verdict(const core::Verdict& verdict, Change& change) {
  Claim& claim = claims_[verdict.claim];
  switch (verdict.kind) {
    case VerdictKind::wait:
      if (claim.facts.state == ClaimState::waiting) claim.reason = verdict.reason;
      break;
    case VerdictKind::grant:
    case VerdictKind::grant_consume:
      ++change.grants;
      claim.facts.state = ClaimState::granted;
      claim.facts.token = ++last_token_;
      claim.facts.granted_at = now_;
      if (verdict.kind == VerdictKind::grant_consume) claim.facts.units = 0;
      claim.given = verdict.given;
      claim.reason.clear();
      break;
    case VerdictKind::revoke:
      change.holder_or_dependency = change.holder_or_dependency || claim.facts.state != ClaimState::revoking;
      claim.facts.state = ClaimState::revoking;
      break;
    case VerdictKind::deny: claim.facts.state = ClaimState::ended; break;
    case VerdictKind::discard:
    case VerdictKind::finish:
    case VerdictKind::satisfied:
      change.ends_claim = true;
      // The claim ends only after the new state is stored, which is in a decision that no longer changes the state.
      if (!change.state) claim.facts.state = ClaimState::ended;
      break;
  }
}

std::string World::phase_after(const core::Plan& plan) const {
  const json status = json::parse(plan.status.value_or("{}"), nullptr, /*allow_exceptions=*/false);
  return status.contains("phase") ? kube::text_at(status, "phase") : phase_;
}

bool World::has_waiting_claim() const {
  return std::ranges::any_of(claims_, [](const Claim& claim) { return claim.facts.state == ClaimState::waiting; });
}

World::Change World::apply(const core::Plan& plan) {
  Change change;
  phase_ = phase_after(plan);
  if (plan.state) {
    change.state = state_ != as_stored(*plan.state);  // the operator compares before the API server rounds
    StoredState stored = stored_state(*plan.state);
    state_ = std::move(stored.json);
    if (!rounded_) rounded_ = std::move(stored.rounded);
  }
  if (plan.status) {
    std::string status = as_stored(*plan.status);
    change.status = status != status_;
    status_ = std::move(status);
  }
  change.holder_or_dependency = dependencies_ != plan.dependencies;
  dependencies_ = plan.dependencies;
  for (const core::Verdict& verdict : plan.verdicts) apply_verdict(verdict, change);
  // The operator denies a claim with `no_wait` if a complete decision has not granted it.
  const bool is_complete = change.grants < max_grants_;  // the plugin has granted all that it can
  const auto has_ended = [is_complete](const Claim& claim) {
    const bool is_refused = is_complete && claim.facts.no_wait && claim.facts.state == ClaimState::waiting;
    return is_refused || claim.facts.state == ClaimState::ended;
  };
  if (std::erase_if(claims_, has_ended) > 0) change.ends_claim = true;
  return change;
}

std::string World::describe() const {
  constexpr std::size_t max_bytes = 300;
  const auto waits = [](const Claim& claim) { return claim.facts.state == ClaimState::waiting; };
  const auto waiting = std::ranges::count_if(claims_, waits);
  return fmt::format("spec {}, state {}, waiting claims {}, holders {}, max_grants {}",
                     kube::one_line(spec_, max_bytes), kube::one_line(state_, max_bytes), waiting,
                     std::ssize(claims_) - waiting, max_grants_);
}

}  // namespace konductor::kondctl::verify
