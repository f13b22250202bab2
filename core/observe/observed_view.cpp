#include "core/observe/observed_view.hpp"

#include "core/model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

// The data flows through these steps:
// 1. resolve() turns each dependency into a Tracked. If it is watched, `resolved.target` is the key of its group.
// 2. replace() adds the reader to that WatchGroup.
// 3. `pool_` serves the ObjectWatches of all groups from fewer real watches. on_event() routes each event back.
// 4. shown_to() builds the input of a decision from the caches.
//
// Three more mechanisms change what a decision sees:
// - Deleted objects: a reader sees the last state of such an object until its decision is stored (remember_deleted).
// - Limits: a dependency gets `too_many` if one of its fields was evicted (evict_beyond_limit), if the input is too
//   large, or if the quota lets no watch start.
// - Sharing: an object of another namespace looks absent unless it allows the reader's namespace (hides_all).
namespace konductor::core {
namespace {

using nlohmann::json;

WatchTarget group_key(WatchTarget target) {
  target.serial = 0;
  return target;
}

std::string in_mebibytes(std::size_t bytes) {
  return std::to_string(bytes >> 20U) + " MiB";
}

std::string fields_as_json(const CachedObject& object, const FieldNames& fields) {
  std::string text = "{";
  for (const auto& field : fields) {
    const auto value = object.values.find(field);
    if (value == object.values.end()) continue;
    if (text.size() > 1) text += ',';
    text.append(json(field).dump()).append(":").append(value->second);
  }
  return text + "}";
}

std::optional<std::string> find_truncation_warning(const CachedObject& object, const FieldNames& fields) {
  const auto cut = std::ranges::find_first_of(object.cut, fields);
  if (cut == object.cut.end()) return std::nullopt;
  return fmt::format("{} matches more than {} values or 1 MiB: write a more exact path", *cut,
                     kube::JsonPath::max_matches);
}

std::string rule_for(const kube::Resource& resource) {
  const auto group = resource.group.empty() ? "\"\"" : resource.group;
  return fmt::format("{{apiGroups: [{}], resources: [{}], verbs: [get, list, watch]}}", group, resource.plural);
}

}  // namespace

ObservedView::Tracked ObservedView::resolve(const kube::NamespacedName& primitive, const Dependency& dependency) const {
  Tracked tracked{dependency,
                  resolve_dependency(dependency, primitive.ns, types_.get(), types_unknown_, settings_.scope),
                  {dependency.fields.begin(), dependency.fields.end()},
                  {}};
  WatchTarget& target = tracked.resolved.target;
  target.object_name = dependency.object_name;
  target.tenant = primitive.ns;
  tracked.is_shared = settings_.scope.shared != nullptr && !target.ns.empty() && target.ns != primitive.ns;
  if (tracked.is_shared) tracked.fields.insert(SharedObjects::list_field);
  if (kind_to_ask(tracked) != nullptr) tracked.fields.insert_range(availability_fields);
  return tracked;
}

const AwaitableKind* ObservedView::kind_to_ask(const Tracked& tracked) const {
  if (!tracked.dependency.awaited) return nullptr;
  const auto found = std::ranges::find(settings_.kinds, tracked.resolved.target.resource, &AwaitableKind::resource);
  return found == settings_.kinds.end() ? nullptr : &*found;
}

bool ObservedView::want(const kube::NamespacedName& primitive, const std::vector<Dependency>& dependencies) {
  if (std::ranges::equal(tracked_by(primitive), dependencies, {}, &Tracked::dependency)) return false;
  TrackedList list;
  for (const auto& dependency : dependencies) list.push_back(resolve(primitive, dependency));
  replace(primitive, std::move(list));
  return true;
}

void ObservedView::forget(const kube::NamespacedName& primitive) {
  if (tracked_.contains(primitive)) replace(primitive, {});
}

/// An unchanged dependency keeps its deleted objects.
void ObservedView::replace(const kube::NamespacedName& primitive, TrackedList list) {
  auto& current = tracked_[primitive];
  const auto before = std::exchange(current, std::move(list));
  const auto is_same = [](const Tracked& lhs, const Tracked& rhs) {
    return lhs.resolved.is_watched() && lhs.resolved == rhs.resolved && lhs.dependency.id == rhs.dependency.id;
  };
  std::set<WatchTarget> keys;
  for (const auto& old : before) {
    if (!old.resolved.is_watched()) continue;
    tenants_.at(primitive.ns).groups.at(old.resolved.target).remove({primitive, old.dependency.id});
    keys.insert(old.resolved.target);
  }
  for (auto& tracked : current) {
    if (!tracked.resolved.is_watched()) continue;
    const WatchTarget& key = *keys.insert(tracked.resolved.target).first;
    WatchGroup& group = tenants_[primitive.ns].groups.try_emplace(key, key).first->second;
    group.add({primitive, tracked.dependency.id}, tracked.fields);
    const auto same = std::ranges::find_if(before, [&](const Tracked& old) { return is_same(old, tracked); });
    if (same != before.end()) tracked.deleted = same->deleted;
    tracked.is_hidden = hides_all(primitive.ns, tracked);
  }
  awaiting_discovery_.erase(primitive);
  if (std::ranges::any_of(current, &ResolvedDependency::seeks_type, &Tracked::resolved))
    awaiting_discovery_.insert(primitive);
  if (current.empty()) tracked_.erase(primitive);
  // The groups are reconciled only now, so that a watch keeps running if its reader was removed and added again.
  for (const auto& key : keys) reconcile(key);
  reconcile_pool();
}

/// A group without readers is dropped.
void ObservedView::reconcile(const WatchTarget& key) {
  Tenant& tenant = tenants_.at(key.tenant);
  WatchGroup& group = tenant.groups.at(key);
  tenant.cached_bytes -= group.bytes();
  if (group.reconcile(pool_, serial_))
    for (const auto& reader : group.readers())
      if (update_hidden(reader, key.ns)) affected_.insert(reader.primitive);
  tenant.cached_bytes += group.bytes();
  if (!group.is_read()) tenant.groups.erase(key);
  if (tenant.groups.empty()) tenants_.erase(key.tenant);
}

/// Starts and stops the real watches. If a namespace has just run short of watches, this notes in `affected_` those
/// of its primitives from which a limit hides objects.
void ObservedView::reconcile_pool() {
  for (const auto& ns : pool_.reconcile())
    for (auto at = tracked_.lower_bound({ns, {}}); at != tracked_.end() && at->first.ns == ns; ++at)
      if (find_exceeded_limit(at->first)) affected_.insert(at->first);
}

ObservedView::Primitives ObservedView::on_event(const WatchTarget& target, const kube::ViewEvent& event) {
  for (const auto& receiver : pool_.route(target, event)) deliver(receiver, event);
  reconcile_pool();
  return take_moved();
}

void ObservedView::deliver(const WatchTarget& target, const kube::ViewEvent& event) {
  const auto key = group_key(target);
  const auto found = tenants_.find(key.tenant);
  if (found == tenants_.end() || !found->second.groups.contains(key)) return;
  Tenant& tenant = found->second;
  WatchGroup& group = tenant.groups.at(key);
  tenant.cached_bytes -= group.bytes();
  auto change = group.on_event(target, event);
  tenant.cached_bytes += group.bytes();
  remember_deleted(key.tenant, change);
  // The type may now be served in another version, or be uninstalled. So the types are read again.
  const bool lost_type = event.kind == kube::ViewEvent::Kind::failed && event.code == Errc::not_installed;
  for (const auto& reader : change.readers) {
    if (!update_hidden(reader, key.ns)) continue;
    affected_.insert(reader.primitive);
    if (lost_type) awaiting_discovery_.insert(reader.primitive);
  }
  // An event removes no reader, so reconcile() erases neither the group nor `tenant` here.
  if (change.reconcile) reconcile(key);
  evict_beyond_limit(tenant);
}

void ObservedView::evict_beyond_limit(Tenant& tenant) {
  while (tenant.cached_bytes > max_tenant_bytes) {
    std::vector<ObjectWatch*> watches;
    for (auto& [key, group] : tenant.groups)
      for (auto& watch : group.watches()) watches.push_back(&watch);
    ObjectWatch& largest = **std::ranges::max_element(watches, {}, &ObjectWatch::largest_bytes);
    tenant.cached_bytes -= largest.bytes();
    largest.evict_largest();
    tenant.cached_bytes += largest.bytes();
    const auto key = group_key(largest.target());
    for (const auto& reader : tenant.groups.at(key).readers())
      if (update_hidden(reader, key.ns)) affected_.insert(reader.primitive);
    reconcile(key);
  }
}

/// Stores a deleted object's last state for its readers in `ns`. Beyond the limits, the object is simply absent.
void ObservedView::remember_deleted(const std::string& ns, WatchGroup::Affected& change) {
  if (!change.last || !settings_.last_states) return;
  auto& bytes = tenants_.at(ns).deleted_bytes;
  // Nothing reduces `deleted_bytes` when a deleted object is forgotten. So count the bytes again before refusing this
  // object. If several readers share an object, each reader counts an equal part of the object's bytes.
  if (bytes > max_input_bytes) {
    bytes = 0;
    for (auto at = tracked_.lower_bound({ns, {}}); at != tracked_.end() && at->first.ns == ns; ++at)
      for (const auto& tracked : at->second)
        for (const auto& deleted : tracked.deleted)
          bytes += deleted.last->bytes() / static_cast<std::size_t>(deleted.last.use_count());
    if (bytes > max_input_bytes) return;
  }
  const auto last = std::make_shared<const CachedObject>(std::move(*change.last));
  bytes += last->bytes();
  for (const auto& reader : change.readers) {
    for (auto& tracked : tracked_.at(reader.primitive)) {
      if (tracked.dependency.id != reader.dependency_id || tracked.deleted.size() >= ObjectWatch::max_objects) continue;
      if (may_see(ns, tracked, *last)) tracked.deleted.push_back({change.name, last, ++moment_});
    }
  }
}

bool ObservedView::forget_seen(const kube::NamespacedName& primitive, std::uint64_t moment) {
  const auto found = tracked_.find(primitive);
  if (found == tracked_.end()) return false;
  bool changed = false;
  for (auto& tracked : found->second) {
    const auto is_seen = [&](const Deleted& deleted) { return deleted.moment <= moment; };
    auto end = std::ranges::find_if_not(tracked.deleted, is_seen);
    // A dependency on a named object sees one deleted state in each decision, so drop only the first.
    if (!tracked.dependency.object_name.empty() && end != tracked.deleted.begin()) end = tracked.deleted.begin() + 1;
    changed = changed || end != tracked.deleted.begin();
    tracked.deleted.erase(tracked.deleted.begin(), end);
  }
  return changed;
}

void ObservedView::forget_gone(std::uint64_t moment) {
  for (auto& [primitive, list] : tracked_)
    for (auto& tracked : list)
      std::erase_if(tracked.deleted, [&](const Deleted& deleted) { return deleted.moment <= moment; });
}

ObservedView::Primitives ObservedView::on_types(const Result<Types>& types) {
  if (types) types_ = *types;
  types_unknown_ = types ? std::string{} : types.error().detail;
  Primitives affected;
  for (const auto& primitive : Primitives(awaiting_discovery_)) {  // a copy: the loop changes the set
    const auto& known = tracked_.at(primitive);
    TrackedList list;
    for (const auto& tracked : known) list.push_back(resolve(primitive, tracked.dependency));
    // A primitive whose watch has lost its type awaits discovery although it seeks no type. If discovery finds the same
    // type again, nothing changes for that primitive.
    if (std::ranges::equal(known, list, {}, &Tracked::resolved, &Tracked::resolved)) {
      if (std::ranges::none_of(known, &ResolvedDependency::seeks_type, &Tracked::resolved))
        awaiting_discovery_.erase(primitive);
      continue;
    }
    replace(primitive, std::move(list));
    affected.insert(primitive);
  }
  affected.merge(take_moved());
  return affected;
}

ObservedView::Primitives ObservedView::on_namespace(const std::string& ns) {
  Primitives affected;
  for (auto at = tracked_.lower_bound({ns, {}}); at != tracked_.end() && at->first.ns == ns; ++at) {
    for (auto& tracked : at->second) {
      if (!tracked.is_shared) continue;
      tracked.is_hidden = hides_all(ns, tracked);
      affected.insert(at->first);
    }
  }
  return affected;
}

const ObservedView::TrackedList& ObservedView::tracked_by(const kube::NamespacedName& primitive) const {
  static const TrackedList none;
  const auto found = tracked_.find(primitive);
  return found == tracked_.end() ? none : found->second;
}

/// Call this only if `tracked.resolved.is_watched()` is true.
const WatchGroup& ObservedView::group_of(const Tracked& tracked) const {
  return tenants_.at(tracked.resolved.target.tenant).groups.at(tracked.resolved.target);
}

const ObjectWatch* ObservedView::source(const Tracked& tracked) const {
  return tracked.resolved.is_watched() ? group_of(tracked).source(tracked.fields) : nullptr;
}

bool ObservedView::is_evicted(const Tracked& tracked) const {
  const auto* watch = source(tracked);
  return watch != nullptr && !tracked.is_hidden && watch->has_evicted(tracked.fields);
}

std::size_t ObservedView::bytes_of(const Tracked& tracked) const {
  const auto* watch = source(tracked);
  std::size_t sum = watch == nullptr || tracked.is_hidden ? 0 : watch->bytes_of(tracked.fields);
  for (const auto& deleted : tracked.deleted) sum += deleted.last->bytes();
  return sum;
}

/// Returns whether shown_to() leaves this dependency out while the primitive's input is too large.
bool ObservedView::is_large(const Tracked& tracked) const {
  return is_evicted(tracked) || bytes_of(tracked) > small_input;
}

std::size_t ObservedView::input_bytes(const kube::NamespacedName& primitive) const {
  const TrackedList& list = tracked_by(primitive);
  const bool is_refused = find_size_problem(list).has_value();
  std::size_t sum = 0;
  for (const auto& tracked : list) sum += is_refused && is_large(tracked) ? 0 : bytes_of(tracked);
  return sum;
}

/// Returns Ready=False if the input is too large. An object counts once for each dependency, as the plugin reads it.
std::optional<PlanCondition> ObservedView::find_size_problem(const TrackedList& list) const {
  std::size_t bytes = 0;
  for (const auto& tracked : list) bytes += bytes_of(tracked);
  const bool lacks_fields = std::ranges::any_of(list, [this](const Tracked& tracked) { return is_evicted(tracked); });
  if (!lacks_fields && bytes <= max_input_bytes) return std::nullopt;
  if (lacks_fields)
    return PlanCondition{"Ready", ConditionStatus::false_, input_too_large,
                         fmt::format("the fields that it reads take more than {}, or are the largest of over {} in its "
                                     "namespace; select fewer objects, or read smaller fields",
                                     in_mebibytes(max_input_bytes), in_mebibytes(max_tenant_bytes))};
  return PlanCondition{
      "Ready", ConditionStatus::false_, input_too_large,
      fmt::format("the fields that it reads take more than {}; select fewer objects, or read smaller fields",
                  in_mebibytes(max_input_bytes))};
}

/// Returns Ready=False if no watch serves the dependency, and the quota lets its tenant start no more watches.
std::optional<PlanCondition> ObservedView::find_watch_shortage(const Tracked& tracked) const {
  const WatchQuota& quota = pool_.quota();
  const auto& ns = tracked.resolved.target.tenant;
  const auto shortage = quota.shortage_of(ns);
  if (shortage == WatchQuota::Shortage::none || !tracked.resolved.is_watched() || source(tracked) != nullptr)
    return std::nullopt;
  if (shortage == WatchQuota::Shortage::exhausted)
    return PlanCondition{
        "Ready", ConditionStatus::false_, watches_exhausted,
        fmt::format("all {} watches of this kind are in use; it continues when others end", settings_.watches)};
  return PlanCondition{"Ready", ConditionStatus::false_, watch_quota_exceeded,
                       fmt::format("watches are short, and namespace {} already has its share of {}; it continues when "
                                   "others end. Delete objects of this kind that can never be satisfied",
                                   ns, quota.share())};
}

std::optional<PlanCondition> ObservedView::find_exceeded_limit(const kube::NamespacedName& primitive) const {
  const TrackedList& list = tracked_by(primitive);
  if (auto why = find_size_problem(list)) return why;
  for (const auto& tracked : list)
    if (auto why = find_watch_shortage(tracked)) return why;
  return std::nullopt;
}

kube::MonoTime ObservedView::retry_evicted(const kube::NamespacedName& primitive, kube::MonoTime now) {
  auto next = kube::MonoTime::max();
  for (const auto& tracked : tracked_by(primitive)) {
    if (!is_evicted(tracked)) continue;
    next = std::min(next, tenants_.at(primitive.ns).groups.at(tracked.resolved.target).retry(now));
    reconcile(tracked.resolved.target);
  }
  reconcile_pool();
  return next;
}

bool ObservedView::may_see(const std::string& ns, const Tracked& tracked, const CachedObject& object) const {
  return !tracked.is_shared || settings_.scope.shared->lets_in(object, ns);
}

/// Returns whether the dependency is on an object of another namespace that is absent, or that `ns` may not see.
bool ObservedView::hides_all(const std::string& ns, const Tracked& tracked) const {
  const auto* watch = tracked.is_shared ? source(tracked) : nullptr;
  if (watch == nullptr || watch->state() != ObservedState::present) return false;
  const auto* object = watch->find(tracked.dependency.object_name);
  return object == nullptr || !may_see(ns, tracked, *object);
}

/// Call this after a change of an object in the namespace `ns`. Updates `is_hidden`, and returns whether the reader
/// must decide again. The reader must not decide again if the object was hidden and stays hidden, because the time of
/// that decision could reveal that the object exists.
bool ObservedView::update_hidden(const Reader& reader, const std::string& ns) {
  if (settings_.scope.shared == nullptr || reader.primitive.ns == ns) return true;
  bool is_or_was_visible = false;
  for (auto& tracked : tracked_.at(reader.primitive)) {
    if (tracked.dependency.id != reader.dependency_id) continue;
    const bool was_hidden = std::exchange(tracked.is_hidden, hides_all(reader.primitive.ns, tracked));
    is_or_was_visible = is_or_was_visible || !was_hidden || !tracked.is_hidden;
  }
  return is_or_was_visible;
}

/// `ns` is the primitive's namespace. The result must not reveal whether an object exists that does not allow `ns`.
ObservedObject ObservedView::explain_absence(const std::string& ns, const Tracked& tracked) const {
  ObservedObject entry{
      tracked.resolved.refused, tracked.dependency.id, tracked.dependency.object_name, /*uid=*/{}, /*json=*/{},
      tracked.resolved.message, tracked.resolved.type};
  if (!tracked.resolved.is_watched()) return entry;
  const auto* watch = source(tracked);
  if (watch == nullptr) {  // the watch is still listing, or could not start
    auto shortage = find_watch_shortage(tracked);
    entry.state = shortage ? ObservedState::too_many : ObservedState::unsynced;
    if (shortage) entry.message = std::move(shortage->message);
    for (const auto& listing : group_of(tracked).watches())
      if (entry.message.empty() && listing.has(tracked.fields)) entry.message = listing.message();
    return entry;
  }
  entry.state = watch->state() == ObservedState::present ? ObservedState::absent : watch->state();
  entry.message = watch->message();
  if (entry.state == ObservedState::too_many)
    entry.message = fmt::format("the selector finds more than {} objects", ObjectWatch::max_objects);
  if (entry.state == ObservedState::forbidden) {
    const auto& resource = tracked.resolved.target.resource;
    entry.message = fmt::format("no permission to read {}; the missing rule is {}{}", kube::to_string(resource),
                                rule_for(resource), settings_.rbac_hint);
  }
  if (!tracked.is_shared || entry.state != ObservedState::absent) return entry;
  if (!settings_.scope.shared->knows(ns)) {
    entry.state = ObservedState::unsynced;
    entry.message = fmt::format("the labels of namespace {} are not known yet", ns);
    if (const auto& refusal = settings_.scope.shared->refusal()) entry.message += ": " + *refusal;
  } else {
    entry.message = "it " + unavailable_to(ns);
  }
  return entry;
}

void ObservedView::show(const std::string& ns, const Tracked& tracked, kube::WallTime now, Texts& texts,
                        std::vector<ObservedObject>& all) const {
  const auto has_added_none = [&all, before = all.size()] { return all.size() == before; };
  // The plugin gets only the fields that it has asked for, and not those that resolve() has added.
  const FieldNames asked(tracked.dependency.fields.begin(), tracked.dependency.fields.end());
  const auto* kind = kind_to_ask(tracked);
  auto& texts_by_object = texts[asked];
  const auto add = [&](ObservedState state, const std::string& name, const CachedObject& object) {
    auto& text = texts_by_object[&object];
    if (!text) text = std::make_shared<const std::string>(fields_as_json(object, asked));
    all.push_back({state, tracked.dependency.id, name, object.uid, *text,
                   find_truncation_warning(object, tracked.fields).value_or(""), tracked.resolved.type,
                   object.has_status});
    all.back().json_owner = text;
    if (kind != nullptr && tracked.dependency.awaited)
      add_availability(all.back(), *kind, tracked.resolved.target.ns, object, *tracked.dependency.awaited,
                       now.time_since_epoch().count());
  };
  // Deleted objects come first. A dependency by name gets one entry: its oldest deleted state, or else the object.
  const bool by_name = !tracked.dependency.object_name.empty();
  for (const auto& [name, last, moment] : tracked.deleted)
    if (!by_name || has_added_none()) add(ObservedState::deleted, name, *last);
  const auto* watch = source(tracked);
  const bool is_synced = watch != nullptr && watch->state() == ObservedState::present;
  if (is_synced && !by_name) {
    for (const auto& [name, object] : watch->objects()) add(ObservedState::present, name, object);
  } else if (is_synced && has_added_none()) {
    const auto* object = watch->find(tracked.dependency.object_name);
    if (object != nullptr && may_see(ns, tracked, *object))
      add(ObservedState::present, tracked.dependency.object_name, *object);
  }
  // A selector without a synced watch always gets this entry. Otherwise its deleted objects would look like the
  // complete result of the selector.
  if (has_added_none() || (!by_name && !is_synced)) all.push_back(explain_absence(ns, tracked));
}

std::vector<ObservedObject> ObservedView::shown_to(const kube::NamespacedName& primitive, kube::WallTime now) const {
  const TrackedList& list = tracked_by(primitive);
  const auto refusal = find_size_problem(list);
  std::vector<ObservedObject> all;
  Texts texts;
  for (const auto& tracked : list) {
    if (refusal && is_large(tracked)) {
      all.push_back({ObservedState::too_many, tracked.dependency.id, tracked.dependency.object_name, /*uid=*/{},
                     /*json=*/{}, refusal->message, tracked.resolved.type});
    } else {
      show(primitive.ns, tracked, now, texts, all);
    }
  }
  return all;
}

bool ObservedView::is_unanswered(const kube::NamespacedName& primitive) const {
  return std::ranges::any_of(tracked_by(primitive), [&](const Tracked& tracked) {
    // A dependency is refused as `unsynced` until API discovery has succeeded.
    if (!tracked.resolved.is_watched()) return tracked.resolved.refused == ObservedState::unsynced;
    if (tracked.is_shared && !settings_.scope.shared->knows(primitive.ns)) return true;
    // A shortage of watches counts as an answer, because the decision sees it as `too_many`.
    return source(tracked) == nullptr && !find_watch_shortage(tracked);
  });
}

}  // namespace konductor::core
