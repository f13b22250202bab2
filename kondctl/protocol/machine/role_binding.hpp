#pragma once

#include "kube/values/api_messages.hpp"

#include <string>
#include <string_view>

namespace konductor::kondctl {

inline constexpr std::string_view service_account_prefix = "system:serviceaccount:";

/// Returns whether the API server saw no credentials.
[[nodiscard]] bool is_anonymous(const kube::MissingPermission& right);

/// Returns the command that binds a role to the user who lacks the right. `option` is "--role" or "--clusterrole".
/// The result is empty if the user is nobody, or if a shell could misread the user's name.
[[nodiscard]] std::string binding_command(const kube::MissingPermission& right, const std::string& option,
                                          const std::string& role);

}  // namespace konductor::kondctl
