#pragma once

#include "kube/values/error.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// kubectl's file of preferences. Only its policy for credential plugins counts here.
namespace konductor::kube {

/// The commands of the exec plugins that may run. Absent: all may run.
using Allowlist = std::optional<std::vector<std::string>>;

/// Reads the first YAML document that has a policy, whatever its apiVersion. The policy DenyAll gives an empty list. A
/// policy that cannot be read is Errc::bad_config; its message does not name the file.
Result<Allowlist> parse_kuberc(std::string_view text);

/// Returns whether an entry is `command` itself, or stands for the same path. As in client-go, links are not followed.
/// `locate` returns the path that a command stands for, or an empty string.
[[nodiscard]] bool is_in_allowlist(const std::string& command, const std::vector<std::string>& allowlist,
                                   const std::function<std::string(const std::string&)>& locate);

}  // namespace konductor::kube
