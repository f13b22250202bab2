#pragma once

#include "kube/values/error.hpp"
#include "kube/values/response.hpp"

#include <string>

namespace konductor::jobs {

/// What the API server has answered to `konductor pods`.
struct ConfinementAnswers {
  Result<kube::Response> user;  // a SelfSubjectReview
  Result<kube::Response> policy;
  Result<kube::Response> binding;
  bool server_is_ready = true;  // by its /readyz; a server that is starting refuses requests that it will allow
};

/// Whether the admission policy confines this process's right to patch Pods.
struct Confinement {
  enum class State { unknown, confined, unconfined };
  State state = State::unknown;
  std::string why;  // for people, with the cure; empty if it is confined
};

/// Accepts the pod_policy() of any release, if nobody has narrowed it or edited its rules.
[[nodiscard]] Confinement confinement_of(const ConfinementAnswers& answers);

}  // namespace konductor::jobs
