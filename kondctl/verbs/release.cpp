#include "jobs/claims/managed_claim.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_target.hpp"
#include "kondctl/verbs/wait_request.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

Result<ClaimTarget> resolve_joined_claim(const Session& session) {
  const ClaimOptions& flags = session.options.claim;
  auto target = resolve_claim_target(session, session.options);
  if (!target || !flags.claim.empty()) return target;
  if (!target->identity.is_stable && flags.participant.empty()) {
    const std::string flag = flags.participant_flag.empty() ? "" : fmt::format(" or {} TEXT", flags.participant_flag);
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format(
            "outside of a Pod, name the claim: use --claim CLAIM, or --holder TEXT{} as it was given when joining",
            flag)});
  }
  name_joining_claim(session, *target);
  return target;
}

std::string release_message(const core::KindDeclaration& kind, const ClaimTarget& target, core::Phase phase) {
  const std::string primitive = kind.names.singular + " " + kube::to_string(target.primitive);
  if (kind.mode == core::Mode::counted)
    return fmt::format("withdrew claim {} of {}: it no longer counts\n", target.claim.name, primitive);
  if (core::is_terminal(phase))
    return fmt::format("removed claim {} of {}: it was {} and held nothing any more\n", target.claim.name, primitive,
                       to_string(phase));
  if (phase == core::Phase::pending)
    return fmt::format("withdrew claim {} of {}: it was still waiting\n", target.claim.name, primitive);
  return fmt::format("released {}: claim {}\n", primitive, target.claim.name);
}

void print_released(Session& session, const ClaimTarget& target, const ClaimSnapshot& snapshot) {
  const core::KindDeclaration& kind = *session.options.kind;
  nlohmann::json result = {{"kind", kind.names.kind},
                           {"name", target.primitive.name},
                           {"namespace", target.primitive.ns},
                           {"claim", target.claim.name}};
  if (kind.mode == core::Mode::granted) {
    result["phase"] = to_string(snapshot.claim.status.phase);
    result["token"] = snapshot.claim.status.token;
    result["tokenString"] = std::to_string(snapshot.claim.status.token);
  }
  print_claim(session, target.claim, result, release_message(kind, target, snapshot.claim.status.phase));
}

/// The result of --ignore-not-found without a claim. It names no claim, so -o name prints nothing.
void print_nothing_released(Session& session, const ClaimTarget& target) {
  const core::KindDeclaration& kind = *session.options.kind;
  const Format format = session.global.output;
  if (is_structured(format)) {
    session.console.print(to_text(
        {{"kind", kind.names.kind}, {"name", target.primitive.name}, {"namespace", target.primitive.ns}}, format));
  } else if (format != Format::name) {
    session.console.print(fmt::format("released nothing: {} {} has no claim {}\n", kind.names.singular,
                                      kube::to_string(target.primitive), target.claim.name));
  }
}

/// Warns if the primitive may not exist. With a misspelled name, --ignore-not-found would succeed each time, and leave
/// the claim on the intended primitive. Forbidden gets a warning too, because a Role may allow only the correct name.
/// That does not apply to a primitive in another namespace, which users need no permission to read.
void warn_if_primitive_is_missing(Session& session, const ClaimTarget& target) {
  const core::KindDeclaration& kind = *session.options.kind;
  const auto primitive = send_once(session, kube::get(kind.primitive_resource(), target.primitive),
                                   "get " + to_string(kind.primitive_resource()));
  if (primitive) return;
  if (primitive.error().code == Errc::forbidden && target.primitive.ns == target.claim.ns)
    session.console.warning(fmt::format("you may not read {} {}, so it may not exist: check the name and the namespace",
                                        kind.names.singular, kube::to_string(target.primitive)));
  if (primitive.error().code != Errc::not_found) return;
  session.console.warning(fmt::format("{} {} does not exist: check the name and the namespace", kind.names.singular,
                                      kube::to_string(target.primitive)));
  if (const auto note = kind_as_namespace(session.options); !note.empty()) session.console.note(note);
}

/// Deleting the claim of a workload or of another Pod does not stop that workload or Pod.
void warn_if_work_continues(Session& session, const Identity& self, const nlohmann::json& object,
                            const core::Claim& claim) {
  // There is no warning if the claim holds no units, or if its holder has already reported how the work has ended.
  if (!core::holds(claim.status.phase) || claim.is_used_up() || claim.awaits_record()) return;
  const bool is_of_job = !kube::label_at(object, jobs::job_uid_label).empty();
  const bool is_of_this_pod = self.pod && self.pod->uid == claim.spec.pod_uid;
  const bool is_of_other_pod = !claim.spec.pod_uid.empty() && !is_of_this_pod;
  if (!is_of_job && !is_of_other_pod) return;
  const std::string work = is_of_other_pod ? "pod/" + claim.spec.pod_name : claim.spec.holder;
  const char* const how_to_stop = is_of_other_pod ? "delete" : "suspend or delete";
  session.console.warning(
      fmt::format("kondctl does not stop {0}. The limit no longer counts it. If {0} is still running, {1} it",
                  kube::one_line(work), how_to_stop));
}

}  // namespace

ExitCode release(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  auto target = kind.mode == core::Mode::counted ? resolve_joined_claim(session) : resolve_existing_claim(session);
  if (!target) return report(session.console, target.error());
  const kube::MonoTime until = session.deadline(Session::claim_update_timeout);
  while (true) {
    const auto lookup = find_matching_claim(session, *target, "release", until);
    if (const auto* code = std::get_if<ExitCode>(&lookup)) {
      if (*code != ExitCode::done) return *code;
      warn_if_primitive_is_missing(session, *target);
      print_nothing_released(session, *target);
      return ExitCode::done;
    }
    const auto& [existing, found] = std::get<MatchingClaim>(lookup);
    const auto deleted = session.send(
        kube::delete_object(kind.claim_resource(), existing.claim, {found.view.claim.metadata.uid, {}}),
        fmt::format("delete {} {}", to_string(kind.claim_resource()), kube::to_string(existing.claim)), until);
    // Another claim of this name was created in between. The next attempt shows whose it is.
    if (!deleted && deleted.error().code == Errc::conflict && kube::mono_now() < until) continue;
    if (!deleted && deleted.error().code != Errc::not_found) return give_up(session, deleted.error(), until);
    print_released(session, existing, found.view);
    warn_if_work_continues(session, existing.identity, *found.object, found.view.claim);
    return ExitCode::done;
  }
}

}  // namespace konductor::kondctl
