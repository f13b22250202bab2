#pragma once

#include "kube/values/error.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

struct ServerUrl {
  bool tls = true;
  std::string host;  // name or address; an IPv6 address without its brackets
  std::uint16_t port = 443;
  std::string base_path;  // "" or "/prefix", without a slash at its end
  bool operator==(const ServerUrl&) const = default;
};

/// Reads "https://host[:port][/prefix]", or http://. An error is Errc::bad_config, and its message begins with `what`.
Result<ServerUrl> parse_server_url(std::string_view url, std::string_view what);

struct HostPort {
  std::string host;  // an IPv6 address without its brackets
  std::uint16_t port = 0;
};

/// Reads "host", "host:6443" or "[::1]:6443". Returns nothing if the host is malformed, and port 0 if the port is.
std::optional<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port);

/// Returns the host as a URL has it: an IPv6 address gets brackets.
std::string with_brackets(const std::string& host);

/// Returns the value of the Host header. The scheme's default port is left out, because gateways that route by name
/// compare the whole text.
std::string host_header(const ServerUrl& server);

bool starts_with_ignoring_case(std::string_view text, std::string_view lower) noexcept;

}  // namespace konductor::kube
