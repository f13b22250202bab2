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

/// Returns "held by a, b, c and 2 more", or an empty text if there are no holders. `complete` says whether `holders`
/// has all of them.
[[nodiscard]] std::string held_by(std::span<const std::string> holders, bool complete);

/// The usage of a primitive by its status, for the messages of a waiting or denied claim.
struct Occupancy {
  enum class Room { unknown, none, enough };
  Room room = Room::unknown;  // for the claim's units
  bool is_granted = false;    // the status names the claim itself as a holder; all else is empty then
  std::string usage;          // "2 of 2 in use"; empty: nothing is in use
  std::string holders;        // held_by(); only those with the claim's identity, unless the claim waits for its turn
};

[[nodiscard]] Occupancy occupancy_of(const std::shared_ptr<const nlohmann::json>& primitive,
                                     const core::KindDeclaration& kind, const core::Claim& claim, kube::WallTime now);

/// Returns the request for the holders with this identity. The API server answers from its cache, and leaves out the
/// queue, so the answer is small however many claims there are.
[[nodiscard]] kube::Request list_holders(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                                         std::string_view identity);
/// Returns held_by() for the answer to list_holders().
[[nodiscard]] std::string held_by_claims(const nlohmann::json& list, const core::KindDeclaration& kind,
                                         const kube::NamespacedName& primitive);

}  // namespace konductor::kondctl
