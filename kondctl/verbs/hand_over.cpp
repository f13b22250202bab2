// The verbs that ask a holder to give up its claim. hand_over() lists the primitive's claims, finds the holder and the
// successor of --to among them, and writes the successor's name into the holder's claim.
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

constexpr int max_attempts = 10;
constexpr const char* any_successor = "*";  // the next claim in the queue

/// The holder that the command line means, and the namespace where its claim is expected.
struct HolderTarget {
  NamedHolder named;
  std::string ns;
};

/// The claims on the primitive of the command line.
struct KnownClaims {
  std::vector<ClaimSnapshot> claims;
  std::optional<Error> list_error;  // set if listing is forbidden: `claims` has only the named ones
  std::string scope_note;           // appended to errors: which namespaces were not searched; may be empty
};

std::string subject_of(const Session& session) {
  return session.options.kind->names.singular + " " + kube::to_string(session.primitive());
}

void add_if_on_primitive(std::vector<ClaimSnapshot>& claims, const Session& session, const nlohmann::json& object) {
  auto snapshot = parse_claim_snapshot(object, *session.options.kind);
  if (snapshot && snapshot->claim.spec.primitive == session.primitive()) claims.push_back(std::move(*snapshot));
}

// Gets the holder's and the successor's claims by name, for a user who may not list claims. The successor is looked up
// in the namespace of the holder's claim.
Result<KnownClaims> get_named_claims(Session& session, const HolderTarget& wanted, const Error& why,
                                     kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  const std::string& holder_claim = wanted.named.claim;
  const std::string to = session.options.claim.to.value_or("");
  const std::string next_claim = to.starts_with(wanted.ns + "/") ? to.substr(wanted.ns.size() + 1) : to;
  KnownClaims known;
  known.list_error = why;
  for (const std::string& name : {holder_claim, next_claim == holder_claim ? std::string{} : next_claim}) {
    if (!kube::is_dns_subdomain(name)) continue;  // empty, or not the name of a claim
    const kube::NamespacedName claim{wanted.ns, name};
    const auto object =
        session.send(kube::get(kind.claim_resource(), claim),
                     fmt::format("get {} {}", to_string(kind.claim_resource()), kube::to_string(claim)), until);
    if (object) add_if_on_primitive(known.claims, session, *object);
    if (!object && object.error().code != Errc::not_found) return std::unexpected(object.error());
  }
  return known;
}

// Returns whether the holder or the successor may be in another namespace. That can take a GET of the primitive. If the
// GET is forbidden, the result is true.
Result<bool> may_involve_other_namespaces(Session& session, const HolderTarget& wanted, kube::MonoTime until) {
  if (!wanted.named.ns.empty() && !session.options.claim.to) return false;  // only one known claim matters
  const kube::NamespacedName primitive = session.primitive();
  if (wanted.ns != primitive.ns) return true;
  const kube::Resource resource = session.options.kind->primitive_resource();
  const auto object = session.send(kube::get(resource, primitive),
                                   fmt::format("get {} {}", to_string(resource), kube::to_string(primitive)), until);
  if (object) return core::may_be_held_elsewhere(*object);
  if (object.error().code == Errc::not_found) return false;
  if (object.error().code == Errc::forbidden) return true;
  return std::unexpected(object.error());
}

// Lists the claims in the holder's namespace, and in all namespaces if that is needed and allowed.
Result<KnownClaims> list_claims(Session& session, const HolderTarget& wanted, kube::MonoTime until) {
  const ActionOptions& options = session.options;
  const kube::Resource resource = options.kind->claim_resource();
  const std::string selector = "spec." + options.kind->primitive_field + "=" + options.name;
  auto listed = session.list(resource, wanted.ns, selector, until);
  if (!listed && listed.error().code == Errc::forbidden)
    return get_named_claims(session, wanted, listed.error(), until);
  if (!listed) return std::unexpected(listed.error());
  KnownClaims known;
  const bool has_explicit_ns = session.has_explicit_claim_ns();
  const auto elsewhere = has_explicit_ns ? Result<bool>(false) : may_involve_other_namespaces(session, wanted, until);
  if (!elsewhere) return std::unexpected(elsewhere.error());
  if (has_explicit_ns) known.scope_note = fmt::format("; only claims of namespace {} were searched", wanted.ns);
  if (*elsewhere) {
    auto all = session.list(resource, {}, selector, until);
    if (!all && all.error().code != Errc::forbidden) return std::unexpected(all.error());
    if (!all) known.scope_note = "; claims of other namespaces can't be seen: " + all.error().detail;
    if (all) listed = std::move(all);
  }
  for (const nlohmann::json& object : *listed) add_if_on_primitive(known.claims, session, object);
  return known;
}

ExitCode report_no_match(Session& session, const Error& error, const KnownClaims& known) {
  if (error.code != Errc::not_found) return report(session.console, error);
  if (!known.list_error)
    return report(session.console, {error.code, error.detail + known.scope_note, /*retry_after_s=*/0, error.cause});
  return report(session.console, prefixed(error.detail + "; others can't be seen: ", *known.list_error));
}

