#include "core/model/primitive.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/hold/handover.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

constexpr int most_attempts = 10;
constexpr const char* whoever_is_next = "*";

/// The holder that the command line means, and the namespace where its claim is expected.
struct HolderThere {
  NamedHolder named;
  std::string ns;
};

/// The claims on the primitive of the command line.
struct KnownClaims {
  std::vector<ClaimSnapshot> claims;
  std::optional<Error> hidden;  // why only the claims that the command line names are here
  std::string left_out;         // the end of an error: which namespaces are left out; empty: none is
};

std::string subject_of(const Session& session) {
  return session.options.kind->names.singular + " " + kube::to_string(session.primitive());
}

void keep(std::vector<ClaimSnapshot>& claims, const Session& session, const nlohmann::json& object) {
  auto view = parse_claim_snapshot(object, *session.options.kind);
  if (view && view->claim.spec.primitive == session.primitive()) claims.push_back(std::move(*view));
}

// Returns the claims that the command line names. Holders may read single claims, but not list them, and a hand-over
// needs no more. The successor is in the namespace of the holder's claim.
Result<KnownClaims> named_claims(Session& session, const HolderThere& who, const Error& why, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  const std::string& own = who.named.claim;
  const std::string& to = session.options.claim.to;
  const std::string next = to.starts_with(who.ns + "/") ? to.substr(who.ns.size() + 1) : to;
  KnownClaims known;
  known.hidden = why;
  for (const std::string& name : {own, next == own ? std::string{} : next}) {
    if (!kube::is_dns_subdomain(name)) continue;
    const kube::NamespacedName claim{who.ns, name};
    const auto object = session.ask(kube::get(kind.claim_resource(), claim),
                                    "get " + to_string(kind.claim_resource()) + " " + kube::to_string(claim), until);
    if (object) keep(known.claims, session, *object);
    if (!object && object.error().code != Errc::not_found) return object.error();
  }
  return known;
}

// Finds out whether claims of other namespaces may be meant, too. That can take a GET of the primitive. If the user may
// not read it, the answer is yes.
Result<bool> ask_if_elsewhere(Session& session, const HolderThere& who, kube::MonoTime until) {
  if (!who.named.ns.empty() && session.options.claim.to.empty()) return false;
  const kube::NamespacedName primitive = session.primitive();
  if (who.ns != primitive.ns) return true;
  const kube::Resource resource = session.options.kind->primitive_resource();
  const auto object = session.ask(kube::get(resource, primitive),
                                  "get " + to_string(resource) + " " + kube::to_string(primitive), until);
  if (object) return core::may_be_held_elsewhere(*object);
  if (object.error().code == Errc::not_found) return false;
  if (object.error().code == Errc::forbidden) return true;
  return object.error();
}

Result<KnownClaims> known_claims(Session& session, const HolderThere& who, kube::MonoTime until) {
  const ActionOptions& options = session.options;
  const kube::Resource resource = options.kind->claim_resource();
  const std::string selector = "spec." + options.kind->primitive_field + "=" + options.name;
  auto listed = session.list(resource, who.ns, selector, until);
  if (!listed && listed.error().code == Errc::forbidden) return named_claims(session, who, listed.error(), until);
  if (!listed) return listed.error();
  KnownClaims known;
  const bool is_told = session.tells_claim_ns();
  const auto elsewhere = is_told ? Result<bool>(false) : ask_if_elsewhere(session, who, until);
  if (!elsewhere) return elsewhere.error();
  if (is_told) known.left_out = "; only claims of namespace " + who.ns + " were searched";
  if (*elsewhere) {
    auto all = session.list(resource, {}, selector, until);
    if (!all && all.error().code != Errc::forbidden) return all.error();
    if (!all) known.left_out = "; claims of other namespaces can't be seen: " + all.error().detail;
    if (all) listed = std::move(all);
  }
  for (const nlohmann::json& object : *listed) keep(known.claims, session, object);
  return known;
}

// If some claims are hidden, the error says so, because the wanted one may be among them.
ExitCode not_meant(Session& session, const Error& error, const KnownClaims& known) {
  if (error.code != Errc::not_found) return report(session.console, error);
  if (!known.hidden) return report(session.console, {error.code, error.detail + known.left_out, 0, error.cause});
  return report(session.console, prefixed(error.detail + "; others can't be seen: ", *known.hidden));
}

