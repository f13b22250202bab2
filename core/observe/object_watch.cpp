#include "core/observe/object_watch.hpp"

#include "core/observe/secret_keys.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

// Two independent limits protect the memory:
// - Beyond max_objects, store_object() keeps only the names of new objects, and state() is `too_many`. `has_too_many_`
//   stays set until a new list fits, even if objects are deleted meanwhile.
// - Beyond max_bytes, apply() evicts the largest field. This watch never caches an evicted field again. If it must
//   evict the objects themselves, the watch is "given up", and ignores all further events.
namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::size_t object_overhead = 384;  // estimated bytes of a cached object without fields
constexpr std::size_t small_value = 1024;     // bytes; reduce() never evicts a field for a value this small

std::size_t value_bytes(const std::pair<const std::string, std::string>& value) {
  constexpr std::size_t overhead = 96;
  return overhead + value.first.size() + value.second.size();
}

const std::string& name_of(const kube::ViewEvent& event) {
  return kube::text_at(*event.object, "metadata.name");
}

std::string text_of(const json& value) {
  return value.dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, json::error_handler_t::replace);
}

bool is_owned_by(const json& object, const std::string& owner) {
  const json* owners = kube::find_path(object, "metadata.ownerReferences");
  if (owners == nullptr) return false;
  return std::ranges::any_of(*owners, [&owner](const json& reference) {
    return kube::text_at(reference, "kind") + "/" + kube::text_at(reference, "name") == owner;
  });
}

/// Returns the state for a failed watch. It is `present` if the cache stays usable, as while the server is unreachable.
/// If the server refuses the request, decisions must not see the cached objects.
ObservedState state_after_failure(const kube::ViewEvent& event, const WatchTarget& target, bool synced) {
  if (event.code == Errc::forbidden) return ObservedState::forbidden;
  if (event.code == Errc::not_installed) return ObservedState::not_installed;
  // The selector is the only part of this request that can be invalid.
  if (event.code == Errc::invalid && !target.label_selector.empty() && !synced) return ObservedState::malformed;
  return ObservedState::present;
}

}  // namespace

std::size_t CachedObject::bytes() const {
  std::size_t sum = object_overhead;
  for (const auto& value : values) sum += value_bytes(value);
  return sum;
}

void CachedObjects::add(const std::string& name, CachedObject object) {
  for (const auto& value : object.values) field_bytes[value.first] += value_bytes(value);
  bytes += object.bytes();
  by_name.emplace(name, std::move(object));
}

bool CachedObjects::remove(const std::string& name) {
  const auto removed = by_name.extract(name);
  if (removed.empty()) return false;
  for (const auto& value : removed.mapped().values) field_bytes[value.first] -= value_bytes(value);
  bytes -= removed.mapped().bytes();
  return true;
}

ObjectWatch::ObjectWatch(WatchTarget target, const FieldNames& fields) : target_(std::move(target)) {
  for (const auto& field : fields) {
    std::optional<kube::JsonPath> path;
    // A JSONPath that cannot be parsed is treated as a path with dots.
    if (field.starts_with('{'))
      if (auto parsed = kube::JsonPath::parse(field)) path = std::move(*parsed);
    fields_.emplace(field, std::move(path));
  }
}

bool ObjectWatch::has(const FieldNames& fields) const {
  return std::ranges::all_of(fields, [this](const auto& field) { return fields_.contains(field); });
}

bool ObjectWatch::has_evicted(const FieldNames& fields) const {
  return is_given_up_ || std::ranges::any_of(fields, [this](const auto& field) { return evicted_.contains(field); });
}

std::size_t ObjectWatch::bytes_of(const FieldNames& fields) const {
  if (state() != ObservedState::present) return 0;
  const auto& field_bytes = store_.objects().field_bytes;
  std::size_t sum = objects().size() * object_overhead;
  for (const auto& field : fields)
    if (const auto found = field_bytes.find(field); found != field_bytes.end()) sum += found->second;
  return sum;
}

/// Returns the largest field and its bytes. The empty name stands for the objects' overhead without any fields.
std::pair<std::string, std::size_t> ObjectWatch::largest() {
  const CachedObjects& objects = store_.target();
  std::pair<std::string, std::size_t> found{"", objects.by_name.size() * object_overhead};
  for (const auto& field : objects.field_bytes)
    if (field.second > found.second) found = field;
  return found;
}

void ObjectWatch::evict(const std::string& field) {
  if (field.empty()) {
    store_ = {};
    has_too_many_ = false;
    is_given_up_ = true;
  }
  evicted_.insert(field);
  CachedObjects& objects = store_.target();
  for (auto& [name, object] : objects.by_name) object.values.erase(field);
  objects.bytes -= std::exchange(objects.field_bytes[field], 0);
  bytes_ = objects.bytes;
}

ObservedState ObjectWatch::state() const {
  if (is_given_up_) return ObservedState::too_many;
  if (error_ != ObservedState::present) return error_;
  if (!store_.is_synced()) return ObservedState::unsynced;
  return has_too_many_ ? ObservedState::too_many : ObservedState::present;
}

