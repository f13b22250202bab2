#include "core/observe/object_watch.hpp"

#include "core/observe/secret_keys.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

const std::string& name_of(const kube::ViewEvent& event) {
  return kube::text_at(*event.object, "metadata.name");
}

std::string text_of(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

bool is_owned_by(const json& object, const std::string& owner) {
  const json* owners = kube::find_path(object, "metadata.ownerReferences");
  return owners != nullptr && std::any_of(owners->begin(), owners->end(), [&owner](const json& one) {
           return kube::text_at(one, "kind") + "/" + kube::text_at(one, "name") == owner;
         });
}

/// Returns `present` if the earlier view is still valid, for example while the server is away. If the server refuses to
/// show the objects, decisions must not see the earlier view.
ObservedState trouble_of(const kube::ViewEvent& event, const WatchTarget& target, bool synced) {
  if (event.code == Errc::forbidden) return ObservedState::forbidden;
  if (event.code == Errc::not_installed) return ObservedState::not_installed;
  // The selector is the only part of this request that can be invalid.
  if (event.code == Errc::invalid && !target.label_selector.empty() && !synced) return ObservedState::malformed;
  return ObservedState::present;
}

}  // namespace

ObjectWatch::ObjectWatch(WatchTarget target, std::set<std::string> names, const FieldNames& fields)
    : target_(std::move(target)), names_(std::move(names)) {
  for (const auto& field : fields) {
    std::optional<kube::JsonPath> path;
    if (field.starts_with('{'))
      if (auto parsed = kube::JsonPath::parse(field)) path = std::move(*parsed);
    fields_.emplace(field, std::move(path));
  }
}

bool ObjectWatch::has(const std::string& name, const FieldNames& fields) const {
  return (names_.empty() || names_.contains(name)) &&
         std::ranges::all_of(fields, [this](const auto& field) { return fields_.contains(field); });
}

ObservedState ObjectWatch::state() const {
  if (trouble_ != ObservedState::present) return trouble_;
  if (!store_.is_synced()) return ObservedState::unsynced;
  return bare_ ? ObservedState::too_many : ObservedState::present;
}

const KeptObject* ObjectWatch::find(const std::string& name) const {
  const auto found = objects().find(name);
  return found == objects().end() ? nullptr : &found->second;
}

KeptObject ObjectWatch::reduce(const json& whole) const {
  const json secret = is_secrets(target_.resource) ? without_secret_values(whole) : json();
  const json& object = secret.is_null() ? whole : secret;
  KeptObject kept{kube::text_at(object, "metadata.uid"), {}};
  const json* status = kube::member(object, "status");
  kept.has_status = status != nullptr && !status->empty();
  for (const auto& [name, path] : fields_) {
    if (path) {
      auto matches = path->find_all(object);
      if (matches.is_cut) kept.cut.insert(name);
      kept.values.emplace(name, std::move(matches.json));
    } else if (const json* value = kube::find_path(object, name)) {
      kept.values.emplace(name, text_of(*value));
    }
  }
  return kept;
}

/// Keeps an object, or only its name if there are too many objects. Returns whether something changed.
bool ObjectWatch::take(Objects& objects, const std::string& name, const json& object) const {
  const bool is_full = names_.empty() && objects.size() >= most_objects && !objects.contains(name);
  KeptObject now = is_full ? KeptObject{} : reduce(object);
  const auto [known, is_new] = objects.try_emplace(name);
  if (!is_new && known->second == now) return false;
  known->second = std::move(now);
  return true;
}

ObjectWatch::Change ObjectWatch::apply(const kube::ViewEvent& event) {
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: store_.begin_list(); return {};
    case kube::ViewEvent::Kind::apply: {
      const auto& name = name_of(event);
      if (!names_.empty() && !names_.contains(name)) return {};
      if (!target_.owner.empty() && !is_owned_by(*event.object, target_.owner))
        return store_.is_listing() ? Change{} : drop(event);
      const bool changed = take(store_.target(), name, *event.object);
      if (store_.is_listing() || !changed) return {};
      const bool was_bare = std::exchange(bare_, bare_ || (names_.empty() && objects().size() > most_objects));
      if (bare_) return {!was_bare, {}, {}};
      return {false, {name}, {}};
    }
    case kube::ViewEvent::Kind::remove: return drop(event);
    case kube::ViewEvent::Kind::synced: return finish_list();
    case kube::ViewEvent::Kind::failed: return fail(event);
    case kube::ViewEvent::Kind::progress: break;
  }
  return {};
}

ObjectWatch::Change ObjectWatch::drop(const kube::ViewEvent& event) {
  const auto& name = name_of(event);
  if (store_.target().erase(name) == 0) return {};
  return {false, {name}, bare_ ? std::nullopt : std::optional(reduce(*event.object))};
}

/// An object that a list lacks was deleted. It has no last state, because it may have changed since the watch showed
/// it.
ObjectWatch::Change ObjectWatch::finish_list() {
  Change change;
  change.all = !store_.is_synced() || trouble_ != ObservedState::present;
  const auto before = store_.finish_list();
  const bool was_bare = std::exchange(bare_, names_.empty() && objects().size() > most_objects);
  change.all = change.all || bare_ != was_bare;
  trouble_ = ObservedState::present;
  message_.clear();
  if (!change.all) change.names = kube::changed_keys(before, objects());
  return change;
}

ObjectWatch::Change ObjectWatch::fail(const kube::ViewEvent& event) {
  const auto trouble = trouble_of(event, target_, store_.is_synced());
  if (trouble == ObservedState::present && store_.is_synced()) return {};
  message_ = event.message;
  if (trouble == ObservedState::present) return {};
  return {std::exchange(trouble_, trouble) != trouble, {}, {}};
}

}  // namespace konductor::core
