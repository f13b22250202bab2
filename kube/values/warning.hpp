#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

/// Returns the API server's warnings in the value of a Warning header (RFC 7234 5.5), such as `299 - "text"`. A header
/// may have several, with commas between them. Codes other than 299 are about caches, and are skipped. Parsing stops at
/// the first malformed warning. The strings are unescaped, and not safe for a terminal.
std::vector<std::string> warnings_in(std::string_view header);

}  // namespace konductor::kube
