// `kondctl KIND hold`: holds claims for other processes, as a sidecar, or with --stdio for the parent process (an SDK).
#include "kondctl/holding/parent_call.hpp"
#include "kondctl/holding/sidecar_call.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/values/line_splitter.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_input_line_bytes = 1024;

/// The call of `hold --stdio`: a ParentCall that also reads standard input and handles signals itself.
class StdioCall : public ParentCall {
 public:
  using ParentCall::ParentCall;

  [[nodiscard]] const std::optional<std::string>& finish_reason() const { return finish_reason_; }

  // `work` is {} if it is not known how the parent's work has ended.
  void finish_once(WorkEnded work, const std::string& reason) {
    if (finish_reason_) return;
    finish_reason_ = reason;
    finish(work);
  }

  void on_input(std::string_view bytes) {
    Console& console = session().console;
    // A line break is added at the end of the input, because the last line may lack one.
    const auto lines = input_.feed(bytes.empty() ? "\n" : bytes);
    if (!lines) {
      input_ = kube::LineSplitter(max_input_line_bytes);
      return console.note(fmt::format("ignoring a line of standard input of over {} bytes", max_input_line_bytes));
    }
    for (const std::string& line : *lines) {
      if (const auto work = parse_stdio_line(line))
        return finish_once(*work, "the parent process has asked for the release");
      console.note(fmt::format("ignoring the line {} of standard input: write release, succeeded or failed",
                               kube::quoted(line)));
    }
  }

  // Ctrl-C and service managers signal the parent too, whose work may continue for a while. So a held claim stays held.
  void on_signal(int /*number*/) override {
    if (!was_granted() || is_terminal(StandardFile::input)) return finish_once({}, "kondctl got a signal");
    session().console.note("got a signal, but keeps the claim until standard input ends");
  }

 private:
  kube::LineSplitter input_{max_input_line_bytes};
  std::optional<std::string> finish_reason_;  // set by finish_once()
};

/// Holds the claims until the parent asks for the release or is gone. The last JSON line tells the parent the outcome.
ExitCode hold_for_parent(Session& session, ClaimPlan plan, const RunClaimCall& run) {
  // The call and `parent` refer to each other. The hooks run only in the event loop, when the call exists.
  std::optional<StdioCall> call;
  Parent parent(session, session.options.claim.holding.parent,
                {.read = [&call](std::string_view bytes) { call->on_input(bytes); },
                 .gone = [&call](const std::string& reason) { call->finish_once({}, reason); }});
  if (session.options.claim.holding.parent_signal != 0)
    if (const auto ok = parent.start_guard(); !ok) return report(session.console, ok.error());
  call.emplace(session, std::move(plan), parent, CallId{0});
  const ExitCode code = run(*call);
  const CallOutcome outcome{code, call->finish_reason().value_or(""),
                            session.console.errors() + session.advice_on_pod(), call->warning(), call->retry_after_s()};
  parent.say(/*call=*/0, line_fields(outcome));
  parent.flush();
  return outcome.exit_code();
}

}  // namespace

ExitCode hold(Session& session, ClaimPlan plan, const RunClaimCall& run) {
  if (session.options.claim.holding.stdio) return hold_for_parent(session, std::move(plan), run);
  SidecarCall call(session, std::move(plan), std::bind_front(print_grants, std::ref(session)));
  if (const auto ok = call.open(); !ok) return report(session.console, ok.error());
  return run(call);
}

}  // namespace konductor::kondctl
