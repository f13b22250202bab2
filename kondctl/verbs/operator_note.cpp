#include "core/manifests/rbac.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/why/survey.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {
namespace {

Leadership read_leadership(Session& session, const kube::NamespacedName& lease) {
  const auto object = read_election(session, lease);
  const Result<Election> election =
      object ? Result<Election>(parse_election(*object)) : std::unexpected(object.error());
  return evaluate_leadership(lease, election, session.client->server_now());
}

}  // namespace

ExitCode with_operator_note(Session& session, bool watch, const std::function<ExitCode()>& status) {
  if (session.global.quiet) return status();
  const kube::NamespacedName lease{operator_namespace(), core::lock_name};
  if (!watch) {
    const ExitCode code = status();
    if (code != ExitCode::done) return code;
    if (const auto note = find_operator_leader_warning(read_leadership(session, lease))) session.console.note(*note);
    return code;
  }
  // The survey runs in the event loop of status().
  std::optional<std::string> last_note;
  std::optional<Survey> survey;
  const auto note_change = [&] {
    const auto note = find_operator_leader_warning(survey->inventory().leadership(lease.name));
    if (note == last_note) return;
    last_note = note;
    session.console.note(note.value_or("an operator leads again"));
  };
  // Errors are ignored, because `status` itself reports an unreachable API server.
  survey.emplace(session, Inventory({}, {}, {election_source(lease)}), Survey::Mode::live,
                 Survey::Hooks{.changed = note_change, .failed = [](const Error&) {}});
  return status();
}

}  // namespace konductor::kondctl
