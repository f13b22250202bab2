#include "kondctl/protocol/machine/role_binding.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

namespace konductor::kondctl {

bool is_anonymous(const kube::MissingPermission& permission) {
  return permission.user.empty() || permission.user == "system:anonymous";
}

std::string binding_command(const kube::MissingPermission& permission, const std::string& option,
                            const std::string& role) {
  const std::string& user = permission.user;
  const auto is_shell_safe = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("@.:_-").contains(c);
  };
  if (is_anonymous(permission) || !std::ranges::all_of(user, is_shell_safe)) return {};
  // The binding is named after the user too, because `kubectl create` refuses a second binding of the same name.
  // The exception is a namespace's service account "default", whose binding has only the name of the role.
  const std::string name = user.ends_with(":default") ? role : role + "-" + user.substr(user.rfind(':') + 1);
  std::string subject = "--user=" + user;
  if (user.starts_with(service_account_prefix))
    subject = "--serviceaccount=" + user.substr(service_account_prefix.size());
  if (permission.ns.empty())
    return fmt::format("kubectl create clusterrolebinding {} {}={} {}", name, option, role, subject);
  return fmt::format("kubectl create rolebinding -n {} {} {}={} {}", permission.ns, name, option, role, subject);
}

}  // namespace konductor::kondctl
