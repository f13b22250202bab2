#pragma once

#include "core/model/allowed_namespaces.hpp"
#include "core/model/kind.hpp"
#include "core/model/plan.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>

namespace konductor::jobs {

/// A primitive of a kind that grants nothing. Jobs pass it by its state. `konductor pods` also watches those that
/// grant: their state is `uid`, `allowed` and the last two members, so that a grant wakes no Pod.
struct WatchedPrimitive {
  /// A condition of the primitive whose status is True. It has no reason otherwise.
  struct Condition {
    std::string reason;
    std::string message;
    bool operator==(const Condition&) const = default;
  };
  /// All that can change what happens to a Job.
  struct State {
    std::string uid;
    std::string items;  // fingerprint() of the list that it was made from, if it was made for one Job
    bool is_open = false;
    bool has_failed = false;
    bool is_unanswered = false;  // no operator has seen its present spec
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
  std::uint64_t list = 0;  // number of the list or watch that showed it last
};

[[nodiscard]] WatchedPrimitive parse_watched_primitive(const nlohmann::json& object, const core::KindDeclaration& kind);

}  // namespace konductor::jobs
