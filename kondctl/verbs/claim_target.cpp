#include "kondctl/verbs/claim_target.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/os/lineage.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_name.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/protocol/create/claim_terms.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/create/same_holder.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <random>
#include <utility>

namespace konductor::kondctl {
namespace {

// Fails if the claim is for another primitive or other flags, or, without --claim, belongs to another container.
Result<void> check_claim_matches(const Session& session, const ClaimTarget& target, const nlohmann::json& object,
                                 const ClaimSnapshot& snapshot) {
  const std::string claim = "the claim " + kube::to_string(target.claim);
  if (snapshot.claim.spec.primitive != target.primitive)
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("{} is for {} {}, not for {}", claim, session.options.kind->names.singular,
                          kube::to_string(snapshot.claim.spec.primitive), kube::to_string(target.primitive))});
  if (session.options.kind->mode == core::Mode::granted) {
    const auto field = difference_ignoring_pod(object, claim_request_for(session.options, target));
    if (!field.empty())
      return std::unexpected(
          Error{Errc::bad_config, fmt::format("{} has another {} than the flags say; check the flags", claim, field)});
  }
  if (!session.options.claim.claim.empty()) return {};
  const std::string other = other_container(object, target.identity.container);
  if (other.empty()) return {};
  return std::unexpected(
      Error{Errc::bad_config, fmt::format("{} belongs to the container {} of this Pod; if you mean it, use --claim {}",
                                          claim, other, target.claim.name)});
}

// If the holder of --holder does not have the claim that the command means, the error ends with this list of the
// holder's other claims. The result is empty if no such claim can be listed.
std::string other_claims_of_holder(Session& session, const ClaimTarget& target, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (!session.options.claim.holder) return {};
  const std::string selector = "spec." + kind.primitive_field + "=" + session.options.name;
  const auto listed = session.list(kind.claim_resource(), session.ns(), selector, until);
  if (!listed) return {};
  std::vector<ClaimSnapshot> claims;
  for (const nlohmann::json& object : *listed) {
    auto snapshot = parse_claim_snapshot(object, kind);
    const std::string& wanted = session.options.claim.identity;
    if (!wanted.empty() && kube::text_at(object, "spec." + kind.identity_field) != wanted) continue;
    if (snapshot && snapshot->claim.spec.primitive == session.primitive()) claims.push_back(std::move(*snapshot));
  }
  std::string hint = describe_claims_of_holder(claims, *session.options.claim.holder, target.claim.name);
  const auto* flag =
      kind.identity_field.empty() ? nullptr : session.options.command->flag_for("spec." + kind.identity_field);
  if (!hint.empty() && flag != nullptr && session.options.claim.identity.empty())
    hint += fmt::format(", or give its --{} if it has one", flag->name);
  return hint;
}

// `command` is the main command, also for a claim of --with.
Keeper keeper_of(const ActionOptions& command, bool is_container) {
  if (command.action == core::Action::acquire) return Keeper::nobody;
  return command.action == core::Action::hold && is_container ? Keeper::sidecar : Keeper::process;
}

}  // namespace

Result<ClaimTarget> resolve_claim_target(const Session& session, const ActionOptions& options) {
  auto identity = session.identity();
  if (!identity) return std::unexpected(identity.error());
  const auto ns = session.claim_ns(*identity);
  if (!ns) return std::unexpected(ns.error());
  ClaimTarget target;
  target.primitive = {options.name_ns.value_or(session.ns()), options.name};
  target.claim = {*ns, options.claim.claim};
  target.identity = std::move(*identity);
  target.is_container = target.identity.pod && !options.claim.holding.stdio && is_first_process_of_container();
  target.keeper = keeper_of(session.options, target.is_container);
  // Processes that pass the same --slot share a claim on purpose.
  const bool is_for_script = target.keeper == Keeper::nobody && options.claim.slot.empty() && !options.kind->consumes();
  if (is_for_script && target.identity.pod) target.script = parent_as_script();
  if (target.claim.name.empty()) {
    // Two sorts of claim get a random name, so that no other process finds them: a grant that is used up at once, and a
    // claim of an SDK (--stdio). The SDK can ask for a stable name with --slot, or outside of `serve` with --holder.
    const ClaimOptions& flags = options.claim;
    const bool wants_stable_name = !flags.slot.empty() || (flags.holder && !flags.holding.is_served);
    const bool is_per_process = flags.holding.stdio && !wants_stable_name;
    if (options.kind->consumes() || is_per_process) {
      std::random_device random;
      target.identity.slot += "/" + random_slot(std::uint64_t{random()} << 32U | random());
    }
    name_own_claim(target, claim_name({target.identity.key, target.primitive, target.identity.slot, flags.identity}));
    if (is_per_process) target.reserved_name.clear();  // a random name cannot be taken by another user
    if (is_per_process && target.identity.pod && !options.kind->consumes())
      target.mark = session.orphans().mark_of_parent();
  }
  return target;
}

