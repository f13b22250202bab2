#pragma once

#include "core/model/kind.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Explains a kind, or one of its fields ("widget.spec.size"), like `kubectl explain`. It needs no cluster, because the
/// plugin has the schema. The error is Errc::bad_config if there is no such kind or field.
[[nodiscard]] Result<std::string> explain(std::span<const core::KindDeclaration> kinds, const std::string& path);

/// Breaks a description into indented lines.
[[nodiscard]] std::string wrapped_description(const std::string& text);

}  // namespace konductor::kondctl
