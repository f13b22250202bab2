#include "kondctl/client/call.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/waiting.hpp"
#include "kondctl/wait/remote_join_machine.hpp"
#include "kondctl/wait/wait_words.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

constexpr std::size_t longest_participant = 60;  // characters that are shown

nlohmann::json describe(const Session& session, const WaitWish& wish, const WaitOutcome& outcome) {
  nlohmann::json facts = ending_as_json(wish, outcome);
  facts["holder"] = wish.join->holder;
  const std::string& participant = session.invocation.claim.participant;
  if (!participant.empty()) facts["participant"] = participant;
  if (outcome.joined) {
    facts["claim"] = outcome.joined->claim;
    if (wish.join->is_elsewhere()) facts["claimNamespace"] = wish.join->claim.ns;
    facts["uid"] = outcome.joined->uid;
    facts["adopted"] = outcome.joined->adopted;
  }
  return facts;
}

std::string sentence(const Session& session, const WaitWish& wish, const WaitOutcome& outcome) {
  if (!outcome.joined) return ending(wish, outcome) + "; nothing was created\n";
  const std::string subject = subject_of(wish);
  std::string text = (outcome.joined->adopted ? "had joined " + subject + " before" : "joined " + subject) +
                     ": claim " + outcome.joined->claim;
  const std::string& participant = session.invocation.claim.participant;
  if (!participant.empty()) text += ", participant " + kube::one_line(participant, longest_participant);
  if (wish.round) text += ", round " + std::to_string(*wish.round);
  return text + (outcome.served ? "; " + ending(wish, outcome) : std::string{}) + "\n";
}

void print_joined(Session& session, const WaitWish& wish, const WaitOutcome& outcome) {
  const Format format = session.invocation.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text(describe(session, wish, outcome), format));
  } else if (format == Format::name) {
    const bool there = outcome.joined.has_value();
    session.console.print(resource_line(there ? wish.kind->claim.singular : wish.kind->names.singular, wish.kind->group,
                                        there ? outcome.joined->claim : wish.primitive.name));
  } else {
    session.console.print(sentence(session, wish, outcome));
  }
}

}  // namespace

ExitCode join(Session& session) {
  auto place = place_claim(session, session.invocation);
  if (!place) return report(session.console, place.error());
  const WaitWish wish = wish_to_join(session, *place);
  const WaitOutcome outcome = wish.join->is_elsewhere()
                                  ? drive(session, RemoteJoinMachine(wish, dialogue_settings(session), session.ready()))
                                  : drive(session, WaitMachine(wish, dialogue_settings(session), session.ready()));
  if (outcome.code == ExitCode::done) print_joined(session, wish, outcome);
  if (outcome.code == ExitCode::done && !wish.wait && !session.invocation.words.empty())
    session.console.note("the command starts now; with --wait it would wait for " + subject_of(wish));
  if (outcome.joined && !place->identity.lasting && session.invocation.claim.participant.empty()) {
    session.console.note(
        "not in a Pod, and no name was given: each run of this command counts as a new participant. With --holder "
        "TEXT" +
        (session.invocation.claim.participant_flag.empty()
             ? std::string{}
             : " or " + session.invocation.claim.participant_flag + " TEXT") +
        " it counts only once");
  }
  return outcome.code;
}

}  // namespace konductor::kondctl
