#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// Decodes RFC 4648 section 4, with padding. Skips white space, which YAML blocks have. Returns nothing if malformed.
std::optional<std::string> decode_base64(std::string_view text);

/// Encodes by RFC 4648 section 4, with padding, on one line.
std::string encode_base64(std::string_view bytes);

/// Decodes RFC 4648 section 5 without padding, as JWTs have it.
std::optional<std::string> decode_base64url(std::string_view text);

}  // namespace konductor::kube
