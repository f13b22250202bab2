#include "kube/values/api_messages.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <fmt/format.h>
#include <span>
#include <utility>

namespace konductor::kube {

namespace {

constexpr std::size_t max_message_bytes = 4096;  // errors are stored, and a message may quote a whole object
// one_of() takes the first match, so "deletecollection" must come before its prefix "delete".
constexpr std::array<std::string_view, 8> verbs{
    "get", "list", "watch", "create", "patch", "update", "deletecollection", "delete"};

/// Matches a message part by part, from its beginning. After the first mismatch, matches_so_far() stays false.
class MessageReader {
 public:
  explicit MessageReader(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool matches_so_far() const { return matches_; }

  /// Skips everything up to the end of `literal`.
  void find(std::string_view literal) {
    const std::size_t at = rest_.find(literal);
    matches_ = matches_ && at != std::string_view::npos;
    if (matches_) rest_.remove_prefix(at + literal.size());
  }

  bool skip(std::string_view literal) {
    if (!rest_.starts_with(literal)) return false;
    rest_.remove_prefix(literal.size());
    return true;
  }

  void expect(std::string_view literal) {
    if (!skip(literal)) matches_ = false;
  }

  /// Reads up to the closing quote. A character that Go escapes is a mismatch, because no name in an RBAC rule has one.
  std::string rest_of_quoted() {
    const std::size_t end = rest_.find('"');
    const std::string_view text = rest_.substr(0, end);
    const bool plain = std::ranges::all_of(text, [](char c) { return c > ' ' && c < '\x7f' && c != '\\'; });
    matches_ = matches_ && end != std::string_view::npos && plain;
    if (!matches_) return {};
    rest_.remove_prefix(end + 1);
    return std::string(text);
  }

  std::string one_of(std::span<const std::string_view> choices) {
    for (const std::string_view choice : choices) {
      if (skip(choice)) return std::string(choice);
    }
    matches_ = false;
    return {};
  }

 private:
  std::string_view rest_;
  bool matches_ = true;
};

bool contains(std::string_view text, std::string_view part) {
  return text.contains(part);
}

/// Returns the text between `before` and `after`, made printable. It is empty if one of them is missing.
std::string between(std::string_view text, std::string_view before, std::string_view after) {
  const std::size_t start = text.find(before);
  if (start == std::string_view::npos) return {};
  text.remove_prefix(start + before.size());
  const std::size_t end = text.find(after);
  return end == std::string_view::npos ? std::string{} : one_line(text.substr(0, end), 253);
}

bool is_lower_name(std::string_view text, std::string_view extra_characters) {
  return std::ranges::all_of(text, [extra_characters](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || extra_characters.contains(c);
  });
}

}  // namespace

ErrorCause cause_of_message(Errc code, std::string_view message) {
  const auto cause = [message](ErrorReason reason, std::string ns = {}, std::string name = {}) {
    return ErrorCause{reason, std::move(ns), std::move(name), std::string(message.substr(0, max_message_bytes))};
  };
  // The first match wins. The two specific failures of a webhook must come before the general test for a webhook. That
  // test must come before admission_denial(), which matches the denials of both policies and webhooks.
  if (code == Errc::unauthorized) return cause(ErrorReason::unauthenticated);
  if (contains(message, "failed calling webhook \"")) return cause(ErrorReason::webhook_unreachable);
  if (contains(message, "does not support dry run")) return cause(ErrorReason::webhook_without_dry_run);
  if (contains(message, "webhook \"")) return cause(ErrorReason::denied_by_webhook);
  if (const auto denial = admission_denial(message))
    return cause(ErrorReason::denied_by_policy, /*ns=*/{}, between(denial->by, "ValidatingAdmissionPolicy '", "'"));
  // role_advice() returns a text only if the message has the form of an RBAC error.
  if (code == Errc::forbidden && !role_advice(message).empty())
    return cause(ErrorReason::missing_permission, between(message, " in the namespace \"", "\""));
  // An admission plugin sends this message while it starts. See WaitForReady in k8s.io/apiserver/pkg/admission.
  if (code == Errc::forbidden && message.ends_with("is forbidden: not yet ready to handle request"))
    return cause(ErrorReason::server_starting);
  if (std::string ns = between(message, "namespaces \"", "\" not found"); !ns.empty())
    return cause(ErrorReason::namespace_not_found, std::move(ns));
  return cause(ErrorReason::none);
}

std::optional<MissingPermission> missing_permission(const ErrorCause& cause) {
  if (cause.reason != ErrorReason::missing_permission) return std::nullopt;
  MessageReader reader(cause.api_message);
  MissingPermission permission;
  reader.find(" is forbidden: User \"");
  permission.user = reader.rest_of_quoted();
  reader.expect(" cannot ");
  permission.verb = reader.one_of(verbs);
  reader.expect(" resource \"");
  permission.resource = reader.rest_of_quoted();
  reader.expect(" in API group \"");
  permission.group = reader.rest_of_quoted();
  if (reader.skip(" in the namespace \"")) {
    permission.ns = reader.rest_of_quoted();
  } else {
    reader.expect(" at the cluster scope");
  }
  const bool is_valid = reader.matches_so_far() && !permission.resource.empty() &&
                        is_lower_name(permission.resource, "-/") && is_lower_name(permission.group, "-.") &&
                        is_lower_name(permission.ns, "-");
  return is_valid ? std::optional(std::move(permission)) : std::nullopt;
}

// The message is: User "u" cannot VERB resource "R" in API group "G" in the namespace "N".
std::string role_advice(std::string_view message) {
  const std::string verb = between(message, " cannot ", " ");
  const std::string plural = between(message, " resource \"", "\"");
  if (verb.empty() || plural.empty()) return {};
  const std::string group = between(message, " in API group \"", "\"");
  const std::string ns = between(message, " in the namespace \"", "\"");
  const std::string_view role_kind = ns.empty() ? "ClusterRole" : "Role";
  std::string advice = fmt::format("; ask for a {} that allows {} on {}", role_kind, verb, plural);
  if (!group.empty()) advice.append(" of API group ").append(group);
  if (!ns.empty()) advice.append(" in namespace ").append(ns);
  return advice;
}

// The message is: OBJECT is forbidden: BY denied request: MESSAGE.
std::optional<AdmissionDenial> admission_denial(std::string_view message) {
  constexpr std::string_view forbidden = " is forbidden: ";
  for (const std::string_view denied : {" denied request: ", " denied the request: "}) {  // by a policy, by a webhook
    const std::size_t end = message.find(denied);
    if (end == std::string_view::npos) continue;
    const std::string_view before = message.substr(0, end);
    const std::size_t begin = before.find(forbidden);
    const std::string_view denied_by =
        begin == std::string_view::npos ? before : before.substr(begin + forbidden.size());
    return AdmissionDenial{denied_by, message.substr(end + denied.size())};
  }
  return std::nullopt;
}

std::string_view without_quoted_object(std::string_view message) {
  constexpr std::string_view strict = "strict decoding error: ";
  const std::size_t at = message.rfind(strict);
  return at == std::string_view::npos ? message : message.substr(at + strict.size());
}

bool is_about_field(const Error& error, std::string_view path) {
  return error.code == Errc::invalid && contains(error.cause.api_message, path);
}

bool lacks_required_field(const Error& error, std::string_view path) {
  return is_about_field(error, std::string(path) + ": Required value");
}

bool has_unknown_field(const Error& error) {
  return is_about_field(error, "unknown field \"");
}

bool exceeds_object_quota(const Error& error, std::string_view resource) {
  const std::string& message = error.cause.api_message;
  return error.code == Errc::forbidden && contains(message, "exceeded quota: ") &&
         contains(message, "count/" + std::string(resource) + "=");
}

bool is_throttled_without_load(std::string_view body) {
  return contains(body, "admission webhook") || contains(body, "storage is (re)initializing") ||
         contains(body, "apiserver is shutting down");
}

bool is_unknown_path(std::string_view message) {
  return message == "the server could not find the requested resource" ||
         message == "404 page not found";  // the second since Kubernetes 1.38
}

bool is_about_security_context_constraints(std::string_view message) {
  return contains(message, "security context constraint");
}

bool forbids_node_name(std::string_view message) {
  return contains(message, "cannot be set until all schedulingGates");
}

bool lacks_service_account(std::string_view message, std::string_view name) {
  return contains(message, fmt::format("serviceaccount \"{}\" not found", name));
}

}  // namespace konductor::kube
