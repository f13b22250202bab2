#pragma once

#include "base/error.hpp"
#include "kube/resource.hpp"
#include "model/kind.hpp"

#include <string>

namespace konductor::kondctl {

/// Advice for users who ask for more than the limit.
inline constexpr const char* exceeding_advice = "ask for less, or have the limit raised first";

/// Returns the sentence for stderr: the text of the error and, if the CRDs are missing or too old, how to install them.
[[nodiscard]] std::string sentence_for(const Error& error);
/// Returns the sentence for stderr if a claim of this kind could not be created in the namespace `ns`. It begins with
/// sentence_for(error). If a ResourceQuota allows no more claims, it adds that ended claims count too.
[[nodiscard]] std::string sentence_for(const Error& error, const runtime::KindDeclaration& kind, const std::string& ns);

/// Returns whether the API server refuses spec.lifetime because its CRDs are older than this field.
[[nodiscard]] bool lacks_lifetime(const Error& error);

/// Returns the command that releases a claim. It works outside of the claim's Pod too.
[[nodiscard]] std::string release_command(const runtime::KindDeclaration& kind, const kube::NamespacedName& primitive,
                                          const kube::NamespacedName& claim);

}  // namespace konductor::kondctl
