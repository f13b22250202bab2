#include "jobs/claims/lines.hpp"

#include <algorithm>
#include <utility>

namespace konductor::jobs {

std::optional<std::string> Lines::put(const std::string& key, std::optional<Demand> demand) {
  const bool was_first = is_first(key);
  auto before = members_.extract(key);
  starved_.erase(key);
  if (before) lines_.at(before.mapped().demand.line).erase(rank_of(before.mapped()));
  if (demand) {
    if (demand->is_starved) starved_.insert(key);
    const Member& member = members_[key] = {std::move(*demand), before ? before.mapped().number : ++joined_};
    lines_[member.demand.line].emplace(rank_of(member), key);
  }
  if (!before) return std::nullopt;
  const auto line = lines_.find(before.mapped().demand.line);
  if (line->second.empty()) {
    lines_.erase(line);
    return std::nullopt;
  }
  const std::string& first = line->second.begin()->second;
  return was_first && first != key ? std::optional(first) : std::nullopt;
}

bool Lines::is_first(const std::string& key) const {
  const auto member = members_.find(key);
  return member == members_.end() || lines_.at(member->second.demand.line).begin()->second == key;
}

bool Lines::insists(const std::string& key) const {
  if (!starved_.contains(key)) return false;
  const Member& self = members_.at(key);
  return std::ranges::none_of(starved_, [&](const std::string& other_key) {
    const Member& other = members_.at(other_key);
    const auto& theirs = other.demand.primitives;
    return std::tie(other.demand.created, other.number) < std::tie(self.demand.created, self.number) &&
           std::ranges::find_first_of(theirs, self.demand.primitives) != theirs.end();
  });
}

}  // namespace konductor::jobs
