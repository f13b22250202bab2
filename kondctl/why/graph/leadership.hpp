#pragma once

#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::kondctl {

/// The Lease of a leader election.
struct Election {
  kube::WallTime renewed{};
  kube::WallTime ends{};     // its holder leads until then; the epoch if it has none
  bool is_restored = false;  // its program has stopped, because etcd was restored
};
[[nodiscard]] Election parse_election(const nlohmann::json& lease);

/// Whether a program has a leader.
struct Leadership {
  enum class State { leads, vacant, unknown };
  State state = State::unknown;
  std::string why = {};  // for people; empty if it leads
  bool operator==(const Leadership&) const = default;
};

/// `election` was current at `seen`. Its error is Errc::not_found if the Lease does not exist.
[[nodiscard]] Leadership evaluate_leadership(const kube::NamespacedName& lease, const Result<Election>& election,
                                             kube::WallTime seen);

/// Returns what `status` says about the operator, or an empty text if one leads.
[[nodiscard]] std::string operator_leader_warning(const Leadership& leadership);

}  // namespace konductor::kondctl
