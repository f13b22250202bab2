#include "kondctl/verbs/resource_watcher.hpp"

#include "kondctl/protocol/machine/outage.hpp"

#include <utility>

namespace konductor::kondctl {

Following::Following(Session& session, std::vector<Source> sources, Consumer consumer, Refused refused)
    : session_(session), consumer_(std::move(consumer)), refused_(std::move(refused)), watches_(session) {
  for (Source& source : sources) add(std::move(source));
}

std::size_t Following::add(Source source) {
  const std::size_t index = states_.size();
  kube::WatchSettings settings;
  settings.resource = std::move(source.resource);
  settings.ns = std::move(source.ns);
  settings.field_selector = std::move(source.field_selector);
  const auto hear_it = [this, index](const kube::ViewEvent& event) { hear(index, event); };
  states_.emplace_back().driver = &watches_.start(std::move(settings), hear_it);
  return index;
}

void Following::hear(std::size_t source, const kube::ViewEvent& event) {
  if (event.kind == kube::ViewEvent::Kind::failed) return fail(source, event);
  State& state = states_[source];
  if (event.kind == kube::ViewEvent::Kind::begin) state.listing = true;
  // The answer to a list does not prove that the watch after it works again.
  if (!state.listing) state.trouble.clear();
  if (event.kind == kube::ViewEvent::Kind::synced) {
    state.known = true;
    state.listing = false;
  }
  consumer_(source, event);
  if (session_.console.has_failed()) stop(ExitCode::failed);
}

void Following::fail(std::size_t source, const kube::ViewEvent& event) {
  const Error error{event.code, event.message, 0};
  State& state = states_[source];
  state.listing = false;
  if (!is_permanent_failure(event.code, state.known)) {
    if (state.trouble != event.message)
      session_.console.note(event.message + "; the output may be out of date, still trying");
    state.trouble = event.message;
    return;
  }
  end(source);
  if (!refused_(source, error)) stop(exit_code_for(error));
}

}  // namespace konductor::kondctl
