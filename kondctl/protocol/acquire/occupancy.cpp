#include "kondctl/protocol/acquire/occupancy.hpp"

#include "core/decision/description.hpp"
#include "core/decision/holder_lines.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <vector>

namespace konductor::kondctl {

std::string held_by(std::span<const std::string> holders, bool complete) {
  constexpr std::size_t max_names = 3;
  constexpr std::size_t max_name_length = 63;
  if (holders.empty()) return {};
  const std::size_t named = std::min(holders.size(), max_names);
  std::string names;
  for (const std::string& holder : holders.first(named)) {
    if (!names.empty()) names += ", ";
    names += kube::one_line(holder, max_name_length);
  }
  if (named == holders.size()) return fmt::format("held by {}", names);
  if (complete) return fmt::format("held by {} and {} more", names, holders.size() - named);
  return fmt::format("held by {} and at least {} more", names, holders.size() - named);
}

Occupancy occupancy_of(const std::shared_ptr<const nlohmann::json>& primitive, const core::KindDeclaration& kind,
                       const core::Claim& claim, kube::WallTime now) {
  Occupancy found;
  const nlohmann::json* entries = kube::find_path(*primitive, "status.holders");
  if (entries == nullptr || !entries->is_array() || entries->empty()) return found;
  const std::string_view identity = core::is_only_queued(claim) ? "" : core::identity_of(claim, kind);
  std::vector<std::string> holders;
  for (const nlohmann::json& entry : *entries) {
    found.is_granted = kube::text_at(entry, "name") == claim.metadata.key;
    if (found.is_granted) return found;
    if (!identity.empty() && kube::text_at(entry, "identity") != identity) continue;
    const std::string& holder = kube::text_at(entry, "holder");
    const std::string& key = kube::text_at(entry, "name");  // NAME or NAMESPACE/NAME of the holder's claim
    const std::string ns_prefix = key.substr(0, key.find('/') + 1);
    const bool is_of_other_ns = ns_prefix != claim.spec.primitive.ns + "/";
    holders.push_back(holder.empty() ? key : is_of_other_ns ? ns_prefix + holder : holder);
  }
  found.holders = held_by(holders, /*complete=*/entries->size() < core::max_holder_lines);
  found.usage = "in use";
  const auto facts = core::describe(kind, primitive, now);
  if (!facts || !facts->usage.has_limit()) return found;
  const core::Usage& usage = facts->usage;
  found.capacity =
      claim.spec.units > usage.limit - usage.used ? Occupancy::Capacity::none : Occupancy::Capacity::enough;
  if (usage.summary.empty()) found.usage = fmt::format("{} of {} in use", usage.used, usage.limit);
  return found;
}

kube::Request list_holders(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                           std::string_view identity) {
  std::string escaped;
  for (const char c : identity) {
    if (c == '\\' || c == ',' || c == '=') escaped += '\\';
    escaped += c;
  }
  kube::ListOptions options;
  options.field_selector = fmt::format("spec.{}={},spec.{}={},status.phase!=Pending,status.phase!=Denied",
                                       kind.primitive_field, primitive.name, kind.identity_field, escaped);
  options.limit = 0;  // no paging
  options.resource_version = "0";
  return kube::list(kind.claim_resource(), primitive.ns, options);
}

std::string held_by_claims(const nlohmann::json& list, const core::KindDeclaration& kind,
                           const kube::NamespacedName& primitive) {
  const nlohmann::json* items = kube::find_path(list, "items");
  if (items == nullptr || !items->is_array()) return {};
  std::vector<std::string> holders;
  for (const nlohmann::json& item : *items) {
    const auto claim = core::parse_claim(item, kind);
    if (claim && claim->spec.primitive == primitive && core::holds(claim->status.phase))
      holders.push_back(claim->spec.holder.empty() ? claim->metadata.name.name : claim->spec.holder);
  }
  return held_by(holders, /*complete=*/true);
}

}  // namespace konductor::kondctl
