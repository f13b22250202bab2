#pragma once

#include "core/model/allowed_namespaces.hpp"
#include "core/model/kind.hpp"
#include "core/model/plan.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>

namespace konductor::jobs {

/// The state of a primitive whose kind grants nothing: workloads wait until it is open. `konductor pods` also watches
/// primitives that grant. Their State has only `uid`, `allowed` and the last two fields, so that a grant wakes no Pod.
struct WatchedPrimitive {
  /// A status condition of the primitive. Both fields are empty unless its status is True.
  struct Condition {
    std::string reason;
    std::string message;
    bool operator==(const Condition&) const = default;
  };
  /// A change of any of these fields wakes the waiting workloads.
  struct State {
    std::string uid;
    std::string items;  // fingerprint() of its list, if it is an own primitive
    bool is_open = false;
    bool has_failed = false;
    bool is_stale = false;  // the operator has not reconciled its present spec
    std::int64_t served_round = 0;
    core::AllowedNamespaces allowed;
    Condition stalled;
    Condition missing;
    Condition outdated;
    Condition guessed;
    std::int64_t observed_generation = 0;
    bool needs_renewals = false;  // its spec.lifetime is TTL
    bool operator==(const State&) const = default;
  };

  State state;
  std::string message;  // why it is not open. It may count progress, so it changes often
  std::string resource_version;
  std::uint64_t list = 0;  // ListTracker::number() when it was last seen
};

[[nodiscard]] WatchedPrimitive parse_watched_primitive(const nlohmann::json& object, const core::KindDeclaration& kind);

}  // namespace konductor::jobs
