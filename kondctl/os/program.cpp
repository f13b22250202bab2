#include "kondctl/os/program.hpp"

#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"
#include "kube/values/text.hpp"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fmt/format.h>
#include <sstream>
#include <system_error>
#include <unistd.h>

namespace konductor::kondctl {
namespace {

/// Returns the errno with which exec() would refuse the file, or 0.
int exec_errno(const std::filesystem::path& file) {
  if (access(file.c_str(), X_OK) != 0) return errno;
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) ? 0 : EACCES;
}

int exec_errno_on_path(const std::string& name) {
  // An empty entry of PATH means the current directory. The added colon makes getline() return it at the end too.
  std::istringstream directories(kube::system_environment().variable("PATH").value_or("/bin:/usr/bin") + ":");
  int code = ENOENT;
  for (std::string directory; code != 0 && std::getline(directories, directory, ':');) {
    const std::filesystem::path file = std::filesystem::path(directory) / name;
    if (access(file.c_str(), F_OK) == 0) code = exec_errno(file);
  }
  return code;
}

}  // namespace

Result<void> check_program(const std::string& program) {
  const bool is_name = !program.empty() && !program.contains('/');
  const int code = is_name ? exec_errno_on_path(program) : exec_errno(program);
  if (code == 0) return {};
  return std::unexpected(explain_exec_failure(program, code));
}

Error exec_command(std::vector<std::string> argv, const InheritedState& inherited) {
  std::vector<std::string> variables = kube::merged_environment({});
  std::fflush(nullptr);
  const int code = inherited.exec(kube::pointers_to(argv).data(), kube::pointers_to(variables).data());
  return explain_exec_failure(argv.front(), code);
}

Error explain_exec_failure(const std::string& program, int code) {
  std::string why =
      fmt::format("{} could not be run: {}", kube::quoted(program), std::generic_category().message(code));
  if (code != ENOENT) return {Errc::bad_config, why};
  if (program.contains('/') && access(program.c_str(), F_OK) == 0) {
    why += ". The file exists, but not its interpreter: check for Windows line ends, or another C library";
  } else if (program.contains(' ')) {
    why += ". No shell reads the command: give each argument as a word of its own";
  }
  return {Errc::not_found, why};
}

int shell_code_for(const Error& error) {
  constexpr int not_executable = 126;
  constexpr int not_found = 127;
  return error.code == Errc::not_found ? not_found : not_executable;
}

}  // namespace konductor::kondctl
