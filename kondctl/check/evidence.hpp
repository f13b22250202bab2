#pragma once

#include "jobs/manifests/installation.hpp"
#include "kondctl/check/holders.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/why/graph/leadership.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The body of a response, or the request's error. The pointer is never null.
using JsonResponse = Result<std::shared_ptr<const nlohmann::json>>;

/// The result of `kondctl check --try`, which acquires and releases one claim.
struct TriedClaim {
  std::string object;  // "widget/team-a/w"
  ClaimOutcome outcome = {};
  kube::Duration time_to_decision{0};  // from the first request to the grant or the denial
  kube::Duration time_to_release{0};
  std::string release_error = {};

  [[nodiscard]] bool is_answered() const { return outcome.grant || outcome.code == ExitCode::not_available; }
};

/// The objects of one kind.
struct ObjectLists {
  core::KindDeclaration kind;
  JsonResponse primitives;
  JsonResponse unanswered;  // claims without a status; an empty list unless the kind grants
};

/// The Pods of one rule for which jobs::has_skipped_rule() is true.
struct UngatedPods {
  struct Pod {
    kube::NamespacedName name;
    std::string uid;
    bool has_waiting_note = false;  // Konductor removes this annotation together with the scheduling gates
  };
  std::vector<Pod> pods;
  ListGaps gaps;
};

/// What concerns the rules that impose limits on Pods. Without a rule, only `policies` is read.
struct RuleEvidence {
  JsonResponse policies = std::unexpected(Error{});  // MutatingAdmissionPolicies
  JsonResponse bindings = std::unexpected(Error{});  // of these policies
  JsonResponse role = std::unexpected(Error{});      // the ClusterRole without which no rule acts
  JsonResponse namespaces = std::unexpected(Error{});
  std::map<std::string, JsonResponse> pods;        // by the name of a policy: the response to list_selected_pods()
  std::map<std::string, JsonResponse> primitives;  // by to_string() of a requirement: those of that name
  std::map<std::string, JsonResponse> trials;      // by the name of a policy: the response to trial_pod()
  std::map<std::string, UngatedPods> ungated;      // by the name of a policy; read only if may_have_ungated_pods()
};

/// Everything that `kondctl check` reads from the cluster. The checks are pure functions of this struct.
struct Evidence {
  std::string own_version;
  std::vector<core::KindDeclaration> kinds;
  std::vector<std::string> refused_plugins;  // file and reason
  std::string server;

  JsonResponse version = std::unexpected(Error{});
  JsonResponse caller = std::unexpected(Error{});  // a SelfSubjectReview
  JsonResponse discovery = std::unexpected(Error{});
  JsonResponse crds = std::unexpected(Error{});
  JsonResponse policies = std::unexpected(Error{});  // ValidatingAdmissionPolicies
  JsonResponse bindings = std::unexpected(Error{});  // of these policies
  std::map<std::string, JsonResponse> roles;         // each of jobs::checked_roles

  JsonResponse deployments = std::unexpected(Error{});
  std::string operator_ns;
  bool is_operator_ns_unusual = false;            // other commands expect the operator in another namespace
  kube::WallTime now{};                           // by the API server's clock, before the Leases were read
  std::map<std::string, JsonResponse> elections;  // the Lease of each of controller_names

  std::string ns;                                    // the namespace in which permissions are checked
  kube::NamespacedName account;                      // without a name: the caller's permissions are checked
  JsonResponse subject = std::unexpected(Error{});   // the GET of `account` or else of `ns`: does it exist?
  std::map<jobs::Permission, JsonResponse> reviews;  // access reviews; none is sent after the first error

  std::string objects_ns;  // empty: all namespaces
  std::vector<ObjectLists> objects;

  HolderEvidence holders;  // in `objects_ns`

  RuleEvidence rules;
  std::optional<TriedClaim> tried;
};

/// Each is the name of a controller's Lease, and its label app.kubernetes.io/name.
inline constexpr std::array controller_names = {core::lock_name, core::jobs_lock_name, core::pods_lock_name};

[[nodiscard]] inline bool is_not_found(const JsonResponse& reply) {
  return !reply && reply.error().code == Errc::not_found;
}
/// Returns the objects of a list, or none if the request has failed.
[[nodiscard]] std::span<const nlohmann::json> items_of(const JsonResponse& list);

[[nodiscard]] Leadership leadership_in(const Evidence& evidence, const std::string& controller);
/// Returns the controller's Lease if it has a leader, and otherwise an empty object.
[[nodiscard]] nlohmann::json lease_of_leader(const Evidence& evidence, const std::string& controller);
/// Returns the kinds of this kondctl that the cluster serves. If discovery has failed, returns all.
[[nodiscard]] std::vector<core::KindDeclaration> served_kinds(const Evidence& evidence);
/// Returns the names of all types in the discovery, as "widgets.example.com".
[[nodiscard]] std::set<std::string> served_types(const nlohmann::json& discovery);
[[nodiscard]] jobs::Installation installation_in(const Evidence& evidence);

}  // namespace konductor::kondctl