void name_own_claim(ClaimTarget& target, const std::string& name) {
  target.claim.name = name;
  target.own_only = true;
  if (target.identity.pod) target.reserved_name = reserved_claim_name(name, target.identity.pod->uid);
}

Result<ClaimTarget> resolve_existing_claim(const Session& session) {
  auto target = resolve_claim_target(session, session.options);
  if (!target || !session.options.claim.claim.empty() || target->identity.is_stable) return target;
  return std::unexpected(
      Error{Errc::bad_config,
            "outside of a Pod, name the claim: use --claim CLAIM as `acquire` printed it, or --holder TEXT as it "
            "was given to `acquire`"});
}

Result<ClaimSearch::Found> find_claim(Session& session, ClaimTarget& target, kube::MonoTime until) {
  ClaimSearch search(claim_request_for(session.options, target));
  while (const auto op = search.next()) {
    search.on_response(
        session.send(compose_read_request(*op, search.request()), describe_operation(*op, search.request()), until));
  }
  target.user = search.request().user;
  target.is_name_taken = search.is_name_taken();
  return search.found();
}

std::variant<MatchingClaim, ExitCode> find_matching_claim(Session& session, ClaimTarget& target,
                                                          const std::string& verb, kube::MonoTime until) {
  const auto found = find_claim(session, target, until);
  if (!found && found.error().code == Errc::not_found) {
    const std::string others = other_claims_of_holder(session, target, until);
    const std::string message = fmt::format("nothing to {}: {}{}", verb, found.error().detail, others);
    // --ignore-not-found does not apply if the claim exists, but belongs to another Pod or user.
    if (!session.options.ignore_not_found || target.is_name_taken) {
      session.console.error(message);
      return ExitCode::no_such_object;
    }
    // The command may lack the --slot of the claim that it means, and that claim would stay.
    if (!others.empty()) session.console.warning(message);
    return ExitCode::done;
  }
  if (!found) return give_up(session, found.error(), until);
  ClaimTarget existing = target;
  existing.claim = found->view.claim.metadata.name;
  if (const auto matches = check_claim_matches(session, existing, *found->object, found->view); !matches)
    return report(session.console, matches.error());
  return MatchingClaim{std::move(existing), *found};
}

ClaimRequest claim_request_for(const ActionOptions& options, const ClaimTarget& target) {
  ClaimRequest request;
  request.kind = options.kind;
  request.primitive = target.primitive;
  request.claim = target.claim;
  request.pod = target.identity.pod;
  request.container = target.identity.container;
  request.host = target.identity.host;
  request.keeper = target.keeper;
  request.script = target.script;
  request.own_only = target.own_only;
  request.reserved_name = target.reserved_name;
  request.user = target.user;
  request.mark = target.mark;
  request.holder = target.identity.holder;
  request.note = options.claim.note;
  request.ttl = options.claim.ttl;
  request.lifetime = options.claim.lifetime;
  // With --stop-grace, the user says that the work stops when /readyz fails. So a lost node need not block the claim.
  if (target.keeper == Keeper::sidecar && options.claim.holding.stop_grace && options.kind->offers_lifetime())
    request.lifetime = core::ClaimLifetime::ttl;
  request.priority = options.claim.priority;
  if (request.kind->orders_work) request.work_created = options.claim.work_created;
  request.wait = options.claim.wait;
  request.confirms_grant = options.claim.confirms_grant;
  request.starts_work = options.command == nullptr || !asks_for_no_units(*options.kind, *options.command);
  request.counts_once = !request.starts_work && spent_units_flag(*options.kind, *options.command) != nullptr;
  request.keeps_denied_claim = !options.claim.holding.stdio;  // a program may try in a loop, each time with a new claim
  request.may_truncate = options.claim.retry_after.has_value();
  request.reports_outcome = options.kind->host_takes_outcomes() && options.claim.holding.knows_outcome;
  request.fields = options.fields;
  request.enclosing = parse_enclosing(kube::system_environment().variable(enclosing_variable).value_or(""));
  request.callers = parse_enclosing(kube::system_environment().variable(callers_variable).value_or(""));
  return with_default_terms(std::move(request));
}

}  // namespace konductor::kondctl
