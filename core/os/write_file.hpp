#pragma once

#include <string>
#include <string_view>
#include <system_error>

namespace konductor::io {

/// Writes a file, in place of an earlier one. Returns the reason if that failed: half of the text may be written then.
[[nodiscard]] std::error_code write_file(const std::string& path, std::string_view text);

}  // namespace konductor::io
