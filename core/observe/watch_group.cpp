#include "core/observe/watch_group.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

namespace konductor::core {
namespace {

bool is_whole(const ObjectWatch& watch) {
  return watch.target().object_name.empty();
}

/// Returns whether `later` can replace `earlier` for this object. It cannot if only `earlier` still has the object: the
/// object was deleted, and `earlier` will soon show its last state.
bool shows_no_less(const ObjectWatch& later, const ObjectWatch& earlier, const std::string& name) {
  const auto* before = earlier.find(name);
  if (before == nullptr || earlier.state() != ObservedState::present) return true;
  const auto* after = later.find(name);
  return after != nullptr && after->uid == before->uid;
}

bool several_serve(const std::vector<ObjectWatch>& watches, const std::string& name) {
  return std::ranges::count_if(watches, [&](const ObjectWatch& watch) { return watch.has(name, {}); }) > 1;
}

}  // namespace

void WatchGroup::add(const std::string& name, const Reader& reader, const FieldNames& fields) {
  readers_[name][reader] = fields;
}

void WatchGroup::remove(const std::string& name, const Reader& reader) {
  const auto found = readers_.find(name);
  if (found == readers_.end()) return;
  found->second.erase(reader);
  if (found->second.empty()) readers_.erase(found);
}

FieldNames WatchGroup::fields_of(const std::string& name) const {
  FieldNames all;
  for (const auto& [reader, fields] : readers_.at(name)) all.insert(fields.begin(), fields.end());
  return all;
}

/// Returns whether a watch is no longer needed: nobody reads its objects, or later watches already show all of them.
bool WatchGroup::is_spent(std::size_t index) const {
  const auto& watch = watches_[index];
  const auto& only = watch.target().object_name;
  const auto first = only.empty() ? readers_.begin() : readers_.lower_bound(only);
  const auto last = only.empty() ? readers_.end() : readers_.upper_bound(only);
  return std::none_of(first, last, [&](const auto& read) {
    const auto& name = read.first;
    if (!watch.has(name, {})) return false;
    const auto fields = fields_of(name);
    return std::none_of(watches_.begin() + static_cast<std::ptrdiff_t>(index) + 1, watches_.end(),
                        [&](const ObjectWatch& later) {
                          return later.is_answered() && later.has(name, fields) && shows_no_less(later, watch, name);
                        });
  });
}

/// Returns the names that no watch serves. If `one_each` is true, only a watch for that single object counts.
std::vector<std::string> WatchGroup::missing(bool one_each) const {
  std::vector<std::string> names;
  for (const auto& [name, readers] : readers_) {
    const auto fields = fields_of(name);
    const bool served = std::ranges::any_of(watches_, [&](const ObjectWatch& watch) {
      return watch.has(name, fields) && !watch.is_incomplete() && !(one_each && is_whole(watch));
    });
    if (!served) names.push_back(name);
  }
  return names;
}

void WatchGroup::start_whole(std::uint32_t edition) {
  std::set<std::string> names;
  FieldNames fields;
  for (const auto& [name, readers] : readers_) {
    if (!name.empty()) names.insert(name);
    fields.merge(fields_of(name));
  }
  auto target = place_;
  target.edition = edition;
  watches_.emplace_back(std::move(target), std::move(names), fields);
}

bool WatchGroup::arrange(std::size_t room, std::uint32_t& edition) {
  const auto before = watches_.size();
  for (std::size_t i = before; i-- > 0;)
    if (is_spent(i)) watches_.erase(watches_.begin() + static_cast<std::ptrdiff_t>(i));
  const bool moved = watches_.size() < before;
  start_missing(room + before - watches_.size(), edition);
  return moved && is_read();
}

void WatchGroup::start_missing(std::size_t room, std::uint32_t& edition) {
  short_ = false;
  // Wait for a watch of the whole type that is still listing. The next watch then takes all names that came in the
  // meantime.
  const auto is_listed = [](const ObjectWatch& watch) { return is_whole(watch) && !watch.is_answered(); };
  if (std::ranges::any_of(watches_, is_listed)) return;
  // Return to a watch for each object only when few are left: half as many as made them share one. Otherwise a name
  // that comes and goes would replace the watches each time.
  const bool few = readers_.size() <= std::min(room, singles_ / 2);
  const auto names = missing(few && !place_.is_selection());
  short_ = !names.empty() && room == 0;
  if (names.empty() || short_) return;
  const auto single = static_cast<std::size_t>(std::ranges::count_if(watches_, std::not_fn(is_whole)));
  if (place_.is_selection() || single + names.size() > singles_ || names.size() > room) return start_whole(++edition);
  for (const auto& name : names) {
    auto target = place_;
    target.object_name = name;
    target.edition = ++edition;
    watches_.emplace_back(std::move(target), std::set{name}, fields_of(name));
  }
}

const ObjectWatch* WatchGroup::source(const std::string& name, const FieldNames& fields) const {
  const auto found = std::ranges::find_if(
      watches_, [&](const ObjectWatch& watch) { return watch.is_answered() && watch.has(name, fields); });
  return found == watches_.end() ? nullptr : &*found;
}

std::vector<Reader> WatchGroup::readers() const {
  std::vector<Reader> all;
  for (const auto& [name, readers] : readers_)
    for (const auto& [reader, fields] : readers) all.push_back(reader);
  return all;
}

WatchGroup::Affected WatchGroup::on_event(const WatchTarget& target, const kube::ViewEvent& event) {
  const auto watch = std::ranges::find(watches_, target, &ObjectWatch::target);
  if (watch == watches_.end()) return {};
  auto change = watch->apply(event);
  Affected affected;
  const auto add = [&](const std::string& name, const Readers& readers) {
    for (const auto& [reader, fields] : readers)
      if (change.all ? watch->has(name, fields) : source(name, fields) == &*watch) affected.readers.push_back(reader);
  };
  if (change.all || (place_.is_selection() && !change.names.empty())) {
    for (const auto& [name, readers] : readers_) add(name, readers);
  } else {
    for (const auto& name : change.names)
      if (const auto read = readers_.find(name); read != readers_.end()) add(name, read->second);
  }
  const bool is_gone = event.kind == kube::ViewEvent::Kind::remove && !change.names.empty();
  affected.arrange = event.kind == kube::ViewEvent::Kind::synced || event.kind == kube::ViewEvent::Kind::failed ||
                     watch->is_incomplete() || (is_gone && several_serve(watches_, change.names.front()));
  if (change.last) affected.name = change.names.front();
  affected.last = std::move(change.last);
  return affected;
}

}  // namespace konductor::core
