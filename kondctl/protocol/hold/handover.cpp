#include "kondctl/protocol/hold/handover.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <vector>

namespace konductor::kondctl {

namespace {

using Claims = std::vector<const ClaimSnapshot*>;

constexpr std::size_t most_shown = 10;
constexpr std::size_t longest_holder = 60;

bool is_held(const ClaimSnapshot& view) {
  return core::holds(view.claim.status.phase) && !view.claim.metadata.deleting;
}

bool waits(const ClaimSnapshot& view) {
  return view.claim.status.phase == core::Phase::pending && !view.claim.metadata.deleting;
}

template <class Predicate>
Claims those(std::span<const ClaimSnapshot> claims, Predicate is_one) {
  Claims found;
  for (const ClaimSnapshot& view : claims) {
    if (is_one(view)) found.push_back(&view);
  }
  return found;
}

// Returns whether the text is NAME or NAMESPACE/NAME.
bool is_typed_as(const ClaimSnapshot& view, const std::string& name, const std::string& text) {
  return !text.empty() && (text == name || text == view.claim.metadata.name.ns + "/" + name);
}

bool has_claim_name(const ClaimSnapshot& view, const std::string& text) {
  return is_typed_as(view, view.claim.metadata.name.name, text);
}

bool has_holder(const ClaimSnapshot& view, const std::string& text) {
  return is_typed_as(view, view.claim.spec.holder, text);
}

// Returns all claims that are meant by their names. Adds those that are meant by their holders, but only of namespaces
// where none is meant by its name.
template <class ByName, class ByHolder>
Claims meant(std::span<const ClaimSnapshot> claims, ByName by_name, ByHolder by_holder) {
  Claims found = those(claims, by_name);
  const Claims named = found;
  for (const ClaimSnapshot* view : those(claims, by_holder)) {
    const auto is_there = [view](const ClaimSnapshot* one) {
      return one->claim.metadata.name.ns == view->claim.metadata.name.ns;
    };
    if (std::ranges::none_of(named, is_there)) found.push_back(view);
  }
  return found;
}

// Returns a list such as "q-1 (job-7), q-2 (job-8)". All names have their namespaces if one of them needs it.
std::string listed(const Claims& claims) {
  const bool in_full =
      std::ranges::any_of(claims, [](const ClaimSnapshot* view) { return view->claim.crosses_namespaces(); });
  std::string text;
  for (std::size_t i = 0; i < std::min(claims.size(), most_shown); ++i) {
    const core::Claim& claim = claims[i]->claim;
    text += (i == 0 ? "" : ", ") + (in_full ? kube::to_string(claim.metadata.name) : claim.metadata.name.name) + " (" +
            kube::one_line(claim.spec.holder, longest_holder) + ")";
  }
  if (claims.size() > most_shown) text += " and " + std::to_string(claims.size() - most_shown) + " more";
  return text;
}

std::string state_of(const ClaimSnapshot& view) {
  return view.claim.metadata.deleting ? "being deleted" : std::string(to_string(view.claim.status.phase));
}

Error none(const std::string& text) {
  return {Errc::not_found, text, 0};
}

Error unclear(const std::string& text) {
  return {Errc::bad_config, text, 0};
}

}  // namespace

Result<const ClaimSnapshot*> find_holder(std::span<const ClaimSnapshot> claims, const NamedHolder& who,
                                         const std::string& subject) {
  const bool anybody = who.claim.empty() && who.holder.empty();
  const auto has_name = [&who](const ClaimSnapshot& view) {
    return has_claim_name(view, who.claim) && (who.ns.empty() || who.ns == view.claim.metadata.name.ns);
  };
  const Claims holding = meant(
      claims, [&has_name](const ClaimSnapshot& view) { return is_held(view) && has_name(view); },
      [&who, anybody](const ClaimSnapshot& view) {
        return is_held(view) && (anybody || has_holder(view, who.holder));
      });
  if (holding.size() == 1) return holding.front();
  if (!holding.empty()) {
    return unclear("several claims hold " + subject + ": say which one with --claim: " + listed(holding));
  }
  if (const Claims others = those(claims, has_name); !others.empty()) {
    return none("nothing to hand over: the claim " + who.claim + " on " + subject + " is " + state_of(*others.front()));
  }
  if (anybody) return none("nothing to hand over: nobody holds " + subject);
  return none("nothing to hand over: " + (who.holder.empty() ? "there is no claim " + who.claim + " on " + subject
                                                             : kube::quoted(who.holder) + " does not hold " + subject));
}

Result<const ClaimSnapshot*> find_successor(std::span<const ClaimSnapshot> claims, const ClaimSnapshot& holder,
                                            const std::string& to, const std::string& subject) {
  const std::string& ns = holder.claim.metadata.name.ns;
  const auto may_follow = [&ns](const ClaimSnapshot& view) { return waits(view) && view.claim.metadata.name.ns == ns; };
  const Claims found = meant(
      claims, [&to](const ClaimSnapshot& view) { return waits(view) && has_claim_name(view, to); },
      [&to](const ClaimSnapshot& view) { return waits(view) && has_holder(view, to); });
  if (found.size() == 1 && may_follow(*found.front())) return found.front();
  if (found.size() > 1) {
    return unclear("several waiting claims match " + kube::quoted(to) + ": name one of them: " + listed(found));
  }
  const Claims waiting = those(claims, may_follow);
  const bool only_elsewhere = waiting.empty() && std::ranges::any_of(claims, waits);
  const std::string nobody = only_elsewhere ? "; nobody waits in namespace " + ns : "; nobody waits for it";
  const std::string who = waiting.empty() ? nobody : "; waiting claims: " + listed(waiting);
  if (!found.empty()) {
    return none(
        fmt::format("the claim {} cannot be the successor: it must be in namespace {}, like the holder's claim{}",
                    kube::to_string(found.front()->claim.metadata.name), ns, who));
  }
  const Claims named = those(claims, [&to](const ClaimSnapshot& view) { return has_claim_name(view, to); });
  if (has_claim_name(holder, to) || (named.empty() && has_holder(holder, to))) {
    return unclear(kube::quoted(to) + " holds " + subject + " itself: name a waiting claim as the successor");
  }
  if (!named.empty()) {
    return none("the claim " + to + " does not wait for " + subject + ": it is " + state_of(*named.front()) + who);
  }
  return none("no claim or holder " + kube::quoted(to) + " waits for " + subject + who);
}

}  // namespace konductor::kondctl
