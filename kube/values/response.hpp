#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

struct Response {
  int status = 0;
  std::string body;
  int retry_after_s = 0;                   // Retry-After; 0: absent
  std::string date;                        // Date header as sent, for the server's clock
  std::vector<std::string> warnings = {};  // texts of the Warning headers, as sent
};

/// The only mapping from HTTP status and metav1.Status reason to Errc.
Errc errc_of(int http_status, std::string_view reason) noexcept;

/// Returns the parsed JSON of a 2xx response, or else an Error that quotes metav1.Status.message. A 404 that names no
/// object is Errc::not_installed: the server does not serve that path. `operation` starts the error's detail, for
/// example "create deployments.apps team-a/web". Only the message of an admission policy or webhook comes before it.
Result<nlohmann::json> classify(const Response& response, std::string_view operation);
/// Like classify(), but passes on the error of a request that got no response.
Result<nlohmann::json> parse_response(const Result<Response>& response, std::string_view operation);

/// Returns whether RBAC refused the request. Other 403s, such as those of admission, concern only one object.
bool is_missing_permission(const Error& error);

/// Returns the Error that a metav1.Status stands for, like classify(). A watch sends such a Status in an ERROR event,
/// inside a 200. `http_status` is used if the Status has no code. `operation` may be empty.
Error error_of_status(const nlohmann::json& status, int http_status, std::string_view operation);

}  // namespace konductor::kube
