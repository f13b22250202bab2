#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

/// An HTTP answer as a value.
struct Response {
  int status = 0;
  std::string body;
  int retry_after_s = 0;                   // Retry-After; 0: absent
  std::string date;                        // Date header as sent, for the server's clock
  std::vector<std::string> warnings = {};  // texts of the Warning headers, as sent
};

/// The only mapping from HTTP status and metav1.Status reason to Errc.
Errc errc_of(int http_status, std::string_view reason) noexcept;

/// Returns the parsed JSON of a 2xx answer, or an Error with the server's own words (metav1.Status.message).
/// Errc::not_installed means that the server does not serve the path at all: its 404 names no object. The error of a
/// 403 has verb and resource as the server names them. `doing` starts the sentence, for example "create
/// deployments.apps team-a/web". If an admission policy refused, its own sentence comes first.
Result<nlohmann::json> classify(const Response& response, std::string_view doing);
/// Like classify(). If no answer came, returns the error that says why.
Result<nlohmann::json> parse_response(const Result<Response>& answer, std::string_view doing);

/// Returns whether a 403 says that a role lacks a right. Other 403s refuse only this one object.
bool is_missing_permission(const Error& error);

/// Returns the Error that a metav1.Status stands for, like classify(). A watch sends such a Status in an ERROR event,
/// inside a 200. `http_status` is used if the Status has no code. `doing` may be empty.
Error error_of_status(const nlohmann::json& status, int http_status, std::string_view doing);

}  // namespace konductor::kube
