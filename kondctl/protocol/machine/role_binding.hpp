#pragma once

#include "kube/values/api_messages.hpp"

#include <string>
#include <string_view>

namespace konductor::kondctl {

inline constexpr std::string_view service_account_prefix = "system:serviceaccount:";

[[nodiscard]] bool is_anonymous(const kube::MissingPermission& permission);  // the API server saw no credentials

/// Returns the kubectl command that binds `role` to the user who lacks the permission. `option` is "--role" or
/// "--clusterrole". The result is empty if the user is anonymous, or if a shell could misread the user's name.
[[nodiscard]] std::string binding_command(const kube::MissingPermission& permission, const std::string& option,
                                          const std::string& role);

}  // namespace konductor::kondctl
