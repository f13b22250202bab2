#include "core/model/primitive.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

std::string text_of_object(const json& object, std::string_view path) {
  const json* found = kube::find_path(object, path);
  if (found == nullptr || !found->is_object()) return "{}";
  return found->dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, json::error_handler_t::replace);
}

}  // namespace

std::int64_t default_priority(const KindDeclaration& kind, const Primitive& primitive) noexcept {
  return kind.mode == Mode::granted && !kind.own_priority ? primitive.priority : 0;
}

kube::WallTime plan_time(const Primitive& primitive, kube::WallTime server_now) noexcept {
  return std::max(server_now, kube::WallTime{kube::Duration{primitive.state_time}});
}

bool may_count(const Primitive& primitive, const Claim& claim) noexcept {
  return claim.crosses_namespaces() ? claim.status.bound_uid == primitive.uid : is_made_for(claim, primitive);
}

bool may_be_held_elsewhere(const Primitive& primitive) noexcept {
  const bool granted = primitive.ledger && primitive.ledger->across_namespaces;
  return granted || primitive.allowed.from != AllowedNamespaces::From::same;
}

bool may_be_held_elsewhere(const json& primitive) {
  const auto parsed = parse_primitive(std::make_shared<const json>(primitive));
  return parsed && may_be_held_elsewhere(*parsed);
}

bool is_made_for(const Claim& claim, const Primitive& primitive) noexcept {
  if (!claim.metadata.owner_uid.empty()) return claim.metadata.owner_uid == primitive.uid;
  // Without an owner reference, a claim that is older than the primitive is taken to be for a deleted primitive.
  return claim.metadata.created >= primitive.created;
}

Result<Primitive> parse_primitive(std::shared_ptr<const json> object) {
  auto meta = kube::parse_meta(*object);
  if (!meta) return std::unexpected(meta.error());
  Primitive primitive;
  primitive.name = {meta->ns, meta->name};
  primitive.uid = meta->uid;
  primitive.resource_version = meta->resource_version;
  primitive.rv = kube::parse_resource_version(meta->resource_version).value_or(0);
  primitive.generation = meta->generation;
  primitive.created = meta->creation.time_since_epoch().count();
  primitive.deleting = meta->deleting;
  const auto ttl = kube::parse_duration(kube::text_at(*object, "spec.ttl"));
  primitive.ttl = ttl ? ttl->count() : 0;
  primitive.priority = kube::integer_at(*object, "spec.priority").value_or(0);
  primitive.lifetime = parse_claim_lifetime(kube::text_at(*object, "spec.lifetime"));
  primitive.takes_turns = kube::text_at(*object, "spec.fairness") == "Namespace";
  primitive.allowed = parse_allowed_namespaces(*object);
  primitive.spec = text_of_object(*object, "spec");
  primitive.state = text_of_object(*object, "status.state");
  const auto state_time = kube::parse_rfc3339(kube::text_at(*object, "status.stateTime"));
  primitive.state_time = state_time ? state_time->time_since_epoch().count() : 0;
  // An unreadable ledger does not fail the parsing, so that the operator can report the error in the status.
  auto ledger = parse_ledger(*object);
  if (ledger)
    primitive.ledger = std::move(*ledger);
  else
    primitive.ledger_error = ledger.error().detail;
  primitive.object = std::move(object);
  return primitive;
}

Observation observation_of(const Primitive& primitive, kube::WallTime server_now) {
  return {.ns = primitive.name.ns,
          .name = primitive.name.name,
          .uid = primitive.uid,
          .generation = primitive.generation,
          .spec = primitive.spec,
          .state = primitive.state,
          .now = plan_time(primitive, server_now).time_since_epoch().count(),
          .claims = {},
          .observed = {},
          .created = primitive.created};
}

}  // namespace konductor::core
