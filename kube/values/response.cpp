#include "kube/values/response.hpp"

#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <fmt/format.h>
#include <utility>

namespace konductor::kube {
namespace {

constexpr std::int64_t max_retry_after_s = 3600;

std::string_view phrase_of(Errc code) noexcept {
  switch (code) {
    case Errc::not_found: return "not found";
    case Errc::conflict: return "conflict";
    case Errc::already_exists: return "already exists";
    case Errc::expired: return "expired";
    case Errc::unauthorized: return "unauthorized";
    case Errc::forbidden: return "forbidden";
    case Errc::too_many_requests: return "too many requests";
    case Errc::invalid: return "refused as invalid";
    case Errc::unavailable: return "the server failed";
    case Errc::not_installed: return "no such resource type";
    default: return "unexpected answer";
  }
}

std::string advice_for(const Error& error, std::string_view message) {
  switch (error.code) {
    case Errc::unauthorized: return "; the credentials are missing, wrong or expired: log in again or get a new token";
    case Errc::forbidden: return role_advice(message);
    case Errc::not_installed: return "; its CustomResourceDefinition is not installed, or not served in this version";
    default: break;
  }
  if (error.retry_after_s > 0) return fmt::format("; the server asks to wait {} s", error.retry_after_s);
  return {};
}

Error make_error(Errc code, std::string_view operation, std::string_view message, int retry_after_s) {
  Error error{code, {}, retry_after_s, cause_of_message(code, message)};
  if (!operation.empty()) error.detail.append(operation).append(": ");
  // Add the phrase only if the server's message lacks it. `widgets "x" not found` has it already.
  const std::string line = one_line(message);
  const std::string_view phrase = phrase_of(code);
  if (!line.contains(phrase)) error.detail.append(phrase).append(": ");
  error.detail.append(line).append(advice_for(error, message));
  return error;
}

/// Puts the policy's own message first, because it helps the user most, and the policy's name last.
std::string describe(const AdmissionDenial& denial, std::string_view operation) {
  if (operation.empty()) return fmt::format("{} (refused by {})", one_line(denial.message), one_line(denial.by));
  return fmt::format("{} ({}: refused by {})", one_line(denial.message), operation, one_line(denial.by));
}

int clamp_retry_after(std::int64_t seconds) noexcept {
  return static_cast<int>(std::clamp<std::int64_t>(seconds, 0, max_retry_after_s));
}

/// `retry_after_s` comes from the Retry-After header. If the Status names a delay too, the longer one counts.
Error error_of(const nlohmann::json& status, int http_status, int retry_after_s, std::string_view operation) {
  Errc code = errc_of(http_status, text_at(status, "reason"));
  if (code == Errc::not_found && text_at(status, "details.name").empty()) code = Errc::not_installed;
  const std::int64_t requested = integer_at(status, "details.retryAfterSeconds").value_or(0);
  retry_after_s = std::max(retry_after_s, clamp_retry_after(requested));
  const std::string& message = text_at(status, "message");
  if (message.empty()) return make_error(code, operation, "HTTP status " + std::to_string(http_status), retry_after_s);
  if (const auto denial = admission_denial(message))
    return {code, describe(*denial, operation), retry_after_s, cause_of_message(code, message)};
  return make_error(code, operation, without_quoted_object(message), retry_after_s);
}

/// Makes the Error for a response without a metav1.Status: a proxy's page, or a bare page of the server.
Error error_of_page(const Response& response, std::string_view operation) {
  Errc code = errc_of(response.status, {});
  // The API server reports a missing object with a Status. So a 404 without a Status is about the path itself.
  if (code == Errc::not_found) code = Errc::not_installed;
  std::string message = "HTTP status " + std::to_string(response.status);
  const std::string page = one_line(response.body, 200);
  if (!page.empty()) message += ": " + page;
  Error error = make_error(code, operation, message, clamp_retry_after(response.retry_after_s));
  error.cause.api_message.clear();  // a proxy may have written the page
  return error;
}

}  // namespace

bool is_missing_permission(const Error& error) {
  return error.code == Errc::forbidden && error.cause.reason == ErrorReason::missing_permission;
}

Errc errc_of(int http_status, std::string_view reason) noexcept {
  switch (http_status) {
    case 401: return Errc::unauthorized;
    case 403: return Errc::forbidden;
    case 404: return Errc::not_found;
    case 409: return reason == "AlreadyExists" ? Errc::already_exists : Errc::conflict;
    case 410: return Errc::expired;
    case 408: return Errc::unavailable;
    case 429: return Errc::too_many_requests;
    default: break;
  }
  if (http_status >= 500 && http_status <= 599) return Errc::unavailable;
  if (http_status >= 400 && http_status <= 499) return Errc::invalid;
  return Errc::protocol_violation;
}

Result<nlohmann::json> classify(const Response& response, std::string_view operation) {
  nlohmann::json body = parse_without_managed_fields(response.body);
  if (response.status >= 200 && response.status <= 299) {
    if (body.is_object()) return body;
    return std::unexpected(make_error(Errc::protocol_violation, operation,
                                      fmt::format("HTTP status {} with a body that is not a JSON object: {}",
                                                  response.status, one_line(response.body, 120)),
                                      /*retry_after_s=*/0));
  }
  if (text_at(body, "kind") != "Status") return std::unexpected(error_of_page(response, operation));
  return std::unexpected(error_of(body, response.status, clamp_retry_after(response.retry_after_s), operation));
}

Result<nlohmann::json> parse_response(const Result<Response>& response, std::string_view operation) {
  if (!response) return std::unexpected(response.error());
  return classify(*response, operation);
}

Error error_of_status(const nlohmann::json& status, int http_status, std::string_view operation) {
  const std::int64_t code = integer_at(status, "code").value_or(0);
  if (code >= 100 && code <= 599) http_status = static_cast<int>(code);
  return error_of(status, http_status, /*retry_after_s=*/0, operation);
}

}  // namespace konductor::kube