// In a Pod the command is about the Pod's own claim. So a Pod that only waits cannot make another holder leave.
Result<HolderThere> holder_there(Session& session, kube::MonoTime until) {
  const ClaimOptions& asked = session.options.claim;
  if (!asked.claim.empty()) {
    return HolderThere{{asked.claim, {}, asked.claim_ns}, asked.claim_ns.empty() ? session.ns() : asked.claim_ns};
  }
  auto place = place_claim(session, session.options);
  if (!place) return place.error();
  const std::string& ns = place->claim.ns;
  if (!place->identity.lasting) return HolderThere{{}, ns};
  if (!place->identity.pod) {
    return HolderThere{{place->claim.name, asked.slot.empty() ? asked.holder.value_or("") : std::string{}}, ns};
  }
  const auto own = find_claim(session, *place, until);
  if (own) return HolderThere{{own->view.claim.metadata.name.name, {}, ns}, ns};
  const bool none = own.error().code == Errc::not_found;
  return prefixed(none ? "nothing to hand over: " : "", own.error());
}

void print_asked(Session& session, const ClaimSnapshot& holder, const ClaimSnapshot* successor) {
  const core::Claim& claim = holder.claim;
  const nlohmann::json facts = {
      {"kind", session.options.kind->names.kind},
      {"name", session.options.name},
      {"namespace", session.primitive().ns},
      {"claim", claim.metadata.name.name},
      {"uid", claim.metadata.uid},
      {"holder", claim.spec.holder},
      {"token", claim.status.token},
      {"tokenString", std::to_string(claim.status.token)},
      {"successor", successor == nullptr ? whoever_is_next : successor->claim.metadata.name.name}};
  const std::string to = successor == nullptr
                             ? std::string("the next claim in line")
                             : successor->claim.spec.holder + " (claim " + successor->shown_name() + ")";
  print_claim(session, claim.metadata.name, facts,
              "asked " + kube::one_line(claim.spec.holder) + " (claim " + holder.shown_name() + ") to hand " +
                  subject_of(session) + " over to " + kube::one_line(to) + "\n");
}

}  // namespace

ExitCode hand_over(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  const std::string subject = subject_of(session);
  const std::string& to = session.options.claim.to;
  const kube::MonoTime until = session.limit(Session::for_claims);
  const auto who = holder_there(session, until);
  if (!who) return give_up(session, who.error(), until);
  for (int attempt = 1;; ++attempt) {
    const auto known = known_claims(session, *who, until);
    if (!known) return give_up(session, known.error(), until);
    if (known->hidden && who->named.claim.empty()) {
      return report(session.console,
                    {known->hidden->code,
                     fmt::format("name the claim to hand over, with --claim or --holder as given to `acquire`: {}",
                                 known->hidden->detail),
                     0});
    }
    const auto holder = find_holder(known->claims, who->named, subject);
    if (!holder) return not_meant(session, holder.error(), *known);
    if ((*holder)->claim.spec.is_irrevocable) {
      session.console.error(fmt::format(
          "{} holds {} by a scheduling gate, and would never learn that it must leave. Delete the Pod instead",
          kube::one_line((*holder)->claim.spec.holder), subject));
      return ExitCode::refused;
    }
    const ClaimSnapshot* successor = nullptr;
    if (!to.empty()) {
      const auto found = find_successor(known->claims, **holder, to, subject);
      if (!found) return not_meant(session, found.error(), *known);
      successor = *found;
    }
    const core::Claim& claim = (*holder)->claim;
    const auto change = compose_succession(
        claim.metadata.uid, successor == nullptr ? whoever_is_next : successor->claim.metadata.name.name);
    const auto asked =
        session.ask(kube::strict(kube::merge_patch(kind.claim_resource(), claim.metadata.name, change)),
                    "patch " + to_string(kind.claim_resource()) + " " + kube::to_string(claim.metadata.name), until);
    if (asked) {
      print_asked(session, **holder, successor);
      return ExitCode::done;
    }
    // The claim may have ended since it was read. The next attempt shows that.
    const Errc problem = asked.error().code;
    const bool changed =
        problem == Errc::conflict || problem == Errc::not_found || (problem == Errc::invalid && attempt == 1);
    if (!changed || attempt == most_attempts) return give_up(session, asked.error(), until);
  }
}

}  // namespace konductor::kondctl
