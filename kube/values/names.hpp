#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Syntax checks for names in the Kubernetes API and in plugin declarations.
namespace konductor::kube {

/// An RFC 1123 label of at most 63 characters.
bool is_dns_label(std::string_view text) noexcept;
/// If `name` is not an RFC 1123 label, returns why, as a message without its subject. Namespaces and the names of
/// Konductor's objects must be such labels.
[[nodiscard]] std::optional<std::string> find_dns_label_problem(std::string_view name);
/// A DNS label that begins with a letter (RFC 1035). Plurals and singulars of resources must be one.
bool is_resource_name(std::string_view text) noexcept;
/// Returns whether `name` is an RFC 1123 subdomain, like the names of most objects. Check untrusted names before you
/// put them into a URL path: the server may split any other name, even if it is percent-encoded.
[[nodiscard]] bool is_dns_subdomain(std::string_view name) noexcept;
/// Labels joined by dots, at most 253 characters. Stricter than is_dns_subdomain(), which does not limit each label.
bool is_dns_name(std::string_view text) noexcept;
/// The value of an object's label, or the part of its key after the slash. A value may also be empty, but no word is.
bool is_label_word(std::string_view text) noexcept;
/// The kind of a CRD: "Widget".
bool is_kind_name(std::string_view text) noexcept;
/// A reason of conditions and Events: letters, digits and _, and a letter first.
bool is_reason_name(std::string_view text) noexcept;
/// A field name that CEL accepts without escaping: "requestedAt".
bool is_field_name(std::string_view text) noexcept;
/// Field names joined by dots: "spec.mode".
bool is_dotted_path(std::string_view text) noexcept;
/// A verb of kondctl, or a flag without its dashes: "hand-over".
bool is_command_name(std::string_view text) noexcept;
/// "1.2.3", with an optional suffix such as "-rc.1".
bool is_semantic_version(std::string_view text) noexcept;

}  // namespace konductor::kube
