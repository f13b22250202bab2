#include "core/observe/watch_group.hpp"

#include <algorithm>

namespace konductor::core {
namespace {

/// Returns whether `later` can replace `earlier`. It cannot if only `earlier` still has the named object: the object
/// was deleted, and `earlier` will soon show its last state.
bool shows_no_less(const ObjectWatch& later, const ObjectWatch& earlier) {
  // For a selection the name is empty, so find() returns null, and `later` can always replace `earlier`.
  const auto& name = earlier.target().object_name;
  const auto* before = earlier.find(name);
  if (before == nullptr || earlier.state() != ObservedState::present) return true;
  const auto* after = later.find(name);
  return after != nullptr && after->uid == before->uid;
}

}  // namespace

void WatchGroup::add(const Reader& reader, const FieldNames& fields) {
  remove(reader);
  readers_.emplace(reader, fields);
  for (const auto& field : fields) ++readers_by_field_[field];
}

void WatchGroup::remove(const Reader& reader) {
  const auto removed = readers_.extract(reader);
  if (removed.empty()) return;
  for (const auto& field : removed.mapped())
    if (--readers_by_field_.at(field) == 0) readers_by_field_.erase(field);
}

std::vector<Reader> WatchGroup::readers() const {
  std::vector<Reader> all;
  all.reserve(readers_.size());
  for (const auto& [reader, fields] : readers_) all.push_back(reader);
  return all;
}

bool WatchGroup::reconcile(WatchPool& pool, std::uint32_t& serial) {
  FieldNames fields;
  for (const auto& [field, count] : readers_by_field_) fields.insert(fields.end(), field);
  const auto before = watches_.size();
  for (auto at = watches_.begin(); at != watches_.end();) {
    const auto replaces = [&](const ObjectWatch& later) {
      return later.has_result() && later.has(fields) && shows_no_less(later, *at);
    };
    const bool is_obsolete = !is_read() || std::any_of(at + 1, watches_.end(), replaces);
    at = is_obsolete ? watches_.erase(at) : at + 1;
  }
  const bool has_replaced_watch = watches_.size() < before && is_read();

  const auto serves = [&](const ObjectWatch& watch) { return watch.has(fields) && !watch.is_incomplete(); };
  // Only one watch lists at a time. The next one then gets all fields that were added in the meantime.
  const bool may_start = is_read() && (watches_.empty() || watches_.back().has_result());
  if (may_start && (must_list_ || std::ranges::none_of(watches_, serves))) {
    auto target = key_;
    target.serial = ++serial;
    watches_.emplace_back(std::move(target), fields);
    must_list_ = false;
  }

  // A watch that was given up for its size needs no more events. It stays in `watches_`, so that its readers see
  // `too_many`.
  std::set<WatchTarget> needed;
  for (const auto& watch : watches_)
    if (!watch.is_given_up()) needed.insert(watch.target());
  for (const auto& target : needed)
    if (!pooled_.contains(target)) pool.add(target);
  for (const auto& target : pooled_)
    if (!needed.contains(target)) pool.remove(target);
  pooled_ = std::move(needed);
  return has_replaced_watch;
}

kube::MonoTime WatchGroup::retry(kube::MonoTime now) {
  if (retry_at_ && now < *retry_at_) return *retry_at_;
  must_list_ = retry_at_.has_value();  // the first call only starts the interval
  retry_at_ = now + retry_interval;
  return *retry_at_;
}

const ObjectWatch* WatchGroup::source(const FieldNames& fields) const {
  const auto found =
      std::ranges::find_if(watches_, [&](const ObjectWatch& watch) { return watch.has_result() && watch.has(fields); });
  return found == watches_.end() ? nullptr : &*found;
}

std::size_t WatchGroup::bytes() const {
  std::size_t sum = 0;
  for (const auto& watch : watches_) sum += watch.bytes();
  return sum;
}

WatchGroup::Affected WatchGroup::on_event(const WatchTarget& target, const kube::ViewEvent& event) {
  using Kind = kube::ViewEvent::Kind;
  const auto watch = std::ranges::find(watches_, target, &ObjectWatch::target);
  if (watch == watches_.end()) return {};
  auto change = watch->apply(event);
  Affected affected;
  // A change of the whole watch affects all readers whose fields the watch has. A change of single objects affects
  // only the readers that this watch serves now.
  if (change.all || !change.names.empty()) {
    for (const auto& [reader, fields] : readers_) {
      const bool is_affected = change.all ? watch->has(fields) : source(fields) == &*watch;
      if (is_affected) affected.readers.push_back(reader);
    }
  }
  const bool has_list_result = event.kind == Kind::synced || event.kind == Kind::failed;
  // An older watch may have stayed only to show this deletion: see shows_no_less().
  const bool may_free_older_watch = event.kind == Kind::remove && watches_.size() > 1;
  affected.reconcile = has_list_result || change.all || watch->is_incomplete() || may_free_older_watch;
  if (change.last) affected.name = change.names.front();
  affected.last = std::move(change.last);
  return affected;
}

}  // namespace konductor::core
