#include "kondctl/claim/holder_names.hpp"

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
  constexpr std::size_t most_named = 3;
  constexpr std::size_t longest_name = 63;
  if (holders.empty()) return {};
  const std::size_t named = std::min(holders.size(), most_named);
  std::string names;
  for (const std::string& holder : holders.first(named)) {
    if (!names.empty()) names += ", ";
    names += kube::one_line(holder, longest_name);
  }
  if (named == holders.size()) return fmt::format("held by {}", names);
  if (complete) return fmt::format("held by {} and {} more", names, holders.size() - named);
  return fmt::format("held by {} and at least {} more", names, holders.size() - named);
}

std::string_view contested_identity(const core::Claim& claim, const core::KindDeclaration& kind) {
  // With the reason `queued` the plugin has not said yet what the claim waits for.
  return waits_for_its_turn(claim) && claim.status.reason != core::queued ? "" : core::identity_of(claim, kind);
}

std::string held_by_status(const nlohmann::json& primitive, std::string_view identity) {
  const nlohmann::json* lines = kube::find_path(primitive, "status.holders");
  if (lines == nullptr || !lines->is_array()) return {};
  std::vector<std::string> holders;
  for (const nlohmann::json& line : *lines) {
    if (!identity.empty() && kube::text_at(line, "identity") != identity) continue;
    const std::string& holder = kube::text_at(line, "holder");
    holders.push_back(holder.empty() ? kube::text_at(line, "name") : holder);
  }
  return held_by(holders, lines->size() < core::most_holder_lines);
}

}  // namespace konductor::kondctl
