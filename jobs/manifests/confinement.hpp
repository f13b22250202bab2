#pragma once

#include "kube/values/error.hpp"
#include "kube/values/response.hpp"

#include <optional>
#include <string>

/// Checks that the pod_policy() is in force.
namespace konductor::jobs {

/// The responses from which `konductor pods` checks its own admission policy.
struct ConfinementResponses {
  Result<kube::Response> user;  // a SelfSubjectReview
  Result<kube::Response> policy;
  Result<kube::Response> binding;
  bool server_is_ready = true;  // by its /readyz; a server that is starting refuses requests that it will allow
};

struct Confinement {
  enum class State { unknown, confined, unconfined };
  State state = State::unknown;
  std::string why;  // unless it is confined: a message for users, with the fix

  [[nodiscard]] std::optional<std::string> problem() const {
    return state == State::confined ? std::nullopt : std::optional(why);
  }
};

/// Accepts the pod_policy() of any release, if nobody has narrowed it or edited its rules.
[[nodiscard]] Confinement confinement_of(const ConfinementResponses& responses);

}  // namespace konductor::jobs
