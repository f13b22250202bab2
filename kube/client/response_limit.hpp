#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <cstddef>
#include <string_view>

namespace konductor::kube {

/// The most bytes of a page that could be smaller. Parsed, a page takes about six times as much memory. 500 Pods fit.
inline constexpr std::size_t most_page_bytes = std::size_t{8} << 20U;

/// Returns after how many bytes a sender gives up the answer to this request. That is `most`, unless the request asks
/// for a page of several objects: a PagedList then asks for fewer.
[[nodiscard]] std::size_t max_response_bytes(const Request& request, std::size_t most);

/// Returns the error of a sender that has given up an answer of the server `origin`.
[[nodiscard]] Error response_too_large(std::string_view origin, std::size_t limit);
/// Returns whether the error came from response_too_large(). Callers may have put words before it.
[[nodiscard]] bool is_too_large(const Error& error);

}  // namespace konductor::kube
