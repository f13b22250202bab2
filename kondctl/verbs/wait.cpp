#include "kondctl/client/call.hpp"
#include "kondctl/protocol/wait/remote_join_machine.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/wait_request.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_participant_length = 60;  // characters that are shown

// Returns "widget team/q is Open: 3 of 3 have come", or "widget team/q has served round 4".
std::string wait_message(const WaitRequest& request, const WaitOutcome& outcome) {
  const std::string subject = subject_of(request);
  if (request.round) return fmt::format("{} has served round {}", subject, *request.round);
  if (outcome.phase_message.empty()) return fmt::format("{} is {}", subject, outcome.phase);
  return fmt::format("{} is {}: {}", subject, outcome.phase, outcome.phase_message);
}

nlohmann::json wait_as_json(const WaitRequest& request, const WaitOutcome& outcome) {
  nlohmann::json result = {{"kind", request.kind->names.kind},  {"name", request.primitive.name},
                           {"namespace", request.primitive.ns}, {"phase", outcome.phase},
                           {"served", outcome.served},          {"message", outcome.phase_message}};
  if (request.round) result["round"] = *request.round;
  return result;
}

nlohmann::json join_as_json(const Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  nlohmann::json result = wait_as_json(request, outcome);
  result["holder"] = request.join->holder;
  const std::string& participant = session.options.claim.participant;
  if (!participant.empty()) result["participant"] = participant;
  if (outcome.joined) {
    result["claim"] = outcome.joined->claim;
    if (request.join->crosses_namespaces()) result["claimNamespace"] = request.join->claim.ns;
    result["uid"] = outcome.joined->uid;
    result["adopted"] = outcome.joined->adopted;
  }
  return result;
}

std::string join_message(const Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  if (!outcome.joined) return wait_message(request, outcome) + "; nothing was created\n";
  const std::string subject = subject_of(request);
  std::string text;
  if (outcome.joined->adopted) {
    text = fmt::format("had joined {} before: claim {}", subject, outcome.joined->claim);
  } else {
    text = fmt::format("joined {}: claim {}", subject, outcome.joined->claim);
  }
  const std::string& participant = session.options.claim.participant;
  if (!participant.empty()) text += ", participant " + kube::one_line(participant, max_participant_length);
  if (request.round) text += ", round " + std::to_string(*request.round);
  if (outcome.served) text += "; " + wait_message(request, outcome);
  return text + "\n";
}

// The user may have no permission to read a primitive in another namespace, so RemoteJoinMachine reads only the claim.
WaitOutcome drive_join(Session& session, const WaitRequest& request) {
  if (request.join->crosses_namespaces())
    return drive(session, RemoteJoinMachine(request, session.machine_settings(), session.ready_at()));
  return drive(session, WaitMachine(request, session.machine_settings(), session.ready_at()));
}

void print_joined(Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  const Format format = session.global.output;
  if (is_structured(format)) {
    session.console.print(to_text(join_as_json(session, request, outcome), format));
  } else if (format == Format::name && outcome.joined) {
    session.console.print(resource_line(request.kind->claim.singular, request.kind->group, outcome.joined->claim));
  } else if (format == Format::name) {
    session.console.print(resource_line(request.kind->names.singular, request.kind->group, request.primitive.name));
  } else {
    session.console.print(join_message(session, request, outcome));
  }
}

}  // namespace

ExitCode wait(Session& session) {
  const WaitRequest request = wait_request_for(session);
  const WaitOutcome outcome = drive(session, WaitMachine(request, session.machine_settings(), session.ready_at()));
  if (outcome.code != ExitCode::done) return outcome.code;
  const Format format = session.global.output;
  if (is_structured(format)) {
    session.console.print(to_text(wait_as_json(request, outcome), format));
  } else if (format == Format::name) {
    session.console.print(resource_line(request.kind->names.singular, request.kind->group, request.primitive.name));
  } else {
    session.console.print(wait_message(request, outcome) + "\n");
  }
  return outcome.code;
}

ExitCode join(Session& session) {
  auto target = resolve_claim_target(session, session.options);
  if (!target) return report(session.console, target.error());
  const WaitRequest request = join_request_for(session, *target);
  const WaitOutcome outcome = drive_join(session, request);
  if (outcome.code == ExitCode::done) print_joined(session, request, outcome);
  if (outcome.code == ExitCode::done && !request.wait && !session.options.user_command.empty())
    session.console.note("the command starts now; with --wait it would wait for " + subject_of(request));
  if (outcome.joined && !target->identity.is_stable && session.options.claim.participant.empty()) {
    const std::string& flag = session.options.claim.participant_flag;
    const std::string other_flag = flag.empty() ? std::string{} : fmt::format(" or {} TEXT", flag);
    session.console.note(
        fmt::format("not in a Pod, and no name was given: each run of this command counts as a new participant. With "
                    "--holder TEXT{} it counts only once",
                    other_flag));
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
