#include "core/observe/observed_view.hpp"

#include "core/model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

WatchTarget place_of(WatchTarget target) {
  target.edition = 0;
  return target;
}

std::string in_mebibytes(std::size_t bytes) {
  return std::to_string(bytes >> 20U) + " MiB";
}

/// Returns the values of these fields as one JSON object.
std::string shown(const CachedObject& object, const FieldNames& fields) {
  std::string text = "{";
  for (const auto& field : fields) {
    const auto value = object.values.find(field);
    if (value == object.values.end()) continue;
    if (text.size() > 1) text += ',';
    text.append(json(field).dump()).append(":").append(value->second);
  }
  return text + "}";
}

/// Returns which of these fields has more values than the object keeps, or an empty text.
std::string why_cut(const CachedObject& object, const FieldNames& fields) {
  const auto cut = std::ranges::find_first_of(object.cut, fields);
  if (cut == object.cut.end()) return {};
  return *cut + " matches more than " + std::to_string(kube::JsonPath::max_matches) +
         " values or 1 MiB: write a more exact path";
}

/// Returns the RBAC rule that allows the operator to watch this resource.
std::string rule_for(const kube::Resource& resource) {
  const auto group = resource.group.empty() ? "\"\"" : resource.group;
  return "{apiGroups: [" + group + "], resources: [" + resource.plural + "], verbs: [get, list, watch]}";
}

}  // namespace

ObservedView::Wanted ObservedView::resolve(const kube::NamespacedName& primitive, const Dependency& need) const {
  Wanted wanted{need,
                resolve_dependency(need, primitive.ns, types_.get(), types_unknown_, settings_.scope),
                {need.fields.begin(), need.fields.end()},
                {}};
  wanted.at.place.object_name = need.object_name;
  wanted.at.place.tenant = primitive.ns;
  wanted.is_shared =
      settings_.scope.shared != nullptr && !wanted.at.place.ns.empty() && wanted.at.place.ns != primitive.ns;
  if (wanted.is_shared) wanted.fields.insert(SharedObjects::list_field);
  if (kind_to_ask(wanted) != nullptr) wanted.fields.insert(availability_fields.begin(), availability_fields.end());
  return wanted;
}

const AwaitableKind* ObservedView::kind_to_ask(const Wanted& wanted) const {
  if (!wanted.need.awaited) return nullptr;
  const auto found = std::ranges::find(settings_.kinds, wanted.at.place.resource, &AwaitableKind::resource);
  return found == settings_.kinds.end() ? nullptr : &*found;
}

bool ObservedView::want(const kube::NamespacedName& primitive, const std::vector<Dependency>& needs) {
  const auto found = wants_.find(primitive);
  if (found == wants_.end() ? needs.empty() : std::ranges::equal(found->second, needs, {}, &Wanted::need)) return false;
  Wants wants;
  for (const auto& need : needs) wants.push_back(resolve(primitive, need));
  replace(primitive, std::move(wants));
  return true;
}

void ObservedView::forget(const kube::NamespacedName& primitive) {
  if (wants_.contains(primitive)) replace(primitive, {});
}

void ObservedView::replace(const kube::NamespacedName& primitive, Wants wants) {
  auto& known = wants_[primitive];
  const auto before = std::exchange(known, std::move(wants));
  const auto is_same = [](const Wanted& left, const Wanted& right) {
    return left.at.is_watched() && left.at == right.at && left.need.id == right.need.id;
  };
  std::set<WatchTarget> places;
  for (const auto& old : before) {
    if (!old.at.is_watched()) continue;
    tenants_.at(primitive.ns).groups.at(old.at.place).remove({primitive, old.need.id});
    places.insert(old.at.place);
  }
  for (auto& one : known) {
    if (!one.at.is_watched()) continue;
    auto& group = tenants_[primitive.ns].groups.try_emplace(one.at.place, one.at.place).first->second;
    group.add({primitive, one.need.id}, one.fields);
    places.insert(one.at.place);
    const auto same = std::ranges::find_if(before, [&](const Wanted& old) { return is_same(old, one); });
    if (same != before.end()) one.gone = same->gone;
    one.is_hidden = hides_all(primitive.ns, one);
  }
  seeking_.erase(primitive);
  if (std::ranges::any_of(known, [](const Wanted& one) { return one.at.seeks_type(); })) seeking_.insert(primitive);
  if (known.empty()) wants_.erase(primitive);
  for (const auto& place : places) arrange(place);
  arrange_pool();
}

