#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::core {

/// Compresses by RFC 1952, so that `zcat` can read the result.
[[nodiscard]] std::string gzip(std::string_view text);

/// Returns nothing if the bytes are damaged, or if the text is longer than `max_size`. Reads only a single member
/// without optional headers, as gzip() and `gzip -n` write it.
[[nodiscard]] std::optional<std::string> gunzip(std::string_view bytes, std::size_t max_size);

}  // namespace konductor::core
