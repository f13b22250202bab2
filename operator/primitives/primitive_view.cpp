#include "operator/primitives/primitive_view.hpp"

#include "core/decision/made_for_job.hpp"
#include "core/model/failures.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

// Responses to the operator's own requests also arrive through put(), so states can arrive out of order. The higher
// resourceVersion ("rv") wins, and `Entry::gone_uid` keeps a late response from restoring a deleted primitive.
namespace konductor::engine {
namespace {

using nlohmann::json;

/// Returns the object without the metadata that the operator does not read, which can take hundreds of kilobytes.
std::shared_ptr<const json> trimmed(const json& object, const core::KindDeclaration& kind) {
  json result = json::object();
  for (const char* path :
       {"spec", "status", "metadata.name", "metadata.namespace", "metadata.uid", "metadata.resourceVersion",
        "metadata.generation", "metadata.creationTimestamp", "metadata.deletionTimestamp"})
    if (const json* value = kube::find_path(object, path)) kube::set_path(result, path, *value);
  if (const auto resumed = kube::annotation_at(object, core::resumed_annotation); !resumed.empty())
    result["metadata"]["annotations"][core::resumed_annotation] = kube::cut_text(resumed, core::max_resumed_bytes);
  // Keep the owner and the annotation by which such a primitive is recognized.
  if (core::is_made_for_job(kind, object)) {
    result["metadata"]["ownerReferences"].push_back(*kube::find_path(object, "metadata.ownerReferences[0]"));
    // is_made_for_job() checks only that this annotation is not empty, so a placeholder replaces its value.
    result["metadata"]["annotations"][std::string(core::api_group) + "/" + kind.for_job.word] = "...";
  }
  return std::make_shared<const json>(std::move(result));
}

}  // namespace

void PrimitiveView::on_event(const kube::ViewEvent& event) {
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin:
      listed_.clear();
      listing_ = true;
      break;
    case kube::ViewEvent::Kind::apply:
      if (const auto meta = kube::parse_meta(*event.object); meta && listing_) listed_.insert({meta->ns, meta->name});
      put(event.object);
      break;
    case kube::ViewEvent::Kind::remove:
      if (const auto meta = kube::parse_meta(*event.object)) {
        auto& known = entry({meta->ns, meta->name});
        known.gone_uid = meta->uid;
        if (known.primitive && known.primitive->uid == meta->uid) mark_gone(known);
        known.resync();
      }
      break;
    case kube::ViewEvent::Kind::synced: {  // a primitive that the list lacks is gone, unless it is newer than the list
      const auto rv = kube::parse_resource_version(event.resource_version).value_or(0);
      for (auto& [name, known] : touch_all()) {
        known.enqueue();
        if (!known.primitive || listed_.contains(name) || known.primitive->rv > rv) continue;
        known.gone_uid = known.primitive->uid;
        mark_gone(known);
      }
      listed_.clear();
      listing_ = false;
      synced_ = true;
      break;
    }
    case kube::ViewEvent::Kind::progress:
    case kube::ViewEvent::Kind::failed: break;
  }
}

void PrimitiveView::put(const std::shared_ptr<const nlohmann::json>& object) {
  auto parsed = core::parse_primitive(trimmed(*object, use_.kind));
  if (!parsed) return use_.journal.log(Journal::Level::warning, "left out: " + parsed.error().detail);
  auto& known = entry(parsed->name);
  const auto& previous = known.primitive;
  if (parsed->uid == known.gone_uid) return;
  // After a change of the CRD, the same resourceVersion can have other fields.
  const bool has_other_fields = listing_ && previous && previous->rv == parsed->rv && previous->spec != parsed->spec;
  const bool is_stale = previous && previous->rv != 0 && previous->rv >= parsed->rv;  // rv 0: not comparable
  if (is_stale && !has_other_fields) return;
  const bool is_new = !previous || previous->uid != parsed->uid;
  const bool affects_all_claims = is_new || previous->ttl != parsed->ttl || previous->lifetime != parsed->lifetime ||
                                  previous->allowed != parsed->allowed;
  if (affects_all_claims) known.resync();
  // Decisions may skip waiting claims whose status is up to date. With a new spec, the next decision must see them all.
  if (is_new || previous->generation != parsed->generation) use_.claims.open_waiting(parsed->name);
  known.primitive = std::move(*parsed);
  known.enqueue();
  use_.statistics.put(*known.primitive);
}

Entry& PrimitiveView::entry(const kube::NamespacedName& name) {
  const auto [known, is_new] = entries_.try_emplace(name, name);
  if (is_new) maybe_unused_.insert(name);
  queue_.touch(known->second);
  return known->second;
}

PrimitiveView::Entries& PrimitiveView::touch_all() {
  for (auto& [name, known] : entries_) queue_.touch(known);
  return entries_;
}

void PrimitiveView::mark_gone(Entry& entry) {
  maybe_unused_.insert(entry.name);
  entry.primitive.reset();
  entry.resync();
  use_.statistics.remove(entry.name);
}

void PrimitiveView::enqueue_all() {
  for (auto& [name, known] : touch_all()) known.enqueue();
}

void PrimitiveView::enqueue_changed(const std::set<kube::NamespacedName>& primitives) {
  for (const auto& name : primitives) entry(name).on_input_change();
}

void PrimitiveView::resync_namespace(const std::string& ns) {
  const auto is_in_namespace = [&ns](const core::KnownClaim* known) { return known->claim.metadata.name.ns == ns; };
  for (const auto& [name, known] : entries_)
    if (name.ns == ns || std::ranges::any_of(use_.claims.of(name), is_in_namespace)) entry(name).resync();
}

std::vector<kube::NamespacedName> PrimitiveView::drop_unused(const std::function<bool(const Entry&)>& has_request) {
  std::vector<kube::NamespacedName> dropped;
  std::erase_if(maybe_unused_, [&](const kube::NamespacedName& name) {
    Entry& known = entries_.at(name);
    if (known.primitive) return true;
    if (has_request(known) || !use_.claims.of(name).empty()) return false;
    queue_.forget(known);
    entries_.erase(name);
    dropped.push_back(name);
    return true;
  });
  return dropped;
}

}  // namespace konductor::engine
