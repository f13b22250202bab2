#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <string>

namespace konductor::kondctl {

/// The environment variable that overrides the namespace of the operator's leader election Leases.
inline constexpr const char* operator_ns_variable = "KONDUCTOR_OPERATOR_NAMESPACE";

/// Returns advice for a claim that requests more units than the primitive's limit.
[[nodiscard]] std::string over_limit_advice(const core::KindDeclaration& kind);

/// Returns the error's message and, if the CRDs are missing or too old, the command that installs them.
[[nodiscard]] std::string message_with_advice(const Error& error);
/// The same, for a failed create of a claim in `ns`. If a ResourceQuota is full, adds that ended claims count too.
[[nodiscard]] std::string message_with_advice(const Error& error, const core::KindDeclaration& kind,
                                              const std::string& ns);

/// Returns the command that releases a claim. It works outside of the claim's Pod too.
[[nodiscard]] std::string release_command(const core::KindDeclaration& kind, const kube::NamespacedName& primitive,
                                          const kube::NamespacedName& claim);

}  // namespace konductor::kondctl
