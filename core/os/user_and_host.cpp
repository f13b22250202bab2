#include "os/user_and_host.hpp"

#include <array>
#include <unistd.h>

namespace konductor::io {

std::string user_name(const Environment& environment) {
  const std::string name = environment.variable("USER").value_or("");
  return name.empty() ? "uid" + std::to_string(geteuid()) : name;
}

std::string host_name() {
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return "localhost";
  return name.data();
}

}  // namespace konductor::io
