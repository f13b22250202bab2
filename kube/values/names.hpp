#pragma once

#include <string_view>

/// Syntax checks for names in the Kubernetes API and in plugin declarations.
namespace konductor::kube {

/// An RFC 1123 label of at most 63 characters.
bool is_dns_label(std::string_view text) noexcept;
/// A DNS label that begins with a letter (RFC 1035). Plurals and singulars of resources must be one.
bool is_resource_name(std::string_view text) noexcept;
/// Labels joined by dots, at most 253 characters. Stricter than is_dns_subdomain(), which does not limit each label.
bool is_dns_name(std::string_view text) noexcept;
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
