#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace konductor {

/// An error code that callers branch on. The numeric values never change.
enum class Errc {
  not_found = 1,             // HTTP 404 on an object
  conflict = 2,              // 409: the resourceVersion or UID given is not the current one
  already_exists = 3,        // 409 with reason AlreadyExists
  expired = 4,               // 410: the resourceVersion is compacted, list again
  unauthorized = 5,          // 401
  forbidden = 6,             // 403
  too_many_requests = 7,     // 429
  invalid = 8,               // 400, 422 and other 4xx: the server refuses what was sent
  unavailable = 9,           // connection failed or was cut, 408, 5xx
  timeout = 10,              // the deadline passed before a response came
  protocol_violation = 11,   // a response that no API server should give
  plugin_incompatible = 12,  // a plugin's .so is refused, or the plugin broke its contract
  bad_config = 13,           // kubeconfig, flags, environment
  not_installed = 14,        // 404 on the resource type itself: the CRD is missing
  cancelled = 15             // the caller gave up
};

/// Returns the code's name for logs and metrics, for example "not_found".
std::string_view to_string(Errc code) noexcept;

/// Refines an Errc, where a caller acts on the difference. The comments say which object ErrorCause names.
enum class ErrorReason {
  none,
  unauthenticated,          // the API server accepts no credentials of the request
  missing_permission,       // RBAC refuses; ns: the request's namespace, if it has one
  namespace_not_found,      // ns: that namespace
  server_starting,          // an admission plugin has not filled its cache yet
  denied_by_policy,         // name: the ValidatingAdmissionPolicy
  denied_by_webhook,        // an admission webhook has refused the request
  webhook_unreachable,      // the API server could not call an admission webhook
  webhook_without_dry_run,  // an admission webhook may have side effects, so a dry run is not possible
  response_too_large,       // the response is over this client's limit
  primitive_not_found,      // ns: the namespace that lacks the primitive, or that may not use it
  would_wait,               // the grant is not available now, and the caller did not ask to wait
  claim_deleted,            // a user or the garbage collector has deleted the claim
  pod_not_found             // the operator does not find the claim's Pod, or the Pod has ended
};

/// Why an operation failed, for code that gives advice or chooses a retry. No code reads Error::detail.
struct ErrorCause {
  ErrorReason reason = ErrorReason::none;
  std::string ns = {};
  std::string name = {};
  std::string api_message = {};  // the API server's own message, which only api_messages.hpp reads; may be empty
};

/// An error code, and in `detail` a message for the user: what happened to which object, why, and what to do.
struct Error {
  Errc code = Errc::protocol_violation;
  std::string detail;
  /// Seconds that the server asked us to wait (Retry-After of a 429 or 503); 0 if it named none.
  int retry_after_s = 0;
  ErrorCause cause = {};
};

/// Returns the same error, with `prefix` before its detail.
[[nodiscard]] Error prefixed(std::string_view prefix, Error error);

template <class T>
using Result = std::expected<T, Error>;

/// Returns whether the same request may succeed later although nobody changes anything.
[[nodiscard]] bool is_retryable(Errc code) noexcept;

}  // namespace konductor
