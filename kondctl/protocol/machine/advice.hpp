#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <string>

namespace konductor::kondctl {

/// Names the namespace of the elections' Leases, if that is not the usual one.
inline constexpr const char* operator_ns_variable = "KONDUCTOR_OPERATOR_NAMESPACE";

/// Advice for users who ask for more than the limit.
[[nodiscard]] std::string exceeding_advice(const core::KindDeclaration& kind);

/// Returns the sentence for stderr: the text of the error and, if the CRDs are missing or too old, how to install them.
[[nodiscard]] std::string message_with_advice(const Error& error);
/// Returns the sentence for stderr if a claim of this kind could not be created in the namespace `ns`. It begins with
/// message_with_advice(error). If a ResourceQuota allows no more claims, it adds that ended claims count too.
[[nodiscard]] std::string message_with_advice(const Error& error, const core::KindDeclaration& kind,
                                              const std::string& ns);

/// Returns whether the API server refuses spec.lifetime because its CRDs are older than this field.
[[nodiscard]] bool lacks_lifetime(const Error& error);

/// Returns the command that releases a claim. It works outside of the claim's Pod too.
[[nodiscard]] std::string release_command(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                                          const kube::NamespacedName& claim);

}  // namespace konductor::kondctl
