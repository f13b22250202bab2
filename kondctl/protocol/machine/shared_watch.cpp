#include "kondctl/protocol/machine/shared_watch.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

SharedWatch::Step SharedWatch::subscribe(Key key, const MachineStep::StartWatch& watch, MonoTime now) {
  Step step = opened_at_ ? Step{} : reopen(now);
  // The subscriber has already read the object at this version, so deliver() sends it only newer states.
  const std::uint64_t version = kube::parse_resource_version(watch.resource_version).value_or(0);
  subscribers_[key] = {watch.id, watch.object.name, version, now + delivery_timeout};
  Object& object = objects_[watch.object.name];
  object.subscribers.insert(key);
  if (object.state) deliver(key, object, step);
  return step;
}

void SharedWatch::unsubscribe(Key key, MonoTime now) {
  const auto gone = subscribers_.extract(key);
  if (!gone) return;
  idle_since_ = now;
  Object& object = objects_.at(gone.mapped().name);
  object.subscribers.erase(key);
  if (object.subscribers.empty() && !object.state) objects_.erase(gone.mapped().name);
}

SharedWatch::Step SharedWatch::on_event(const kube::WatchEvent& event, MonoTime now) {
  last_event_at_ = now;
  const auto version = kube::parse_resource_version(event.resource_version);
  // An event without a version cannot be ordered. Its subscribers time out, and fall back to a GET.
  if (event.type == kube::WatchEventType::bookmark || !version) return {};
  const std::string& name = kube::text_at(*event.object, "metadata.name");
  Object& object = objects_[name];
  object.state = event.type == kube::WatchEventType::deleted ? nullptr : event.object;
  object.version = *version;
  Step step;
  for (const Key key : object.subscribers) deliver(key, object, step);
  if (object.subscribers.empty() && !object.state) objects_.erase(name);
  return step;
}

SharedWatch::Step SharedWatch::on_end(const std::optional<Error>& error, MonoTime now) {
  constexpr Duration min_healthy_stream = std::chrono::seconds{1};
  // The server ends each stream after some minutes. The subscribers need not notice that.
  const bool is_routine_end = !error && now - opened_at_.value_or(now) >= min_healthy_stream;
  if (is_routine_end && !subscribers_.empty()) return reopen(now);
  // After an error or a very short stream, each subscriber gets WatchEnded and is dropped. The next call of subscribe()
  // opens a new stream.
  Step step;
  for (const auto& [key, subscriber] : subscribers_) step.events.emplace_back(key, WatchEnded{subscriber.watch, error});
  if (!subscribers_.empty()) idle_since_ = now;
  subscribers_.clear();
  objects_.clear();
  opened_at_.reset();
  return step;
}

SharedWatch::Step SharedWatch::on_time(MonoTime now) {
  Step step;
  for (const auto& [key, subscriber] : subscribers_)
    if (subscriber.deliver_by && now >= *subscriber.deliver_by)
      step.events.emplace_back(key, WatchEnded{subscriber.watch, std::nullopt});
  for (const auto& [key, event] : step.events) unsubscribe(key, now);
  // A delivery is overdue and the stream is silent, so its connection may be dead. Do not wait until TCP notices that.
  if (!step.events.empty() && now - last_event_at_ >= delivery_timeout) step.open = reopen(now).open;
  return step;
}

/// Returns the step that opens a new stream, and forgets the states that the previous stream has delivered.
SharedWatch::Step SharedWatch::reopen(MonoTime now) {
  opened_at_ = now;
  last_event_at_ = now;
  // The new stream cannot deliver a deletion that it has missed. So each object must appear again, or else time out.
  std::erase_if(objects_, [](const auto& named) { return named.second.subscribers.empty(); });
  for (auto& [name, object] : objects_) object.state = nullptr;
  for (auto& [key, subscriber] : subscribers_)
    subscriber.deliver_by = subscriber.deliver_by.value_or(now + delivery_timeout);
  return {.events = {}, .open = true};
}

void SharedWatch::deliver(Key key, const Object& object, Step& step) {
  Subscriber& subscriber = subscribers_.at(key);
  subscriber.deliver_by.reset();
  if (object.version <= subscriber.version) return;
  subscriber.version = object.version;
  if (object.state) {
    step.events.emplace_back(key, ObjectUpdated{subscriber.watch, object.state});
  } else {
    step.events.emplace_back(key, ObjectDeleted{subscriber.watch});
  }
}

}  // namespace konductor::kondctl