/// Starts and ends the watches of this group. A group without readers is dropped.
void ObservedView::arrange(const WatchTarget& place) {
  Tenant& tenant = tenants_.at(place.tenant);
  WatchGroup& group = tenant.groups.at(place);
  tenant.kept_bytes -= group.bytes();
  if (group.arrange(pool_, edition_)) {
    for (const auto& reader : group.readers())
      if (update_hidden(reader, place.ns)) moved_.insert(reader.primitive);
  }
  tenant.kept_bytes += group.bytes();
  if (!group.is_read()) tenant.groups.erase(place);
  if (tenant.groups.empty()) tenants_.erase(place.tenant);
}

void ObservedView::arrange_pool() {
  for (const auto& ns : pool_.arrange())
    for (auto at = wants_.lower_bound({ns, {}}); at != wants_.end() && at->first.ns == ns; ++at)
      if (why_limited(at->first)) moved_.insert(at->first);
}

ObservedView::Primitives ObservedView::on_event(const WatchTarget& target, const kube::ViewEvent& event) {
  for (const auto& receiver : pool_.route(target, event)) deliver(receiver, event);
  arrange_pool();
  return take_moved();
}

void ObservedView::deliver(const WatchTarget& target, const kube::ViewEvent& event) {
  const auto place = place_of(target);
  const auto found = tenants_.find(place.tenant);
  if (found == tenants_.end() || !found->second.groups.contains(place)) return;
  Tenant& tenant = found->second;
  WatchGroup& group = tenant.groups.at(place);
  tenant.kept_bytes -= group.bytes();
  auto change = group.on_event(target, event);
  tenant.kept_bytes += group.bytes();
  remember(place.tenant, change);
  // The type may now be served in another version, or be uninstalled. So the types are read again.
  const bool lost_type = event.kind == kube::ViewEvent::Kind::failed && event.code == Errc::not_installed;
  for (const auto& reader : change.readers) {
    if (!update_hidden(reader, place.ns)) continue;
    moved_.insert(reader.primitive);
    if (lost_type) seeking_.insert(reader.primitive);
  }
  if (change.arrange) arrange(place);
  evict_beyond_limit(tenant);
}

void ObservedView::evict_beyond_limit(Tenant& tenant) {
  while (tenant.kept_bytes > max_tenant_bytes) {
    std::vector<ObjectWatch*> watches;
    for (auto& [place, group] : tenant.groups)
      for (auto& watch : group.watches()) watches.push_back(&watch);
    ObjectWatch& largest = **std::ranges::max_element(watches, {}, &ObjectWatch::largest_bytes);
    tenant.kept_bytes -= largest.bytes();
    largest.evict_largest();
    tenant.kept_bytes += largest.bytes();
    const auto place = place_of(largest.target());
    for (const auto& reader : tenant.groups.at(place).readers())
      if (update_hidden(reader, place.ns)) moved_.insert(reader.primitive);
    arrange(place);
  }
}

/// Keeps the last state of a deleted object for its readers in the namespace `ns`. Beyond the limits, the object is
/// absent at once.
void ObservedView::remember(const std::string& ns, WatchGroup::Affected& change) {
  if (!change.last || !settings_.last_states) return;
  auto& bytes = tenants_.at(ns).gone_bytes;
  if (bytes > max_input_bytes) {
    bytes = 0;
    for (auto at = wants_.lower_bound({ns, {}}); at != wants_.end() && at->first.ns == ns; ++at)
      for (const auto& one : at->second)
        for (const auto& gone : one.gone) bytes += gone.last->bytes() / static_cast<std::size_t>(gone.last.use_count());
    if (bytes > max_input_bytes) return;
  }
  const auto last = std::make_shared<const CachedObject>(std::move(*change.last));
  bytes += last->bytes();
  for (const auto& reader : change.readers) {
    for (auto& one : wants_.at(reader.primitive)) {
      if (one.need.id != reader.dependency_id || one.gone.size() >= ObjectWatch::max_objects) continue;
      if (may_see(ns, one, *last)) one.gone.push_back({change.name, last, ++moment_});
    }
  }
}

