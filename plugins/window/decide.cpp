#include "window/decide.hpp"

#include "window/codec.hpp"
#include "window/reasons.hpp"
#include "window/until.hpp"

#include <konductor/json.hpp>

#include <array>
#include <ranges>
#include <string>

// Phase::until can be later than the end of an override, because the ranges may continue the same phase.
namespace konductor::window {
namespace {

using plugin::Claim;
using plugin::Input;
using plugin::Sink;

/// Returns whether the ranges keep the Window closed for ever. An override without an end does not count, because the
/// user is expected to remove it.
bool never_opens(const Phase& phase) {
  return !phase.is_open && !phase.until && !phase.awaits_user;
}

std::string phase_in_words(const Schedule& schedule, const Phase& phase) {
  const std::string state = phase.is_open ? "open" : "closed";
  if (phase.awaits_user) return state + " until somebody removes its override";
  if (never_opens(phase)) return "closed, and will never open again";
  if (!phase.until) return "open, and will never close";
  return state + (phase.is_overridden ? " by its override, and stays so until " : " until ") +
         schedule.zone->local_time(*phase.until);
}

/// What the decision and the facts say about a Window at one time.
struct Report {
  Phase phase;
  std::string summary;                         // what follows "it is"
  std::array<std::optional<Time>, 3> changes;  // the summary stays the same until the earliest of these times
};

Report report_at(const Schedule& schedule, Time now) {
  const Phase phase = phase_at(schedule, now);
  const Note note = note_at(schedule, phase, now);
  const std::string words = phase_in_words(schedule, phase);
  return {phase,
          note.text.empty() ? words : words + " (" + note.text + ")",
          {phase.until, phase.end_of_override, note.until}};
}

const char* reason_of(const Phase& phase) {
  if (phase.is_open) return phase.is_overridden ? opened_by_override_reason : open_reason;
  if (never_opens(phase)) return never_opens_reason;
  return phase.is_overridden ? closed_by_override_reason : closed_reason;
}

/// The host stores a waiting claim's message only when its reason changes. So only the message for a `no_wait` claim,
/// which is denied now, may name a time. The summary of a Window that never opens names no time.
void let_wait(const Claim& claim, const Report& report, Time now, const Sink& sink) {
  const Phase& phase = report.phase;
  const char* const reason = reason_of(phase);
  if (claim.no_wait() || never_opens(phase)) {
    sink.wait(claim.index(), reason, "it is " + report.summary);
  } else {
    sink.wait(claim.index(), reason, phase.is_overridden ? "it is closed by its override" : "it is closed");
  }
  if (claim.no_wait() && phase.until) sink.retry_after(*phase.until - now);
}

/// Returns how many claims still wait.
std::int64_t serve(const Input& input, const Report& report, const Sink& sink) {
  const Phase& phase = report.phase;
  std::int64_t waiting = 0;
  std::size_t grants = 0;
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    if (phase.is_open && grants < input.max_grants()) {
      sink.grant_consume(claim.index());
      ++grants;
      continue;
    }
    if (!phase.is_open) let_wait(claim, report, input.now(), sink);
    ++waiting;
  }
  return waiting;
}

void publish_status(const Schedule& schedule, const Report& report, std::int64_t waiting, const Sink& sink) {
  const Phase& phase = report.phase;
  const std::string until = phase.until ? plugin::JsonWriter::quoted(schedule.zone->local_time(*phase.until)) : "null";
  sink.status(plugin::JsonWriter()
                  .string("phase", phase.is_open ? "Open" : "Closed")
                  .json("until", until)
                  .integer("waiting", waiting)
                  .string("timeZoneDatabase", database_release())
                  .text());
  const std::string message = "it is " + report.summary;
  const char* const reason = reason_of(phase);
  sink.condition("Open", phase.is_open ? KONDUCTOR_TRUE : KONDUCTOR_FALSE, reason, message);
  sink.condition("Ready", KONDUCTOR_TRUE, serving_reason, message);  // a closed Window is still Ready
  if (never_opens(phase)) {
    sink.condition("Stalled", KONDUCTOR_TRUE, reason, message + ". Add a range to spec.open, or shorten spec.closed");
  } else {
    sink.condition("Stalled", KONDUCTOR_FALSE, not_stalled_reason, "no action is needed");
  }
}

}  // namespace

plugin::Answer decide(const Input& input, const Sink& sink) {
  auto spec = parse_spec(input.spec());
  if (const auto* error = std::get_if<SpecError>(&spec)) {
    sink.condition("Ready", KONDUCTOR_FALSE, invalid_spec_reason, error->message);
    return plugin::Answer::not_understood;
  }
  auto& schedule = std::get<Schedule>(spec);
  const auto stored = parse_state(input.state());
  schedule.freeze = freeze_under(schedule.overridden, stored);
  if (schedule.freeze != stored) sink.state(state_json(schedule.freeze));
  const Report report = report_at(schedule, input.now());
  const std::int64_t waiting = serve(input, report, sink);
  publish_status(schedule, report, waiting, sink);
  // `kubectl apply` prints no remarks, so they also become Events.
  for (const std::string& remark : schedule.remarks | std::views::take(KONDUCTOR_MOST_REMARKS))
    sink.event(KONDUCTOR_EVENT_NORMAL, remark_reason, remark);
  for (const auto& time : report.changes)
    if (time) sink.look_again_at(*time);
  return plugin::Answer::decided;
}

plugin::Answer describe(const plugin::Question& question, const plugin::Facts& facts) {
  const Input input = question.input();
  if (const std::string_view typed = question.typed_time(); !typed.empty()) {
    const auto time = read_until(typed, parse_zone(input.spec()), input.now());
    facts.typed_time(time.value_or(""), time.error_or(""));
    return plugin::Answer::decided;  // a mistake in a range must not prevent an override
  }
  auto spec = parse_spec(input.spec());
  auto* schedule = std::get_if<Schedule>(&spec);
  if (schedule == nullptr) return plugin::Answer::not_understood;
  schedule->freeze = freeze_under(schedule->overridden, parse_state(input.state()));
  const auto [phase, summary, changes] = report_at(*schedule, input.now());
  facts.usage(KONDUCTOR_NO_LIMIT, /*used=*/0, summary);
  facts.available_if(phase.is_open, "it is " + summary);
  // `kondctl window create` and `set` print the remarks.
  facts.remark("it is " + summary);
  if (phase.end_of_override && override_at(*schedule, *phase.end_of_override) != nullptr)
    facts.remark("then the earlier `close` applies again, unless you end it with `resume`");
  if (phase.awaits_user) facts.remark("its ranges have no effect until you run `resume`");
  if (schedule->overridden && !phase.is_overridden)
    facts.remark("its override has no effect, because until has passed");
  for (const std::string& remark : schedule->remarks) facts.remark(remark);
  for (const auto& time : changes)
    if (time) facts.changes_at(*time);
  if (phase.is_open || !phase.until) return plugin::Answer::decided;
  for (const Claim claim : input)
    if (claim.waits()) facts.until(claim.index(), *phase.until);
  return plugin::Answer::decided;
}

}  // namespace konductor::window
