#pragma once

#include "kube/values/error.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Passes the file to `take` in chunks, until `take` returns false. The path "-" is standard input. The error is
/// Errc::bad_config, with the message "cannot be read: ...", before which the caller puts the file's name.
[[nodiscard]] Result<void> read_in_pieces(const std::string& path, const std::function<bool(std::string_view)>& take);

}  // namespace konductor::kondctl
