#pragma once

#include "kube/values/error.hpp"

#include <optional>
#include <string>
#include <string_view>

/// The only code that matches the API server's English. metav1.Status has no fields for these facts.
namespace konductor::kube {

/// Returns the cause of a failed request, from its code and from metav1.Status.message.
ErrorCause cause_of_message(Errc code, std::string_view message);

/// A permission that RBAC has refused.
struct MissingPermission {
  std::string user;
  std::string verb;
  std::string resource;  // with its subresource: "widgets/status"
  std::string group;     // empty: the core group
  std::string ns;        // empty: in the whole cluster
};

/// Parses the message of an RBAC refusal, which forbiddenMessage() of k8s.io/apiserver builds. Returns nothing for
/// other causes, and for names that no RBAC rule can have. So the result is safe to put into YAML and commands.
std::optional<MissingPermission> missing_permission(const ErrorCause& cause);
/// Returns the end of an error detail that says which role to ask for. It is empty unless RBAC has refused.
std::string role_advice(std::string_view message);

/// The parts of the message after an admission policy or webhook has denied a request.
struct AdmissionDenial {
  std::string_view by;       // names the policy and its binding, or the webhook
  std::string_view message;  // the policy's or webhook's own
};
std::optional<AdmissionDenial> admission_denial(std::string_view message);

/// Removes the object that a strict server may quote before it names the unknown field.
std::string_view without_quoted_object(std::string_view message);

/// Returns whether validation has failed and names this field, such as "metadata.uid".
bool is_about_field(const Error& error, std::string_view path);
bool lacks_required_field(const Error& error, std::string_view path);
/// Returns whether strict validation has refused a field.
bool has_unknown_field(const Error& error);
/// Returns whether a ResourceQuota allows no more objects of `resource`, given as PLURAL.GROUP.
bool exceeds_object_quota(const Error& error, std::string_view resource);

/// Returns whether the body of a 429 names a cause other than load.
bool is_throttled_without_load(std::string_view body);
/// Returns whether this is the API server's message for a path that it does not serve.
bool is_unknown_path(std::string_view message);

// These read the reason for a refused Pod, as an Event quotes it.
bool is_about_security_context_constraints(std::string_view message);  // OpenShift
bool forbids_node_name(std::string_view message);
bool lacks_service_account(std::string_view message, std::string_view name);

}  // namespace konductor::kube
