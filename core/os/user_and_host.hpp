#pragma once

#include "os/environment.hpp"

#include <string>

namespace konductor::io {

/// Returns the value of the variable USER, or else "uid" and the number of the user.
[[nodiscard]] std::string user_name(const Environment& environment);

/// Returns the name of this machine. In a container this is normally the name of the Pod. Returns "localhost" if it is
/// unknown.
[[nodiscard]] std::string host_name();

}  // namespace konductor::io
