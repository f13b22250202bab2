#pragma once

#include "kube/values/error.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns 128 bits from the kernel's random source, as hexadecimal digits.
[[nodiscard]] Result<std::string> new_secret();

}  // namespace konductor::kondctl
