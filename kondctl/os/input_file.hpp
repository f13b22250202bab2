#pragma once

#include "kube/values/error.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Gives `take` a file in pieces, until it returns false. The path "-" is standard input. The error is
/// Errc::bad_config, and its text continues the name of the file.
[[nodiscard]] Result<void> read_in_pieces(const std::string& path, const std::function<bool(std::string_view)>& take);

}  // namespace konductor::kondctl
