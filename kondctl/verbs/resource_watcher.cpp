#include "kondctl/verbs/resource_watcher.hpp"

#include "kondctl/protocol/machine/outage.hpp"

#include <utility>

namespace konductor::kondctl {

ResourceWatcher::ResourceWatcher(Session& session, std::vector<Source> sources, Consumer consumer, OnRefusal refused)
    : session_(session), consumer_(std::move(consumer)), refused_(std::move(refused)), watches_(session) {
  for (Source& source : sources) add(std::move(source));
}

std::size_t ResourceWatcher::add(Source source) {
  const std::size_t index = states_.size();
  kube::WatchSettings settings;
  settings.resource = std::move(source.resource);
  settings.ns = std::move(source.ns);
  settings.field_selector = std::move(source.field_selector);
  const auto forward = [this, index](const kube::ViewEvent& event) { on_event(index, event); };
  states_.emplace_back().driver = &watches_.start(std::move(settings), forward);
  return index;
}

void ResourceWatcher::on_event(std::size_t source, const kube::ViewEvent& event) {
  if (event.kind == kube::ViewEvent::Kind::failed) return fail(source, event);
  State& state = states_[source];
  if (event.kind == kube::ViewEvent::Kind::begin) state.listing = true;
  // A successful list does not prove that the following watch works again.
  if (!state.listing) state.last_error.clear();
  if (event.kind == kube::ViewEvent::Kind::synced) {
    state.was_synced = true;
    state.listing = false;
  }
  consumer_(source, event);
  if (session_.console.could_not_write()) stop(ExitCode::failed);
}

void ResourceWatcher::fail(std::size_t source, const kube::ViewEvent& event) {
  const Error error{event.code, event.message, /*retry_after_s=*/0, event.cause};
  State& state = states_[source];
  state.listing = false;
  if (!is_permanent_failure(event.code, state.was_synced)) {
    if (state.last_error != event.message)
      session_.console.note(event.message + "; the output may be out of date, still trying");
    state.last_error = event.message;
    return;
  }
  end(source);
  if (!refused_(source, error)) stop(exit_code_for(error));
}

}  // namespace konductor::kondctl
