#pragma once

#include "kondctl/why/views/feed.hpp"

#include <string>
#include <string_view>

/// The HTTP handler of `kondctl dashboard`, without its sockets.
namespace konductor::kondctl {

struct SiteResponse {
  int status = 200;
  std::string body;
  std::string content_type = "text/plain; charset=utf-8";
};

/// Each response has these headers. The page can exchange data only with kondctl, and cannot turn a string into HTML.
inline constexpr std::string_view site_headers =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'\r\n"
    "Referrer-Policy: no-referrer\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n"
    "Cache-Control: no-store\r\n";

struct SiteRequest {
  std::string_view host;
  std::string_view path;
  std::string_view query;
};

/// All paths begin with /SECRET/, which keeps other users of the machine out. The check of the Host header prevents DNS
/// rebinding, in which a foreign web page makes its name point to 127.0.0.1.
[[nodiscard]] SiteResponse site_response(const SiteRequest& request, std::string_view secret, const Feed& feed,
                                         const LiveGraph& live);

}  // namespace konductor::kondctl
