#pragma once

#include "core/model/allowed_namespaces.hpp"
#include "core/model/closing.hpp"
#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::jobs {

/// On a primitive that was created for one workload: the Workload::spec_changes that its state applies to.
inline constexpr const char* spec_changes_annotation = "sync.konductor.io/job-spec-changes";

/// The state of a primitive whose kind grants nothing, or `closes`: workloads wait until it is open. `konductor pods`
/// also watches other primitives that grant. Those set only `uid`, `allowed`, `observed_generation` and
/// `needs_renewals`.
struct WatchedPrimitive {
  /// A condition of the primitive that has the status True, and a reason.
  struct Condition {
    std::string reason;
    std::string message;
    bool operator==(const Condition&) const = default;
  };
  struct State {  // a change of any of these fields wakes the waiting workloads
    std::string uid;
    std::string items;              // if it was created for one workload: fingerprint() of what it waits for
    std::int64_t spec_changes = 0;  // its spec_changes_annotation
    bool is_open = false;
    bool has_failed = false;
    bool is_stale = false;          // the operator has not reconciled its present spec
    std::int64_t served_round = 0;  // the last round that has opened; 0: none
    core::AllowedNamespaces allowed;
    std::optional<Condition> stalled;   // nothing will change by itself
    std::optional<Condition> missing;   // it waits for an object that does not exist
    std::optional<Condition> outdated;  // it relies on an object that was replaced, or ended long ago
    std::optional<Condition> guessed;   // an object counts as ready only by a guess
    std::int64_t observed_generation = 0;
    bool needs_renewals = false;  // its spec.lifetime is TTL
    // Only for a kind that `closes`. These two follow the operator's last decision, even if that `is_stale`:
    core::Closing closing;
    bool is_undecidable = false;
    // Only for such a kind, while the primitive is closed:
    std::string why_closed;                  // the same as `message`; for such a kind it changes rarely
    std::optional<kube::WallTime> opens_at;  // status.until, if the kind has that field
    bool operator==(const State&) const = default;
  };

  State state;
  std::string message;  // why it is not open. It may count progress, so it changes often
  std::string resource_version;
  std::uint64_t list = 0;  // the number of the LIST in or after which it was last seen
};

[[nodiscard]] WatchedPrimitive parse_watched_primitive(const nlohmann::json& object, const core::KindDeclaration& kind);

}  // namespace konductor::jobs