// Returns the holder that shall hand over: that of --claim, else that of --holder or --slot, else this Pod. If none of
// these applies, the result names no holder, which means the primitive's only holder.
Result<HolderTarget> resolve_holder(Session& session, kube::MonoTime until) {
  const ClaimOptions& flags = session.options.claim;
  if (!flags.claim.empty()) {
    const std::string& expected_ns = flags.claim_ns.empty() ? session.ns() : flags.claim_ns;
    return HolderTarget{{flags.claim, /*holder=*/{}, flags.claim_ns}, expected_ns};
  }
  auto target = resolve_claim_target(session, session.options);
  if (!target) return std::unexpected(target.error());
  const std::string& ns = target->claim.ns;
  if (!target->identity.is_stable) return HolderTarget{{}, ns};  // no Pod, and no flag names a holder
  if (!target->identity.pod) {
    // Outside of a Pod, the claim is found by its derived name, or else by the text of --holder. With --slot only the
    // name counts, because the holder may have several claims.
    const std::string holder = flags.slot.empty() ? flags.holder.value_or("") : std::string{};
    return HolderTarget{{target->claim.name, holder}, ns};
  }
  // A Pod means its own claim, so a Pod that only waits cannot make another holder leave.
  const auto found = find_claim(session, *target, until);
  if (found) return HolderTarget{{found->view.claim.metadata.name.name, /*holder=*/{}, ns}, ns};
  return std::unexpected(
      prefixed(found.error().code == Errc::not_found ? "nothing to hand over: " : "", found.error()));
}

void print_hand_over(Session& session, const ClaimSnapshot& holder, const ClaimSnapshot* successor) {
  const core::Claim& claim = holder.claim;
  const nlohmann::json result = {
      {"kind", session.options.kind->names.kind},
      {"name", session.options.name},
      {"namespace", session.primitive().ns},
      {"claim", claim.metadata.name.name},
      {"uid", claim.metadata.uid},
      {"holder", claim.spec.holder},
      {"token", claim.status.token},
      {"tokenString", std::to_string(claim.status.token)},
      {"successor", successor == nullptr ? any_successor : successor->claim.metadata.name.name}};
  std::string to = "the next claim in line";
  if (successor != nullptr) to = fmt::format("{} (claim {})", successor->claim.spec.holder, successor->shown_name());
  print_claim(session, claim.metadata.name, result,
              fmt::format("asked {} (claim {}) to hand {} over to {}\n", kube::one_line(claim.spec.holder),
                          holder.shown_name(), subject_of(session), kube::one_line(to)));
}

}  // namespace

ExitCode hand_over(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  const std::string subject = subject_of(session);
  const std::optional<std::string>& to = session.options.claim.to;
  const kube::MonoTime until = session.deadline(Session::claim_update_timeout);
  const auto wanted = resolve_holder(session, until);
  if (!wanted) return give_up(session, wanted.error(), until);
  for (int attempt = 1;; ++attempt) {
    const auto known = list_claims(session, *wanted, until);
    if (!known) return give_up(session, known.error(), until);
    // Without the permission to list, kondctl can find the holder only by the name of its claim.
    if (known->list_error && wanted->named.claim.empty())
      return report(session.console,
                    {known->list_error->code,
                     fmt::format("name the claim to hand over, with --claim or --holder as given to `acquire`: {}",
                                 known->list_error->detail)});
    const auto holder = find_holder(known->claims, wanted->named, subject);
    if (!holder) return report_no_match(session, holder.error(), *known);
    if ((*holder)->claim.spec.is_irrevocable) {
      session.console.error(fmt::format(
          "{} holds {} by a scheduling gate, and would never learn that it must leave. Delete the Pod instead",
          kube::one_line((*holder)->claim.spec.holder), subject));
      return ExitCode::refused;
    }
    const ClaimSnapshot* successor = nullptr;
    if (to) {
      const auto found = find_successor(known->claims, **holder, *to, subject);
      if (!found) return report_no_match(session, found.error(), *known);
      successor = *found;
    }
    const core::Claim& claim = (*holder)->claim;
    const auto change = compose_succession(claim.metadata.uid,
                                           successor == nullptr ? any_successor : successor->claim.metadata.name.name);
    const auto patched = session.send(
        kube::strict(kube::merge_patch(kind.claim_resource(), claim.metadata.name, change)),
        fmt::format("patch {} {}", to_string(kind.claim_resource()), kube::to_string(claim.metadata.name)), until);
    if (patched) {
      print_hand_over(session, **holder, successor);
      return ExitCode::done;
    }
    // The claim may have ended since it was listed, so list the claims again. If a new claim has taken its name, the
    // API server rejects the UID in the patch as Invalid. Invalid can have other causes, so it is retried only once.
    const Errc problem = patched.error().code;
    const bool may_have_changed =
        problem == Errc::conflict || problem == Errc::not_found || (problem == Errc::invalid && attempt == 1);
    if (!may_have_changed || attempt == max_attempts) return give_up(session, patched.error(), until);
  }
}

}  // namespace konductor::kondctl
