#pragma once

#include "core/model/claim.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Returns "held by a, b, c and 2 more", or "" without holders. `complete`: the list of holders is not truncated.
[[nodiscard]] std::string held_by(std::span<const std::string> holders, bool complete);

/// The usage of a primitive by its status, for the messages of a waiting or denied claim.
struct Occupancy {
  enum class Capacity { unknown, none, enough };
  Capacity capacity = Capacity::unknown;  // whether the claim's units are free
  bool is_granted = false;                // the claim itself is a holder; the other fields are then empty
  std::string usage;                      // "2 of 2 in use"; empty: nothing is in use
  std::string holders;  // from held_by(); if the claim waits for its key or other identity, only holders of that
};

[[nodiscard]] Occupancy occupancy_of(const std::shared_ptr<const nlohmann::json>& primitive,
                                     const core::KindDeclaration& kind, const core::Claim& claim, kube::WallTime now);

/// Returns the LIST of the holders with this identity (the value of the kind's identity_field). The API server serves
/// it from its cache and leaves out waiting claims, so the response is small however long the queue is.
[[nodiscard]] kube::Request list_holders(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                                         std::string_view identity);
/// Returns held_by() for the response to list_holders().
[[nodiscard]] std::string held_by_claims(const nlohmann::json& list, const core::KindDeclaration& kind,
                                         const kube::NamespacedName& primitive);

}  // namespace konductor::kondctl
