#include "kondctl/protocol/acquire/occupancy.hpp"

#include "core/decision/description.hpp"
#include "core/decision/holder_lines.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

std::optional<kube::WallTime> grant_time(std::string_view text) {
  const auto time = kube::parse_rfc3339(text);
  return time ? std::optional(*time) : std::nullopt;
}

std::string describe_holder(const HolderMention& holder, std::optional<kube::WallTime> now) {
  constexpr std::size_t max_name_length = 63;
  std::vector<std::string> facts;
  if (now && holder.since) {
    const kube::Duration age = std::chrono::floor<std::chrono::seconds>(std::max(*now, *holder.since) - *holder.since);
    facts.push_back(fmt::format("for {}", kube::to_string(age)));
  }
  if (std::string note = quoted_note(holder.note); !note.empty()) facts.push_back(std::move(note));
  const std::string name = kube::one_line(holder.name, max_name_length);
  return facts.empty() ? name : fmt::format("{} ({})", name, fmt::join(facts, ", "));
}

/// `entry` is an item of a primitive's status.holders, and `home` is the primitive's namespace.
HolderMention holder_in_status(const nlohmann::json& entry, const std::string& home) {
  const std::string& key = kube::text_at(entry, "name");  // NAMESPACE/NAME of the holder's claim
  const std::string ns_prefix = key.substr(0, key.find('/') + 1);
  HolderMention holder{kube::text_at(entry, "holder"), grant_time(kube::text_at(entry, "since"))};
  const bool is_at_home = ns_prefix == home + "/";
  if (is_at_home) holder.unread_claim = key.substr(ns_prefix.size());
  // Without spec.holder, the claim's key names the holder. A holder of another namespace is shown with that namespace.
  if (holder.name.empty()) {
    holder.name = key;
  } else if (!is_at_home) {
    holder.name.insert(0, ns_prefix);
  }
  return holder;
}

}  // namespace

HolderMention mention_of(const ClaimSnapshot& view) {
  const core::Claim& claim = view.claim;
  return {claim.spec.holder.empty() ? claim.metadata.name.name : claim.spec.holder, grant_time(claim.status.granted_at),
          view.note};
}

void HolderList::add(HolderMention holder) {
  constexpr std::size_t max_names = 3;
  if (++count <= max_names) first.push_back(std::move(holder));
}

std::string HolderList::text(std::optional<kube::WallTime> now) const {
  std::string names;
  for (const HolderMention& holder : first) {
    if (!names.empty()) names += ", ";
    names += describe_holder(holder, now);
  }
  if (count == first.size()) return names;
  if (is_complete) return fmt::format("{} and {} more", names, count - first.size());
  return fmt::format("{} and at least {} more", names, count - first.size());
}

Occupancy occupancy_of(const std::shared_ptr<const nlohmann::json>& primitive, const core::KindDeclaration& kind,
                       const core::Claim& claim, std::string_view identity, kube::WallTime now) {
  Occupancy found;
  // status.holders has at most max_holder_lines entries, so a full list may omit some.
  const nlohmann::json* entries = kube::find_path(*primitive, "status.holders");
  if (entries == nullptr || !entries->is_array() || entries->empty()) return found;
  HolderList holders;
  for (const nlohmann::json& entry : *entries) {
    found.is_granted = kube::text_at(entry, "name") == claim.metadata.key;
    if (found.is_granted) return found;
    if (identity.empty() || kube::text_at(entry, "identity") == identity)
      holders.add(holder_in_status(entry, claim.spec.primitive.ns));
  }
  holders.is_complete = entries->size() < core::max_holder_lines;
  found.holders = std::move(holders);
  found.is_of_identity = !identity.empty();
  found.usage = "in use";
  const auto facts = core::describe(kind, primitive, now);
  if (!facts || !facts->usage.has_limit()) return found;
  const core::Usage& usage = facts->usage;
  found.capacity =
      claim.spec.units > usage.limit - usage.used ? Occupancy::Capacity::none : Occupancy::Capacity::enough;
  // A plugin gives a summary if it describes its usage in other words than "USED of LIMIT in use".
  if (usage.summary.empty()) found.usage = fmt::format("{} of {} in use", usage.used, usage.limit);
  return found;
}

kube::Request list_holders(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                           std::string_view identity) {
  std::string escaped;  // in a field selector, these three characters of a value need a backslash
  for (const char c : identity) {
    if (c == '\\' || c == ',' || c == '=') escaped += '\\';
    escaped += c;
  }
  kube::ListOptions options;
  options.field_selector = fmt::format("spec.{}={},spec.{}={},status.phase!=Pending,status.phase!=Denied",
                                       kind.primitive_field, primitive.name, kind.identity_field, escaped);
  options.limit = 0;               // no paging
  options.resource_version = "0";  // lets the API server answer from its cache
  return kube::list(kind.claim_resource(), primitive.ns, options);
}

HolderList listed_holders(const nlohmann::json& list, const core::KindDeclaration& kind,
                          const kube::NamespacedName& primitive) {
  HolderList holders;
  const nlohmann::json* items = kube::find_path(list, "items");
  if (items == nullptr || !items->is_array()) return holders;
  for (const nlohmann::json& item : *items) {
    const auto view = parse_claim_snapshot(item, kind);
    if (view && view->claim.spec.primitive == primitive && core::holds(view->claim.status.phase))
      holders.add(mention_of(*view));
  }
  return holders;
}

}  // namespace konductor::kondctl
