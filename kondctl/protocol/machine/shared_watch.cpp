#include "kondctl/protocol/machine/shared_watch.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

SharedWatch::Step SharedWatch::subscribe(Key key, const MachineStep::StartWatch& watching, MonoTime now) {
  Step step = opened_at_ ? Step{} : reopen(now);
  const std::uint64_t version = kube::parse_resource_version(watching.resource_version).value_or(0);
  subscribers_[key] = {watching.id, watching.object.name, version, now + show_within};
  Object& object = objects_[watching.object.name];
  object.subscribers.insert(key);
  if (object.state) show(key, object, step);
  return step;
}

void SharedWatch::unsubscribe(Key key, MonoTime now) {
  const auto gone = subscribers_.extract(key);
  if (!gone) return;
  left_at_ = now;
  Object& object = objects_.at(gone.mapped().name);
  object.subscribers.erase(key);
  if (object.subscribers.empty() && !object.state) objects_.erase(gone.mapped().name);
}

SharedWatch::Step SharedWatch::on_event(const kube::WatchEvent& event, MonoTime now) {
  heard_at_ = now;
  const auto version = kube::parse_resource_version(event.resource_version);
  // Without a version the event has no place in the order. The machines then look for themselves.
  if (event.type == kube::WatchEventType::bookmark || !version) return {};
  const std::string& name = kube::text_at(*event.object, "metadata.name");
  Object& object = objects_[name];
  object.state = event.type == kube::WatchEventType::deleted ? nullptr : event.object;
  object.version = *version;
  Step step;
  for (const Key key : object.subscribers) show(key, object, step);
  if (object.subscribers.empty() && !object.state) objects_.erase(name);
  return step;
}

SharedWatch::Step SharedWatch::on_end(const std::optional<Error>& error, MonoTime now) {
  constexpr Duration has_worked = std::chrono::seconds{1};
  if (!error && !subscribers_.empty() && now - opened_at_.value_or(now) >= has_worked) return reopen(now);
  Step step;
  for (const auto& [key, one] : subscribers_) step.events.emplace_back(key, WatchEnded{one.watch, error});
  if (!subscribers_.empty()) left_at_ = now;
  subscribers_.clear();
  objects_.clear();
  opened_at_.reset();
  return step;
}

SharedWatch::Step SharedWatch::on_time(MonoTime now) {
  Step step;
  for (const auto& [key, one] : subscribers_)
    if (one.show_by && now >= *one.show_by) step.events.emplace_back(key, WatchEnded{one.watch, std::nullopt});
  for (const auto& [key, event] : step.events) unsubscribe(key, now);
  // A connection can die in silence, and new claims must not wait until that shows.
  if (!step.events.empty() && now - heard_at_ >= show_within) step.open = reopen(now).open;
  return step;
}

SharedWatch::Step SharedWatch::reopen(MonoTime now) {
  opened_at_ = heard_at_ = now;
  std::erase_if(objects_, [](const auto& named) { return named.second.subscribers.empty(); });
  for (auto& [name, object] : objects_) object.state = nullptr;
  for (auto& [key, one] : subscribers_) one.show_by = one.show_by.value_or(now + show_within);
  return {.events = {}, .open = true};
}

void SharedWatch::show(Key key, const Object& object, Step& step) {
  Subscriber& one = subscribers_.at(key);
  one.show_by.reset();
  if (object.version <= one.version) return;
  one.version = object.version;
  if (object.state) {
    step.events.emplace_back(key, ObjectUpdated{one.watch, object.state});
  } else {
    step.events.emplace_back(key, ObjectDeleted{one.watch});
  }
}

}  // namespace konductor::kondctl
