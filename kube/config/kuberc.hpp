#pragma once

#include "kube/values/error.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// kuberc is kubectl's file of preferences. Konductor reads only its policy for credential plugins.
namespace konductor::kube {

/// The commands of the exec plugins that may run. Absent: all may run.
using Allowlist = std::optional<std::vector<std::string>>;

/// Reads the first YAML document that has a policy, whatever its apiVersion. The policy DenyAll gives an empty list. A
/// policy that cannot be read is Errc::bad_config; its message does not name the file.
Result<Allowlist> parse_kuberc(std::string_view text);

/// Returns whether an entry is `command` itself, or resolves to the same path. As in client-go, symlinks are not
/// followed. `locate` returns the path of a command, or an empty string.
[[nodiscard]] bool is_in_allowlist(const std::string& command, const std::vector<std::string>& allowlist,
                                   const std::function<std::string(const std::string&)>& locate);

}  // namespace konductor::kube
