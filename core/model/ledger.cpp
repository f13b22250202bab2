#include "core/model/ledger.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

/// Returns 0, which means "unknown" in this file, if the resourceVersion is not a number.
std::uint64_t number_of(const std::string& resource_version) {
  return kube::parse_resource_version(resource_version).value_or(0);
}

Error unreadable(const std::string& what) {
  return Error{Errc::invalid,
               fmt::format("status.ledger is not readable: {}; nothing is granted until it is repaired", what), 0};
}

Result<PendingGrant> parse_pending(const json& item) {
  const auto units = kube::integer_at(item, "units");
  const auto token = kube::integer_at(item, "token");
  PendingGrant grant{
      kube::text_at(item, "claim"), kube::text_at(item, "uid"),   units.value_or(0),        token.value_or(0),
      kube::text_at(item, "rv"),    kube::text_at(item, "given"), kube::text_at(item, "at")};
  if (grant.claim.empty() || grant.uid.empty() || !units || !token || *units < 0)
    return std::unexpected(unreadable("an entry of pending lacks claim, uid, units or token"));
  grant.remainder = kube::integer_at(item, "remainder").value_or(0);
  grant.schedule = schedule_at(item, "schedule");
  return grant;
}

struct Resolution {
  bool is_resolved = false;
  std::string min_seen;  // the resourceVersion that Ledger::seen must reach then; may be empty
};

Resolution resolution_of(const PendingGrant& entry, const LedgerView& view) {
  const Claim* claim = view.find(entry.claim);
  if (claim != nullptr && claim->metadata.uid == entry.uid) {
    const bool visible = holds(claim->status.phase) || is_terminal(claim->status.phase);
    return {visible, visible ? claim->metadata.resource_version : std::string{}};
  }
  // The claim is absent or replaced. That proves a deletion only if the cache is as new as the recorded claim.
  const auto recorded_rv = number_of(entry.rv);
  return {view.rv != 0 && recorded_rv != 0 && view.rv >= recorded_rv, {}};
}

/// An entry may go once no cache that has reached `seen` shows its claim as a holder. Otherwise a new leader with a
/// lagging cache would count the failure again.
Resolution resolution_of(const CountedFailure& entry, const Ledger& ledger, const LedgerView& view) {
  const Claim* claim = view.find(entry.claim);
  if (claim != nullptr && claim->metadata.uid == entry.uid)
    return {is_terminal(claim->status.phase), claim->metadata.resource_version};
  // `seen` is at least the claim's version when it was counted, so a cache that is this new has had the claim.
  const bool is_deleted = view.rv != 0 && view.rv >= number_of(ledger.seen) && !view.has_tombstone(entry.uid);
  return {is_deleted, std::to_string(view.rv)};
}

/// Reads the ledger's field `list`, whose items have a "namespace" and a positive number in the field `value`. Returns
/// false if the list is malformed.
bool read_by_namespace(const json& ledger, const char* list, const char* value,
                       std::map<std::string, std::int64_t>& into) {
  const json* items = kube::find_path(ledger, list);
  if (items == nullptr) return true;
  if (!items->is_array()) return false;
  for (const auto& item : *items) {
    const auto& ns = kube::text_at(item, "namespace");
    const auto number = kube::integer_at(item, value);
    if (ns.empty() || !number || *number <= 0) return false;
    into[ns] = *number;
  }
  return true;
}

json list_by_namespace(const std::map<std::string, std::int64_t>& numbers, const char* value) {
  json list = json::array();
  for (const auto& [ns, number] : numbers) list.push_back({{"namespace", ns}, {value, number}});
  return list;
}

}  // namespace

