#include "kube/config/server_url.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <fmt/format.h>
#include <system_error>

namespace konductor::kube {
namespace {

bool is_host_character(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
}

bool is_address_character(char c) noexcept {
  return is_host_character(c) || c == ':' || c == '%';
}

/// Returns 0 if the text is not a port.
std::uint16_t parse_port(std::string_view text) {
  std::uint16_t port = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), port);
  return problem != std::errc{} || end != text.data() + text.size() ? std::uint16_t{0} : port;
}

std::uint16_t default_port(bool tls) noexcept {
  return tls ? 443 : 80;
}

}  // namespace

Result<ServerUrl> parse_server_url(std::string_view url, std::string_view what) {
  const std::size_t user_end = url.rfind('@');  // the text before it may be a password
  const bool has_user = user_end != std::string_view::npos;
  const std::string_view shown_url = has_user ? url.substr(user_end + 1) : url;
  const std::string prefix = fmt::format("{}: server {}", what, kube::quoted(shown_url));
  if (has_user) return std::unexpected(Error{Errc::bad_config, prefix + ": a user or password in it is not supported"});
  Error malformed = {Errc::bad_config, prefix + " is not of the form https://HOST[:PORT][/PATH]"};
  ServerUrl server;
  server.tls = starts_with_ignoring_case(url, "https://");
  if (!server.tls && !starts_with_ignoring_case(url, "http://"))
    return std::unexpected(Error{Errc::bad_config, prefix + " must start with https:// or http://"});
  url.remove_prefix(url.find("://") + 3);

  const std::size_t slash = url.find('/');
  std::string_view path = slash == std::string_view::npos ? std::string_view{} : url.substr(slash);
  while (path.ends_with('/')) path.remove_suffix(1);
  if (!std::ranges::all_of(path, is_visible_ascii) || path.find_first_of("?#") != std::string_view::npos)
    return std::unexpected(std::move(malformed));
  server.base_path = path;

  auto authority = parse_host_port(url.substr(0, slash), default_port(server.tls));
  if (!authority) return std::unexpected(std::move(malformed));
  if (authority->port == 0)
    return std::unexpected(Error{Errc::bad_config, prefix + " has no port from 1 to 65535 after its ':'"});
  server.host = std::move(authority->host);
  server.port = authority->port;
  return server;
}

std::optional<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port) {
  const bool has_brackets = text.starts_with('[');
  const std::size_t host_end = has_brackets ? text.find(']') : std::min(text.find(':'), text.size());
  if (host_end == std::string_view::npos) return std::nullopt;
  const std::string_view host = has_brackets ? text.substr(1, host_end - 1) : text.substr(0, host_end);
  if (host.empty()) return std::nullopt;
  if (has_brackets) {
    // Only an IPv6 address may have brackets.
    const bool is_ipv6 = host.contains(':') && std::ranges::all_of(host, is_address_character);
    if (!is_ipv6) return std::nullopt;
    text.remove_prefix(host_end + 1);
  } else {
    if (!std::ranges::all_of(host, is_host_character)) return std::nullopt;
    text.remove_prefix(host_end);
  }
  HostPort authority{std::string(host), default_port};
  if (text.empty()) return authority;
  if (text.front() != ':') return std::nullopt;
  authority.port = parse_port(text.substr(1));
  return authority;
}

std::string with_brackets(const std::string& host) {
  return !host.contains(':') ? host : "[" + host + "]";
}

std::string host_header(const ServerUrl& server) {
  // The zone of an IPv6 address is of no use to the server.
  const std::string host = with_brackets(server.host.substr(0, server.host.find('%')));
  return server.port == default_port(server.tls) ? host : host + ":" + std::to_string(server.port);
}

bool starts_with_ignoring_case(std::string_view text, std::string_view lower) noexcept {
  const auto lower_case_of = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return std::ranges::equal(text.substr(0, lower.size()), lower, {}, lower_case_of);
}

}  // namespace konductor::kube
