#include "kondctl/protocol/hold/granted_claims.hpp"

#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <map>

namespace konductor::kondctl {
namespace {

std::string as_variable(std::string word) {
  for (char& letter : word) {
    const auto byte = static_cast<unsigned char>(letter);
    letter = std::isalnum(byte) != 0 ? static_cast<char>(std::toupper(byte)) : '_';
  }
  return word;
}

/// Returns how long before the end of a claim with this TTL the command is killed.
Duration margin_of(Duration ttl) {
  return MonoTime{} - stop_times(MonoTime{}, ttl, Duration{0}).kill;
}

nlohmann::json facts_of_grant(const GrantedClaim& claim) {
  const auto& [request, grant] = claim;
  nlohmann::json facts = {{"kind", request.kind->names.kind},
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
  if (!grant.given.empty()) facts["given"] = grant.given;
  if (grant.remainder > 0) facts["remainder"] = grant.remainder;
  if (grant.is_used_up)
    for (const char* member : {"ttl", "lifetime", "release"}) facts.erase(member);
  return facts;
}

}  // namespace

CombinedExpiry combined_expiry(std::span<const GrantedClaim> claims) {
  CombinedExpiry term{Duration::max(), MonoTime::max()};
  for (const auto& [request, grant] : claims) term.ttl = std::min(term.ttl, grant.ttl);
  for (const auto& [request, grant] : claims)
    term.lost_at = std::min(term.lost_at, grant.lost_at - margin_of(grant.ttl) + margin_of(term.ttl));
  return term;
}

std::vector<std::string> grant_variables(std::span<const GrantedClaim> claims, const GrantedClaim& main,
                                         const std::string& ns) {
  const ClaimRequest& named = main.request;
  std::map<std::string, std::string> values = {{"TOKEN", std::to_string(main.grant.token)},
                                               {"CLAIM", named.claim.name},
                                               {"CLAIM_NAMESPACE", named.claim.ns},
                                               {"PRIMITIVE", named.primitive.name},
                                               {"NAMESPACE", named.primitive.ns}};
  if (const std::string& given = main.grant.given; !given.empty())
    values["GIVEN"] = values[as_variable(named.kind->given_word)] = given;
  std::vector<std::string> held = claims.front().request.enclosing;
  std::vector<std::string> callers = named.callers;
  for (const auto& [request, grant] : claims) {
    const std::string name = "_" + request.kind->display_name() + "_" +
                             (request.primitive.ns == ns ? "" : request.primitive.ns + "__") + request.primitive.name;
    values.emplace("TOKEN" + name, std::to_string(grant.token));
    if (!grant.is_used_up) {
      held.push_back(grant.uid);
      callers.push_back(request.claim.name);
    }
    if (grant.given.empty()) continue;
    values.emplace("GIVEN" + name, grant.given);
    values.emplace(as_variable(request.kind->given_word), grant.given);
  }
  std::vector<std::string> variables = {std::string(enclosing_variable) + "=" + enclosing_list(held),
                                        std::string(callers_variable) + "=" + enclosing_list(callers)};
  for (const auto& [name, value] : values) variables.push_back("KONDUCTOR_" + as_variable(name) + "=" + value);
  return variables;
}

nlohmann::json grants_to_json(std::span<const GrantedClaim> claims) {
  nlohmann::json facts = facts_of_grant(claims.front());
  if (claims.size() == 1) return facts;
  for (const GrantedClaim& claim : claims)
    facts["parts"].emplace_back(facts_of_grant(claim))["claimNamespace"] = claim.request.claim.ns;
  return facts;
}

}  // namespace konductor::kondctl
