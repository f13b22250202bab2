#include "kondctl/os/secret.hpp"

#include <array>
#include <cerrno>
#include <fmt/format.h>
#include <system_error>
#include <unistd.h>

namespace konductor::kondctl {

Result<std::string> new_secret() {
  std::array<unsigned char, 16> bytes{};
  if (getentropy(bytes.data(), bytes.size()) != 0)
    return std::unexpected(
        Error{Errc::bad_config, "the kernel gives no random numbers: " + std::generic_category().message(errno)});
  std::string digits;
  for (const unsigned char byte : bytes) digits += fmt::format("{:02x}", byte);
  return digits;
}

}  // namespace konductor::kondctl
