#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

/// Returns the texts of the API server's warnings in the value of a Warning header (RFC 7234 5.5), such as `299 -
/// "text"`. A header may have several, with commas between them. Other codes than 299 are about caches, and are left
/// out. If a part cannot be read, it and the rest are left out too. The texts are as the server sent them: not safe for
/// a terminal.
std::vector<std::string> warnings_in(std::string_view header);

}  // namespace konductor::kube
