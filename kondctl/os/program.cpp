#include "kondctl/os/program.hpp"

#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"
#include "kube/values/text.hpp"

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <unistd.h>

namespace konductor::kondctl {
namespace {

/// Returns the errno with which exec() would refuse the file, or 0.
int refusal_of_exec(const std::filesystem::path& file) {
  if (access(file.c_str(), X_OK) != 0) return errno;
  std::error_code unread;
  return std::filesystem::is_regular_file(file, unread) ? 0 : EACCES;
}

int refusal_on_path(const std::string& name) {
  std::istringstream folders(kube::system_environment().variable("PATH").value_or("/bin:/usr/bin") + ":");
  int refusal = ENOENT;
  for (std::string folder; refusal != 0 && std::getline(folders, folder, ':');) {
    const std::filesystem::path file = std::filesystem::path(folder) / name;
    if (access(file.c_str(), F_OK) == 0) refusal = refusal_of_exec(file);
  }
  return refusal;
}

}  // namespace

Result<void> check_program(const std::string& word) {
  const bool is_name = !word.empty() && word.find('/') == std::string::npos;
  const int refusal = is_name ? refusal_on_path(word) : refusal_of_exec(word);
  if (refusal == 0) return {};
  return why_not_run(word, refusal);
}

Error exec_command(std::vector<std::string> words, const InheritedState& inheritance) {
  std::vector<std::string> variables = kube::merged_environment({});
  std::fflush(nullptr);
  const int code = inheritance.exec(kube::pointers_to(words).data(), kube::pointers_to(variables).data());
  return why_not_run(words.front(), code);
}

Error why_not_run(const std::string& word, int code) {
  std::string why = kube::quoted(word) + " could not be run: " + std::generic_category().message(code);
  if (code != ENOENT) return {Errc::bad_config, why};
  if (word.find('/') != std::string::npos && access(word.c_str(), F_OK) == 0) {
    why += ". The file exists, but not its interpreter: check for Windows line ends, or another C library";
  } else if (word.find(' ') != std::string::npos) {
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
