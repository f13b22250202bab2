#include "core/decision/description.hpp"

#include "core/decision/decision.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <map>

namespace konductor::core {
namespace {

using nlohmann::json;

/// Returns the usage from the first printer column whose value has the form "3/10".
Usage progress_in_columns(const KindDeclaration& kind, const json& object) {
  for (const ColumnDeclaration& column : kind.columns) {
    const json* value = column.role == ResourceRole::primitive ? kube::find_column(object, column.json_path) : nullptr;
    if (value == nullptr) continue;
    const std::string& text = kube::text_at(*value, "");
    const char* end = text.data() + text.size();
    std::uint32_t done = 0;
    std::uint32_t all = 0;
    const auto [slash, error] = std::from_chars(text.data(), end, done);
    if (error != std::errc{} || slash == end || *slash != '/') continue;
    const auto [rest, second_error] = std::from_chars(slash + 1, end, all);
    if (second_error != std::errc{} || rest != end) continue;
    return {/*is_stated=*/true, all, done, fmt::format("{} of {} {}", done, all, kube::in_lower_case(column.name))};
  }
  return {};
}

/// Reads the usage from status.inUse. A sum of the holders would miss units that previous holders have spent.
Usage usage_in_status(const KindDeclaration& kind, const json& object) {
  constexpr std::int64_t absent = -1;
  const std::int64_t used = kube::integer_at(object, "status.inUse").value_or(absent);
  if (kind.scales()) {
    const std::int64_t scale = kube::integer_at(object, kind.scale.spec).value_or(absent);
    if (used < 0 && scale == 0) return {/*is_stated=*/true, /*limit=*/0, /*used=*/0, "paused"};
    if (used < 0 || scale < 0) return {};
    return {/*is_stated=*/true, /*limit=*/scale, used};
  }
  const std::int64_t available = kube::integer_at(object, "status.available").value_or(absent);
  if (used < 0 || available < 0) return {};
  std::int64_t limit = 0;
  const bool overflows = __builtin_add_overflow(used, available, &limit);
  if (overflows) return {};
  return {/*is_stated=*/true, limit, used};
}

/// Returns the objects that the plugin would ask for if the primitive were new. This includes satisfied dependencies.
std::vector<DependencyStatus> dependencies_in_plan(const KindDeclaration& kind, const Primitive& primitive) {
  // A decision is a pure function, so this trial changes nothing.
  Observation as_new = observation_of(primitive, {});
  as_new.generation = 1;
  as_new.state = "{}";
  as_new.now = 0;
  as_new.created = 0;
  std::vector<DependencyStatus> all;
  if (const auto plan = kind.decide(as_new)) {
    for (const Dependency& dependency : plan->dependencies)
      all.push_back({.group = dependency.group,
                     .type = dependency.plural + dependency.kind,  // only one of them is set
                     .ns = dependency.ns,
                     .name = dependency.object_name,
                     .label_selector = dependency.label_selector,
                     .owner = dependency.owner});
  }
  return all;
}

/// Converts an element of status.results. Its `condition` begins with TYPE/NAME or TYPE/NAMESPACE/NAME. If that matches
/// exactly one of `requested`, the result refers to that object.
DependencyStatus dependency_in_result(const json& result, const std::vector<DependencyStatus>& requested) {
  const std::string& condition = kube::text_at(result, "condition");
  const std::string path = condition.substr(0, condition.find_first_of("=:@ "));
  const auto matches = [&path](const DependencyStatus& candidate) {
    return !candidate.name.empty() && path.ends_with("/" + candidate.name);
  };
  DependencyStatus found;
  if (std::ranges::count_if(requested, matches) == 1) found = *std::ranges::find_if(requested, matches);
  const bool is_met = kube::boolean_at(result, "met") == true;
  found.progress = is_met ? DependencyStatus::Progress::met : DependencyStatus::Progress::unmet;
  found.title = kube::one_line(condition);
  found.message = kube::one_line(kube::text_at(result, "message"));
  return found;
}

/// Guesses which holders block each waiting claim: the holders with the same identity (key). A claim that only waits
/// for its turn in the queue gets no blockers.
std::vector<Blockers> blockers_by_identity(const KindDeclaration& kind, AllClaims claims) {
  constexpr std::size_t max_blockers = 64;
  // `claims` has the holders first, so all holders of an identity are collected before the first waiting claim.
  std::map<std::string_view, Blockers> holders;
  std::vector<Blockers> blocked;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    const Claim& claim = *claims[i];
    const std::string_view identity = identity_of(claim, kind);
    if (identity.empty()) continue;
    Blockers& blockers = holders[identity];
    if (holds(claim.status.phase)) {
      blockers.is_cut = blockers.behind.size() == max_blockers;
      if (!blockers.is_cut) blockers.behind.push_back(i);
    } else if (!blockers.behind.empty() && !is_only_queued(claim)) {
      blocked.push_back(blockers);
      blocked.back().claim = i;
    }
  }
  return blocked;
}

}  // namespace

Facts derive_facts(const KindDeclaration& kind, const Primitive& primitive) {
  const json& object = *primitive.object;
  Facts facts;
  facts.usage = kind.mode == Mode::granted ? usage_in_status(kind, object) : progress_in_columns(kind, object);
  if (kind.mode != Mode::observed || !kind.decide) return facts;
  auto requested = dependencies_in_plan(kind, primitive);
  if (const json* results = kube::find_path(object, "status.results"); results != nullptr && results->is_array())
    for (const json& result : *results)
      if (kube::boolean_at(result, "met").has_value())
        facts.dependencies.push_back(dependency_in_result(result, requested));
  if (facts.dependencies.empty()) facts.dependencies = std::move(requested);
  return facts;
}

Result<Facts> describe(const KindDeclaration& kind, const Primitive& primitive, kube::WallTime now,
                       std::optional<AllClaims> claims) {
  if (!kind.facts.describe) {
    Facts facts = derive_facts(kind, primitive);
    facts.blocked = blockers_by_identity(kind, claims.value_or(AllClaims{}));
    return facts;
  }
  std::vector<ClaimFacts> shown;
  for (const Claim* claim : claims.value_or(AllClaims{})) shown.push_back(stored_facts(*claim));
  const json* stored = kube::find_field(*primitive.object, "status");
  std::string status = "{}";
  if (stored != nullptr)
    status = stored->dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, json::error_handler_t::replace);
  FactsInput input{observation_of(primitive, now), claims.has_value(), status};
  input.primitive.claims = shown;
  return kind.facts.describe(input);
}

Result<Facts> describe(const KindDeclaration& kind, std::shared_ptr<const json> object, kube::WallTime now,
                       std::optional<AllClaims> claims) {
  const auto primitive = parse_primitive(std::move(object));
  if (!primitive) return std::unexpected(primitive.error());
  return describe(kind, *primitive, now, claims);
}

std::vector<DependencyStatus> dependencies_in_spec(const KindDeclaration& kind, const std::string& ns,
                                                   std::string spec) {
  Primitive unstored;
  unstored.name.ns = ns;
  unstored.spec = std::move(spec);
  unstored.state = "{}";
  unstored.object = std::make_shared<const json>();
  auto facts = describe(kind, unstored, /*now=*/{});
  if (!facts) return {};
  for (DependencyStatus& candidate : facts->dependencies)
    if (candidate.ns.empty()) candidate.ns = ns;
  return std::move(facts->dependencies);
}

}  // namespace konductor::core