bool ObservedView::forget_seen(const kube::NamespacedName& primitive, std::uint64_t moment) {
  const auto found = wants_.find(primitive);
  if (found == wants_.end()) return false;
  bool changed = false;
  for (auto& one : found->second) {
    const auto is_seen = [&](const Gone& gone) { return gone.moment <= moment; };
    auto end = std::ranges::find_if_not(one.gone, is_seen);
    // A need with a name was shown only the first of these states.
    if (!one.need.object_name.empty() && end != one.gone.begin()) end = one.gone.begin() + 1;
    changed = changed || end != one.gone.begin();
    one.gone.erase(one.gone.begin(), end);
  }
  return changed;
}

void ObservedView::forget_gone(std::uint64_t moment) {
  for (auto& [primitive, wants] : wants_)
    for (auto& one : wants) std::erase_if(one.gone, [&](const Gone& gone) { return gone.moment <= moment; });
}

ObservedView::Primitives ObservedView::on_types(const Result<Types>& types) {
  if (types) types_ = *types;
  types_unknown_ = types ? std::string{} : types.error().detail;
  Primitives affected;
  for (const auto& primitive : Primitives(seeking_)) {
    const auto& known = wants_.at(primitive);
    Wants wants;
    for (const auto& one : known) wants.push_back(resolve(primitive, one.need));
    if (std::ranges::equal(known, wants, {}, &Wanted::at, &Wanted::at)) {
      if (std::ranges::none_of(known, &ResolvedDependency::seeks_type, &Wanted::at)) seeking_.erase(primitive);
      continue;
    }
    replace(primitive, std::move(wants));
    affected.insert(primitive);
  }
  affected.merge(take_moved());
  return affected;
}

ObservedView::Primitives ObservedView::on_namespace(const std::string& ns) {
  Primitives affected;
  for (auto at = wants_.lower_bound({ns, {}}); at != wants_.end() && at->first.ns == ns; ++at) {
    for (auto& one : at->second) {
      if (!one.is_shared) continue;
      one.is_hidden = hides_all(ns, one);
      affected.insert(at->first);
    }
  }
  return affected;
}

const ObservedView::Wants& ObservedView::wants_of(const kube::NamespacedName& primitive) const {
  static const Wants none;
  const auto found = wants_.find(primitive);
  return found == wants_.end() ? none : found->second;
}

/// The need must be watched.
const WatchGroup& ObservedView::group_of(const Wanted& wanted) const {
  return tenants_.at(wanted.at.place.tenant).groups.at(wanted.at.place);
}

const ObjectWatch* ObservedView::source(const Wanted& wanted) const {
  return wanted.at.is_watched() ? group_of(wanted).source(wanted.fields) : nullptr;
}

bool ObservedView::is_evicted(const Wanted& wanted) const {
  const auto* watch = source(wanted);
  return watch != nullptr && !wanted.is_hidden && watch->has_evicted(wanted.fields);
}

std::size_t ObservedView::bytes_of(const Wanted& wanted) const {
  const auto* watch = source(wanted);
  std::size_t sum = watch == nullptr || wanted.is_hidden ? 0 : watch->bytes_of(wanted.fields);
  for (const auto& gone : wanted.gone) sum += gone.last->bytes();
  return sum;
}

bool ObservedView::is_large(const Wanted& wanted) const {
  return is_evicted(wanted) || bytes_of(wanted) > small_input;
}

std::size_t ObservedView::input_bytes(const kube::NamespacedName& primitive) const {
  const Wants& wants = wants_of(primitive);
  const bool is_refused = why_too_large(wants).has_value();
  std::size_t sum = 0;
  for (const auto& wanted : wants) sum += is_refused && is_large(wanted) ? 0 : bytes_of(wanted);
  return sum;
}

