#pragma once

#include "core/loader/declarations.hpp"
#include "kube/values/error.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::core {

/// Encodes a plugin's declarations, or why it is refused, in the child process that has opened the plugin.
std::string write_declaration(const Result<PluginDeclaration>& declaration);

/// Returns nothing if the bytes are malformed. Each function that a kind had is a placeholder, which fails.
std::optional<Result<PluginDeclaration>> read_declaration(std::string_view bytes);

}  // namespace konductor::core
