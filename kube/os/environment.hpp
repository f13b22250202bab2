#pragma once

#include "kube/values/error.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace konductor::kube {

/// How an exec plugin can reach the user for a login. By default it cannot.
struct TerminalAccess {
  bool can_prompt = false;    // stdin is a terminal, and the plugin may read from it
  bool shows_stderr = false;  // stderr is a terminal, and the plugin writes to it directly, such as a login code
};

/// Environment variables and files. Tests replace them.
struct Environment {
  std::function<std::optional<std::string>(const std::string& name)> variable;
  /// Errc::not_found if there is no such file; any other failure is Errc::bad_config. Reads at most 4 MiB.
  std::function<Result<std::string>(const std::string& path)> read_file;
  TerminalAccess terminal_access;
};

/// Files with tokens, certificates and keys are read again after this time.
constexpr std::chrono::seconds max_credential_age{10};

Environment system_environment();

/// The error names the file and the reason: "read PATH: permission denied". It does not repeat a `path` that looks like
/// the content of a file.
Result<std::string> read_file(const std::string& path);

/// Returns the value of the variable USER, or else "uid" and the number of the user.
[[nodiscard]] std::string user_name(const Environment& environment);

/// Returns the name of this machine, or "localhost" if it is unknown. In a container it is normally the Pod's name.
[[nodiscard]] std::string host_name();

}  // namespace konductor::kube