/// An object counts once for each need, because the plugin reads it so often.
std::optional<PlanCondition> ObservedView::why_too_large(const Wants& wants) const {
  std::size_t bytes = 0;
  for (const auto& wanted : wants) bytes += bytes_of(wanted);
  const bool lacks_fields = std::ranges::any_of(wants, [this](const Wanted& one) { return is_evicted(one); });
  if (!lacks_fields && bytes <= max_input_bytes) return std::nullopt;
  std::string why = "the fields that it reads take more than " + in_mebibytes(max_input_bytes);
  if (lacks_fields) why += ", or are the largest of over " + in_mebibytes(max_tenant_bytes) + " in its namespace";
  return PlanCondition{"Ready", ConditionStatus::false_, input_too_large,
                       why + "; select fewer objects, or read smaller fields"};
}

std::optional<PlanCondition> ObservedView::why_no_watch(const Wanted& wanted) const {
  const WatchQuota& quota = pool_.quota();
  const auto& ns = wanted.at.place.tenant;
  const auto shortage = quota.shortage_of(ns);
  if (shortage == WatchQuota::Shortage::none || !wanted.at.is_watched() || source(wanted) != nullptr)
    return std::nullopt;
  if (shortage == WatchQuota::Shortage::exhausted) {
    return PlanCondition{
        "Ready", ConditionStatus::false_, watches_exhausted,
        "all " + std::to_string(settings_.watches) + " watches of this kind are in use; it continues when others end"};
  }
  return PlanCondition{"Ready", ConditionStatus::false_, watch_quota_exceeded,
                       "watches are short, and namespace " + ns + " already has its share of " +
                           std::to_string(quota.share()) +
                           "; it continues when others end. Delete objects of this kind that wait in vain"};
}

std::optional<PlanCondition> ObservedView::why_limited(const kube::NamespacedName& primitive) const {
  const Wants& wants = wants_of(primitive);
  if (auto why = why_too_large(wants)) return why;
  for (const auto& wanted : wants)
    if (auto why = why_no_watch(wanted)) return why;
  return std::nullopt;
}

kube::MonoTime ObservedView::retry_evicted(const kube::NamespacedName& primitive, kube::MonoTime now) {
  auto next = kube::MonoTime::max();
  for (const auto& wanted : wants_of(primitive)) {
    if (!is_evicted(wanted)) continue;
    next = std::min(next, tenants_.at(primitive.ns).groups.at(wanted.at.place).retry(now));
    arrange(wanted.at.place);
  }
  arrange_pool();
  return next;
}

/// Returns whether a primitive of the namespace `ns` may see this object.
bool ObservedView::may_see(const std::string& ns, const Wanted& wanted, const CachedObject& object) const {
  return !wanted.is_shared || settings_.scope.shared->lets_in(object, ns);
}

/// Returns whether a need for an object of another namespace finds none, or none that may be seen.
bool ObservedView::hides_all(const std::string& ns, const Wanted& wanted) const {
  const auto* watch = wanted.is_shared ? source(wanted) : nullptr;
  if (watch == nullptr || watch->state() != ObservedState::present) return false;
  const auto* object = watch->find(wanted.need.object_name);
  return object == nullptr || !may_see(ns, wanted, *object);
}

/// Updates `is_hidden` of the reader's need. Returns whether a change in the namespace `ns` may change what this reader
/// sees. An object that the reader may not see must not even cause a decision: a plugin that shows the time of its
/// decisions would reveal that the object exists.
bool ObservedView::update_hidden(const Reader& reader, const std::string& ns) {
  if (settings_.scope.shared == nullptr || reader.primitive.ns == ns) return true;
  bool sees = false;
  for (auto& one : wants_.at(reader.primitive)) {
    if (one.need.id != reader.dependency_id) continue;
    const bool was_hidden = std::exchange(one.is_hidden, hides_all(reader.primitive.ns, one));
    sees = sees || !was_hidden || !one.is_hidden;
  }
  return sees;
}

