#include "kondctl/client/call.hpp"
#include "kondctl/protocol/wait/remote_join_machine.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/wait_request.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

constexpr std::size_t longest_participant = 60;  // characters that are shown

// Returns "widget team/q is Open: 3 of 3 have come", or "widget team/q has served round 4".
std::string ending(const WaitRequest& request, const WaitOutcome& outcome) {
  const std::string subject = subject_of(request);
  if (request.round) return subject + " has served round " + std::to_string(*request.round);
  return subject + " is " + outcome.phase + (outcome.phase_message.empty() ? "" : ": " + outcome.phase_message);
}

nlohmann::json ending_as_json(const WaitRequest& request, const WaitOutcome& outcome) {
  nlohmann::json facts = {{"kind", request.kind->names.kind},  {"name", request.primitive.name},
                          {"namespace", request.primitive.ns}, {"phase", outcome.phase},
                          {"served", outcome.served},          {"message", outcome.phase_message}};
  if (request.round) facts["round"] = *request.round;
  return facts;
}

nlohmann::json describe(const Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  nlohmann::json facts = ending_as_json(request, outcome);
  facts["holder"] = request.join->holder;
  const std::string& participant = session.options.claim.participant;
  if (!participant.empty()) facts["participant"] = participant;
  if (outcome.joined) {
    facts["claim"] = outcome.joined->claim;
    if (request.join->crosses_namespaces()) facts["claimNamespace"] = request.join->claim.ns;
    facts["uid"] = outcome.joined->uid;
    facts["adopted"] = outcome.joined->adopted;
  }
  return facts;
}

std::string sentence(const Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  if (!outcome.joined) return ending(request, outcome) + "; nothing was created\n";
  const std::string subject = subject_of(request);
  std::string text = (outcome.joined->adopted ? "had joined " + subject + " before" : "joined " + subject) +
                     ": claim " + outcome.joined->claim;
  const std::string& participant = session.options.claim.participant;
  if (!participant.empty()) text += ", participant " + kube::one_line(participant, longest_participant);
  if (request.round) text += ", round " + std::to_string(*request.round);
  return text + (outcome.served ? "; " + ending(request, outcome) : std::string{}) + "\n";
}

void print_joined(Session& session, const WaitRequest& request, const WaitOutcome& outcome) {
  const Format format = session.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text(describe(session, request, outcome), format));
  } else if (format == Format::name) {
    const bool there = outcome.joined.has_value();
    session.console.print(resource_line(there ? request.kind->claim.singular : request.kind->names.singular,
                                        request.kind->group, there ? outcome.joined->claim : request.primitive.name));
  } else {
    session.console.print(sentence(session, request, outcome));
  }
}

}  // namespace

ExitCode wait(Session& session) {
  const WaitRequest request = wish_to_wait(session);
  const WaitOutcome outcome = drive(session, WaitMachine(request, session.machine_settings(), session.ready()));
  if (outcome.code != ExitCode::done) return outcome.code;
  const Format format = session.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text(ending_as_json(request, outcome), format));
  } else if (format == Format::name) {
    session.console.print(resource_line(request.kind->names.singular, request.kind->group, request.primitive.name));
  } else {
    session.console.print(ending(request, outcome) + "\n");
  }
  return outcome.code;
}

ExitCode join(Session& session) {
  auto place = place_claim(session, session.options);
  if (!place) return report(session.console, place.error());
  const WaitRequest request = wish_to_join(session, *place);
  const WaitOutcome outcome =
      request.join->crosses_namespaces()
          ? drive(session, RemoteJoinMachine(request, session.machine_settings(), session.ready()))
          : drive(session, WaitMachine(request, session.machine_settings(), session.ready()));
  if (outcome.code == ExitCode::done) print_joined(session, request, outcome);
  if (outcome.code == ExitCode::done && !request.wait && !session.options.user_command.empty())
    session.console.note("the command starts now; with --wait it would wait for " + subject_of(request));
  if (outcome.joined && !place->identity.lasting && session.options.claim.participant.empty()) {
    session.console.note(
        "not in a Pod, and no name was given: each run of this command counts as a new participant. With --holder "
        "TEXT" +
        (session.options.claim.participant_flag.empty() ? std::string{}
                                                        : " or " + session.options.claim.participant_flag + " TEXT") +
        " it counts only once");
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
