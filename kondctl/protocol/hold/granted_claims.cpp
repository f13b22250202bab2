#include "kondctl/protocol/hold/granted_claims.hpp"

#include "core/model/reserved_keys.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

std::string to_variable_name(std::string name) {
  for (char& letter : name) {
    const auto byte = static_cast<unsigned char>(letter);
    letter = std::isalnum(byte) != 0 ? static_cast<char>(std::toupper(byte)) : '_';
  }
  return name;
}

/// Returns the variable for the value of a grant, without its prefix: "ITEM" for the word "item". If kondctl needs that
/// variable itself, only the variable that all kinds share is set.
std::string given_variable_of(const core::KindDeclaration& kind) {
  return core::is_internal_to_kondctl(kind.given_word) ? "GIVEN" : to_variable_name(kind.given_word);
}

/// Returns how long before the end of a claim with this TTL the command is killed.
Duration kill_margin(Duration ttl) {
  // stop_times() counts back from an expiry. Any expiry gives the same margin, and the grace period does not affect it.
  return MonoTime{} - stop_times(/*lost_at=*/MonoTime{}, ttl, /*stop_grace=*/Duration{0}).kill;
}

std::optional<kube::WallTime> earliest_closing(std::span<const GrantedClaim> claims) {
  std::optional<kube::WallTime> earliest;
  for (const auto& [request, grant] : claims)
    if (grant.closes_at && (!earliest || *grant.closes_at < *earliest)) earliest = grant.closes_at;
  return earliest;
}

/// Returns nothing if no primitive can close, so that the command inherits the time of an outer `run`.
std::optional<std::string> closing_variable(std::span<const GrantedClaim> claims) {
  if (std::ranges::none_of(claims, [](const GrantedClaim& claim) { return claim.request.kind->closes; }))
    return std::nullopt;
  const auto time = earliest_closing(claims);
  return "KONDUCTOR_CLOSES_AT" + (time ? "=" + kube::to_rfc3339(*time) : "");
}

nlohmann::json grant_to_json(const GrantedClaim& claim) {
  const auto& [request, grant] = claim;
  // "tokenString" is for JSON parsers that round a number with 19 digits.
  nlohmann::json fields = {{"kind", request.kind->names.kind},
                           {"name", request.primitive.name},
                           {"namespace", request.primitive.ns},
                           {"claim", request.claim.name},
                           {"uid", grant.uid},
                           {"token", grant.token},
                           {"tokenString", std::to_string(grant.token)},
                           {"units", grant.units},
                           {"ttl", kube::to_string(grant.ttl)},
                           {"lifetime", to_string(grant.lifetime)},
                           {"holder", request.holder},
                           {"adopted", grant.adopted},
                           {"release", release_command(*request.kind, request.primitive, request.claim)}};
  if (!grant.given.empty()) fields["given"] = grant.given;
  if (grant.remainder > 0) fields["remainder"] = grant.remainder;
  if (grant.schedule) fields["schedule"] = core::to_json(*grant.schedule);
  if (grant.closes_at) fields["closesAt"] = kube::to_rfc3339(*grant.closes_at);
  if (grant.is_used_up)
    for (const char* field : {"ttl", "lifetime", "release"}) fields.erase(field);
  return fields;
}

}  // namespace

CombinedExpiry combined_expiry(std::span<const GrantedClaim> claims) {
  CombinedExpiry expiry{Duration::max(), MonoTime::max()};
  // The kill margin will be derived from the shortest TTL. So shift each expiry, to keep the claim's own kill time.
  for (const auto& [request, grant] : claims) expiry.ttl = std::min(expiry.ttl, grant.ttl);
  for (const auto& [request, grant] : claims)
    expiry.lost_at = std::min(expiry.lost_at, grant.lost_at - kill_margin(grant.ttl) + kill_margin(expiry.ttl));
  return expiry;
}

std::vector<std::string> grant_variables(std::span<const GrantedClaim> claims, const GrantedClaim& main,
                                         const std::string& ns) {
  const ClaimRequest& main_request = main.request;
  std::map<std::string, std::string> values = {{"TOKEN", std::to_string(main.grant.token)},
                                               {"CLAIM", main_request.claim.name},
                                               {"CLAIM_NAMESPACE", main_request.claim.ns},
                                               {"PRIMITIVE", main_request.primitive.name},
                                               {"NAMESPACE", main_request.primitive.ns}};
  if (const std::string& given = main.grant.given; !given.empty()) {
    values[given_variable_of(*main_request.kind)] = given;
    values["GIVEN"] = given;
  }
  // Two variables tell a nested kondctl which claims are held around it: `held` has their UIDs, and `callers` their
  // names. Both begin with the claims that were already held around this process.
  std::vector<std::string> held = claims.front().request.enclosing;
  std::vector<std::string> callers = main_request.callers;
  for (const auto& [request, grant] : claims) {
    const std::string ns_prefix = request.primitive.ns == ns ? "" : request.primitive.ns + "__";
    const std::string suffix = "_" + request.kind->display_name() + "_" + ns_prefix + request.primitive.name;
    values.emplace("TOKEN" + suffix, std::to_string(grant.token));
    if (!grant.is_used_up) {
      held.push_back(grant.uid);
      callers.push_back(request.claim.name);
    }
    if (grant.given.empty()) continue;
    values.emplace("GIVEN" + suffix, grant.given);
    // emplace() does not overwrite, so this variable keeps the value of `main`, or else of the first claim that has
    // one.
    values.emplace(given_variable_of(*request.kind), grant.given);
  }
  std::vector<std::string> variables = {std::string(enclosing_variable) + "=" + enclosing_list(held),
                                        std::string(callers_variable) + "=" + enclosing_list(callers)};
  for (const auto& [name, value] : values) variables.push_back("KONDUCTOR_" + to_variable_name(name) + "=" + value);
  if (auto closing = closing_variable(claims)) variables.push_back(std::move(*closing));
  return variables;
}

nlohmann::json grants_to_json(std::span<const GrantedClaim> claims) {
  nlohmann::json fields = grant_to_json(claims.front());
  if (claims.size() == 1) return fields;
  if (const auto time = earliest_closing(claims)) fields["closesAt"] = kube::to_rfc3339(*time);
  for (const GrantedClaim& claim : claims) {
    nlohmann::json part = grant_to_json(claim);
    part["claimNamespace"] = claim.request.claim.ns;
    fields["parts"].push_back(std::move(part));
  }
  return fields;
}

}  // namespace konductor::kondctl