/// Returns the entry for a need of a primitive in the namespace `ns` that has no object to show. It says why. It must
/// not reveal whether an object exists that does not allow this namespace.
ObservedObject ObservedView::why_nothing(const std::string& ns, const Wanted& wanted) const {
  ObservedObject entry{wanted.at.refused, wanted.need.id, wanted.need.object_name, {}, {},
                       wanted.at.message, wanted.at.type};
  if (!wanted.at.is_watched()) return entry;
  const auto* watch = source(wanted);
  if (watch == nullptr) {
    auto shortage = why_no_watch(wanted);
    entry.state = shortage ? ObservedState::too_many : ObservedState::unsynced;
    if (shortage) entry.message = std::move(shortage->message);
    for (const auto& one : group_of(wanted).watches())
      if (entry.message.empty() && one.has(wanted.fields)) entry.message = one.message();
    return entry;
  }
  entry.state = watch->state() == ObservedState::present ? ObservedState::absent : watch->state();
  entry.message = watch->message();
  if (entry.state == ObservedState::too_many)
    entry.message = "the selector finds more than " + std::to_string(ObjectWatch::max_objects) + " objects";
  if (entry.state == ObservedState::forbidden) {
    const auto& resource = wanted.at.place.resource;
    entry.message = "no permission to read " + kube::to_string(resource) + "; the missing rule is " +
                    rule_for(resource) + settings_.rbac_hint;
  }
  if (!wanted.is_shared || entry.state != ObservedState::absent) return entry;
  if (!settings_.scope.shared->knows(ns)) {
    entry.state = ObservedState::unsynced;
    entry.message = "the labels of namespace " + ns + " are not known yet";
    if (const auto& refusal = settings_.scope.shared->refusal(); !refusal.empty()) entry.message += ": " + refusal;
  } else {
    entry.message = "it " + unavailable_to(ns);
  }
  return entry;
}

/// Adds the objects that a primitive in the namespace `ns` sees for this need, or an entry that says why there is none.
void ObservedView::show(const std::string& ns, const Wanted& wanted, kube::WallTime now, Texts& texts,
                        std::vector<ObservedObject>& all) const {
  const auto before = all.size();
  const FieldNames asked(wanted.need.fields.begin(), wanted.need.fields.end());  // the host keeps more for itself
  const auto* kind = kind_to_ask(wanted);
  auto& known = texts[asked];
  const auto add = [&](ObservedState state, const std::string& name, const CachedObject& object) {
    auto& text = known[&object];
    if (!text) text = std::make_shared<const std::string>(shown(object, asked));
    all.push_back({state, wanted.need.id, name, object.uid, *text, why_cut(object, wanted.fields), wanted.at.type,
                   object.has_status});
    all.back().json_owner = text;
    if (kind != nullptr && wanted.need.awaited)
      add_availability(all.back(), *kind, wanted.at.place.ns, object, *wanted.need.awaited,
                       now.time_since_epoch().count());
  };
  const bool by_name = !wanted.need.object_name.empty();
  for (const auto& [name, last, moment] : wanted.gone)
    if (!by_name || all.size() == before) add(ObservedState::deleted, name, *last);
  const auto* watch = source(wanted);
  const bool is_shown = watch != nullptr && watch->state() == ObservedState::present;
  if (is_shown && !by_name) {
    for (const auto& [name, object] : watch->objects()) add(ObservedState::present, name, object);
  } else if (is_shown && all.size() == before) {
    const auto* object = watch->find(wanted.need.object_name);
    if (object != nullptr && may_see(ns, wanted, *object))
      add(ObservedState::present, wanted.need.object_name, *object);
  }
  // The deleted objects alone must not pass for all that a selector finds.
  if (all.size() == before || (!by_name && !is_shown)) all.push_back(why_nothing(ns, wanted));
}

std::vector<ObservedObject> ObservedView::shown_to(const kube::NamespacedName& primitive, kube::WallTime now) const {
  const Wants& wants = wants_of(primitive);
  const auto refusal = why_too_large(wants);
  std::vector<ObservedObject> all;
  Texts texts;
  for (const auto& wanted : wants) {
    if (refusal && is_large(wanted)) {
      all.push_back(
          {ObservedState::too_many, wanted.need.id, wanted.need.object_name, {}, {}, refusal->message, wanted.at.type});
    } else {
      show(primitive.ns, wanted, now, texts, all);
    }
  }
  return all;
}

bool ObservedView::is_unanswered(const kube::NamespacedName& primitive) const {
  return std::ranges::any_of(wants_of(primitive), [&](const Wanted& wanted) {
    if (!wanted.at.is_watched()) return wanted.at.refused == ObservedState::unsynced;
    if (wanted.is_shared && !settings_.scope.shared->knows(primitive.ns)) return true;
    return source(wanted) == nullptr && !why_no_watch(wanted);
  });
}

}  // namespace konductor::core
