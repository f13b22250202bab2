#include "kondctl/protocol/hold/handover.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <vector>

namespace konductor::kondctl {
namespace {

using Claims = std::vector<const ClaimSnapshot*>;

constexpr std::size_t max_listed = 10;
constexpr std::size_t max_holder_length = 60;

bool is_held(const ClaimSnapshot& view) {
  return core::holds(view.claim.status.phase) && !view.claim.metadata.deleting;
}

bool waits(const ClaimSnapshot& view) {
  return view.claim.status.phase == core::Phase::pending && !view.claim.metadata.deleting;
}

template <class Predicate>
Claims claims_where(std::span<const ClaimSnapshot> claims, Predicate matches) {
  Claims found;
  for (const ClaimSnapshot& view : claims)
    if (matches(view)) found.push_back(&view);
  return found;
}

bool matches_name(const ClaimSnapshot& view, const std::string& name, const std::string& text) {
  return !text.empty() && (text == name || text == view.claim.metadata.name.ns + "/" + name);
}

bool has_claim_name(const ClaimSnapshot& view, const std::string& text) {
  return matches_name(view, view.claim.metadata.name.name, text);
}

bool has_holder(const ClaimSnapshot& view, const std::string& text) {
  return matches_name(view, view.claim.spec.holder, text);
}

// Returns the claims that match by name. Adds the claims that match by holder, in namespaces without a match by name.
template <class ByName, class ByHolder>
Claims find_by_name_or_holder(std::span<const ClaimSnapshot> claims, ByName by_name, ByHolder by_holder) {
  Claims found = claims_where(claims, by_name);
  const Claims named = found;
  for (const ClaimSnapshot* view : claims_where(claims, by_holder)) {
    const auto is_in_same_ns = [view](const ClaimSnapshot* other) {
      return other->claim.metadata.name.ns == view->claim.metadata.name.ns;
    };
    if (std::ranges::none_of(named, is_in_same_ns)) found.push_back(view);
  }
  return found;
}

// Returns a list such as "q-1 (job-7), q-2 (job-8)". All names have their namespaces if one of them needs it.
std::string list_claims(const Claims& claims) {
  const bool in_full =
      std::ranges::any_of(claims, [](const ClaimSnapshot* view) { return view->claim.crosses_namespaces(); });
  std::vector<std::string> entries;
  for (std::size_t i = 0; i < std::min(claims.size(), max_listed); ++i) {
    const core::Claim& claim = claims[i]->claim;
    const std::string name = in_full ? kube::to_string(claim.metadata.name) : claim.metadata.name.name;
    entries.push_back(fmt::format("{} ({})", name, kube::one_line(claim.spec.holder, max_holder_length)));
  }
  std::string text = fmt::to_string(fmt::join(entries, ", "));
  if (claims.size() > max_listed) text += fmt::format(" and {} more", claims.size() - max_listed);
  return text;
}

std::string state_of(const ClaimSnapshot& view) {
  return view.claim.metadata.deleting ? "being deleted" : std::string(to_string(view.claim.status.phase));
}

Error not_found_error(const std::string& text) {
  return {Errc::not_found, text};
}

Error usage_error(const std::string& text) {
  return {Errc::bad_config, text};
}

}  // namespace

Result<const ClaimSnapshot*> find_holder(std::span<const ClaimSnapshot> claims, const NamedHolder& who,
                                         const std::string& subject) {
  const bool any_holder = who.claim.empty() && who.holder.empty();
  const auto has_name = [&who](const ClaimSnapshot& view) {
    return has_claim_name(view, who.claim) && (who.ns.empty() || who.ns == view.claim.metadata.name.ns);
  };
  const auto holds_by_name = [&has_name](const ClaimSnapshot& view) { return is_held(view) && has_name(view); };
  const auto holds_by_holder = [&who, any_holder](const ClaimSnapshot& view) {
    return is_held(view) && (any_holder || has_holder(view, who.holder));
  };
  const Claims holding = find_by_name_or_holder(claims, holds_by_name, holds_by_holder);
  if (holding.size() == 1) return holding.front();
  if (!holding.empty())
    return std::unexpected(usage_error(
        fmt::format("several claims hold {}: say which one with --claim: {}", subject, list_claims(holding))));
  if (const Claims others = claims_where(claims, has_name); !others.empty())
    return std::unexpected(not_found_error(
        fmt::format("nothing to hand over: the claim {} on {} is {}", who.claim, subject, state_of(*others.front()))));
  if (any_holder) return std::unexpected(not_found_error("nothing to hand over: nobody holds " + subject));
  if (who.holder.empty())
    return std::unexpected(
        not_found_error(fmt::format("nothing to hand over: there is no claim {} on {}", who.claim, subject)));
  return std::unexpected(
      not_found_error(fmt::format("nothing to hand over: {} does not hold {}", kube::quoted(who.holder), subject)));
}

Result<const ClaimSnapshot*> find_successor(std::span<const ClaimSnapshot> claims, const ClaimSnapshot& holder,
                                            const std::string& to, const std::string& subject) {
  const std::string& ns = holder.claim.metadata.name.ns;
  const auto may_follow = [&ns](const ClaimSnapshot& view) { return waits(view) && view.claim.metadata.name.ns == ns; };
  const auto waits_by_name = [&to](const ClaimSnapshot& view) { return waits(view) && has_claim_name(view, to); };
  const auto waits_by_holder = [&to](const ClaimSnapshot& view) { return waits(view) && has_holder(view, to); };
  const Claims found = find_by_name_or_holder(claims, waits_by_name, waits_by_holder);
  if (found.size() == 1 && may_follow(*found.front())) return found.front();
  if (found.size() > 1)
    return std::unexpected(usage_error(
        fmt::format("several waiting claims match {}: name one of them: {}", kube::quoted(to), list_claims(found))));
  // There is no successor. The rest finds the most helpful error.
  const Claims waiting = claims_where(claims, may_follow);
  std::string alternatives = "; nobody waits for it";
  if (!waiting.empty()) {
    alternatives = "; waiting claims: " + list_claims(waiting);
  } else if (std::ranges::any_of(claims, waits)) {
    alternatives = "; nobody waits in namespace " + ns;
  }
  if (!found.empty()) {
    return std::unexpected(not_found_error(
        fmt::format("the claim {} cannot be the successor: it must be in namespace {}, like the holder's claim{}",
                    kube::to_string(found.front()->claim.metadata.name), ns, alternatives)));
  }
  const Claims named = claims_where(claims, [&to](const ClaimSnapshot& view) { return has_claim_name(view, to); });
  if (has_claim_name(holder, to) || (named.empty() && has_holder(holder, to)))
    return std::unexpected(usage_error(
        fmt::format("{} holds {} itself: name a waiting claim as the successor", kube::quoted(to), subject)));
  if (!named.empty())
    return std::unexpected(not_found_error(fmt::format("the claim {} does not wait for {}: it is {}{}", to, subject,
                                                       state_of(*named.front()), alternatives)));
  return std::unexpected(
      not_found_error(fmt::format("no claim or holder {} waits for {}{}", kube::quoted(to), subject, alternatives)));
}

}  // namespace konductor::kondctl