Result<std::optional<Ledger>> parse_ledger(const json& object) {
  const json* found = kube::find_path(object, "status.ledger");
  if (found == nullptr || found->is_null()) return std::optional<Ledger>{};
  if (!found->is_object()) return std::unexpected(unreadable("it is not an object"));
  Ledger ledger;
  const auto last_token = kube::integer_at(*found, "lastToken");
  if (!last_token) return std::unexpected(unreadable("lastToken is missing"));
  if (*last_token < 0) return std::unexpected(unreadable("lastToken is out of range"));
  ledger.last_token = *last_token;
  ledger.seen = kube::text_at(*found, "seen");
  if (ledger.seen.empty()) return std::unexpected(unreadable("seen is missing"));
  ledger.across_namespaces = kube::boolean_at(*found, "acrossNamespaces").value_or(false);
  if (!read_by_namespace(*found, "heldElsewhere", "units", ledger.held_elsewhere))
    return std::unexpected(unreadable("heldElsewhere is malformed"));
  if (!read_by_namespace(*found, "served", "token", ledger.served))
    return std::unexpected(unreadable("served is malformed"));
  if (const json* counted = kube::find_field(*found, "counted"))
    for (const auto& item : *counted)
      ledger.counted.push_back({kube::text_at(item, "claim"), kube::text_at(item, "uid")});
  const json* pending = kube::find_path(*found, "pending");
  if (pending == nullptr) return std::optional<Ledger>{std::move(ledger)};
  if (!pending->is_array()) return std::unexpected(unreadable("pending is not a list"));
  for (const auto& item : *pending) {
    auto grant = parse_pending(item);
    if (!grant) return std::unexpected(grant.error());
    ledger.pending.push_back(std::move(*grant));
  }
  return std::optional<Ledger>{std::move(ledger)};
}

json to_json(const Ledger& ledger) {
  json pending = json::array();
  for (const auto& grant : ledger.pending) {
    pending.push_back(
        {{"claim", grant.claim}, {"uid", grant.uid}, {"units", grant.units}, {"token", grant.token}, {"rv", grant.rv}});
    if (!grant.given.empty()) pending.back()["given"] = grant.given;
    if (!grant.at.empty()) pending.back()["at"] = grant.at;
    if (grant.remainder > 0) pending.back()["remainder"] = grant.remainder;
    if (grant.schedule) pending.back()["schedule"] = to_json(*grant.schedule);
  }
  json written = {{"lastToken", ledger.last_token}, {"seen", ledger.seen}, {"pending", std::move(pending)}};
  if (!ledger.served.empty()) written["served"] = list_by_namespace(ledger.served, "token");
  for (const auto& [claim, uid] : ledger.counted) written["counted"].push_back({{"claim", claim}, {"uid", uid}});
  // The flag never goes back to false, and `held_elsewhere` is empty until the flag is set.
  if (!ledger.across_namespaces) return written;
  written["acrossNamespaces"] = true;
  // Written even if it is empty, because a merge patch leaves an omitted field unchanged.
  written["heldElsewhere"] = list_by_namespace(ledger.held_elsewhere, "units");
  return written;
}

/// Invariant: each recorded grant that still holds is either in `pending`, or visible on its claim in every cache that
/// has reached `seen`. covers() keeps a cache that could lack such a grant from deciding, so no operator overlooks a
/// holder.
///
/// An entry is removed in only two cases, and both keep the invariant:
/// 1. The cached claim shows the grant, or has a final phase. Then `seen` rises to at least the claim's
///    resourceVersion.
/// 2. The cache lacks the claim, although the cache has reached the version that the entry records. Then the claim was
///    deleted, and holds nothing. An older cache proves nothing, because it may not have seen the claim's creation yet.
///
/// Example: `seen` is 100, and the cache is complete up to 130. `pending` has A, B and C with the versions 110, 120 and
/// 140. The cache shows A as Granted at version 125, shows B as Pending, and lacks C. So A is removed and `seen`
/// becomes 125, while B and C stay. C is removed only if the cache still lacks it at version 140.
Ledger resolved(const Ledger& ledger, const LedgerView& view) {
  Ledger remaining = ledger;
  const auto drops = [&remaining](const Resolution& resolution) {
    if (resolution.is_resolved) require_version(remaining, resolution.min_seen);
    return resolution.is_resolved;
  };
  std::erase_if(remaining.pending, [&](const PendingGrant& entry) { return drops(resolution_of(entry, view)); });
  std::erase_if(remaining.counted,
                [&](const CountedFailure& entry) { return drops(resolution_of(entry, ledger, view)); });
  return remaining;
}

void require_version(Ledger& ledger, const std::string& resource_version) {
  if (number_of(resource_version) > number_of(ledger.seen)) ledger.seen = resource_version;
}

bool covers(std::uint64_t view_rv, const Ledger& ledger, const std::optional<Ledger>& own) {
  const auto seen = number_of(ledger.seen);
  if (seen != 0 && view_rv >= seen) return true;
  return own && *own == ledger;
}

std::size_t free_slots_in(const Ledger& ledger, std::size_t batch) noexcept {
  return batch - std::min(batch, ledger.pending.size());
}

}  // namespace konductor::core