const CachedObject* ObjectWatch::find(const std::string& name) const {
  const auto found = objects().find(name);
  return found == objects().end() ? nullptr : &found->second;
}

/// Returns the requested fields of the object. If they are too large, this also evicts fields from all cached objects.
CachedObject ObjectWatch::reduce(const json& whole) {
  const json redacted = is_secrets(target_.resource) ? without_secret_values(whole) : json();
  const json& object = redacted.is_null() ? whole : redacted;
  CachedObject cached{kube::text_at(object, "metadata.uid"), {}};
  const json* status = kube::find_field(object, "status");
  cached.has_status = status != nullptr && !status->empty();
  std::size_t bytes = 0;
  for (const auto& [name, path] : fields_) {
    if (evicted_.contains(name)) continue;
    std::string text;
    if (path) {
      auto matches = path->find_all(object);
      if (matches.is_cut) cached.cut.insert(name);
      text = std::move(matches.json);
    } else if (const json* value = kube::find_path(object, name)) {
      text = text_of(*value);
    }
    // Many paths can match the same large value, so one object may exceed the limit.
    if (bytes > max_bytes && text.size() > small_value) {
      evict(name);
    } else if (!text.empty()) {
      bytes += text.size();
      cached.values.emplace(name, std::move(text));
    }
  }
  return cached;
}

/// Returns whether the cache changed.
bool ObjectWatch::store_object(const std::string& name, const json& object) {
  CachedObjects& objects = store_.target();
  const auto known = objects.by_name.find(name);
  const bool is_new = known == objects.by_name.end();
  const bool exceeds_max_objects = is_new && objects.by_name.size() >= max_objects;
  CachedObject reduced = exceeds_max_objects ? CachedObject{} : reduce(object);
  if (!is_new && known->second == reduced) return false;
  objects.remove(name);
  objects.add(name, std::move(reduced));
  return true;
}

ObjectWatch::Change ObjectWatch::apply(const kube::ViewEvent& event) {
  if (is_given_up_) return {};
  const auto evicted = evicted_.size();
  Change change = on_event(event);
  bytes_ = store_.target().bytes;
  while (bytes_ > max_bytes) evict_largest();
  change.all = change.all || evicted_.size() > evicted;
  return change;
}

ObjectWatch::Change ObjectWatch::on_event(const kube::ViewEvent& event) {
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: store_.begin_list(); return {};
    case kube::ViewEvent::Kind::apply: {
      const auto& name = name_of(event);
      if (!target_.object_name.empty() && name != target_.object_name) return {};
      // The API server cannot select by owner, so the watch also delivers the objects of other owners.
      if (!target_.owner.empty() && !is_owned_by(*event.object, target_.owner))  // it may have lost its owner
        return store_.is_listing() ? Change{} : drop(event);
      const bool changed = store_object(name, *event.object);
      if (store_.is_listing() || !changed) return {};
      if (has_too_many_) return {};  // decisions already see `too_many` instead of the objects
      has_too_many_ = objects().size() > max_objects;
      if (has_too_many_) return {/*all=*/true, /*names=*/{}, /*last=*/{}};
      return {/*all=*/false, {name}, /*last=*/{}};
    }
    case kube::ViewEvent::Kind::remove: return drop(event);
    case kube::ViewEvent::Kind::synced: return finish_list();
    case kube::ViewEvent::Kind::failed: return fail(event);
    case kube::ViewEvent::Kind::progress: break;
  }
  return {};
}

/// Removes the event's object, which was deleted or has lost its owner. The event has the object's last state.
ObjectWatch::Change ObjectWatch::drop(const kube::ViewEvent& event) {
  const auto& name = name_of(event);
  if (!store_.target().remove(name)) return {};
  return {/*all=*/false, {name}, has_too_many_ ? std::nullopt : std::optional(reduce(*event.object))};
}

/// Replaces the cached objects with those of the list. An object that is missing from the list was deleted. Decisions
/// do not see the last state of such an object, because its cached state may be stale.
ObjectWatch::Change ObjectWatch::finish_list() {
  Change change;
  change.all = !store_.is_synced() || error_ != ObservedState::present;
  const auto before = store_.finish_list();
  const bool had_too_many = std::exchange(has_too_many_, objects().size() > max_objects);
  change.all = change.all || has_too_many_ != had_too_many;
  error_ = ObservedState::present;
  message_.clear();
  if (!change.all) change.names = kube::changed_keys(before.by_name, objects());
  return change;
}

ObjectWatch::Change ObjectWatch::fail(const kube::ViewEvent& event) {
  const auto error = state_after_failure(event, target_, store_.is_synced());
  if (error == ObservedState::present && store_.is_synced()) return {};  // temporary: keep serving the cache
  message_ = event.message;
  if (error == ObservedState::present) return {};  // temporary, during the first list
  const bool has_changed = error_ != error;
  error_ = error;
  return {/*all=*/has_changed, /*names=*/{}, /*last=*/{}};
}

}  // namespace konductor::core
