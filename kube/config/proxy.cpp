#include "kube/config/proxy.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <cstddef>
#include <fmt/format.h>
#include <span>
#include <system_error>
#include <utility>

namespace konductor::kube {
namespace {

struct Address {
  std::array<unsigned char, 16> bytes{};  // an IPv4 address has only the first four
  std::size_t size = 0;                   // 4 or 16
  bool operator==(const Address&) const = default;
};

std::optional<Address> parse_address(const std::string& text) {
  Address address;
  if (inet_pton(AF_INET, text.c_str(), address.bytes.data()) == 1) {
    address.size = 4;
    return address;
  }
  if (inet_pton(AF_INET6, text.c_str(), address.bytes.data()) != 1) return std::nullopt;
  address.size = 16;
  // The IPv4-mapped address ::ffff:10.0.0.1 is 10.0.0.1.
  constexpr std::array<unsigned char, 12> mapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  if (!std::ranges::equal(std::span(address.bytes).first(mapped.size()), mapped)) return address;
  Address ipv4;
  ipv4.size = 4;
  std::ranges::copy(std::span(address.bytes).subspan(mapped.size()), ipv4.bytes.begin());
  return ipv4;
}

bool is_loopback(const Address& address) {
  if (address.size == 4) return address.bytes[0] == 127;
  return address == *parse_address("::1");
}

template <class Number>
std::optional<Number> parse_number(std::string_view text) {
  Number number{};
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || problem != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

bool shares_prefix(const Address& a, const Address& b, std::size_t bits) {
  for (std::size_t bit = 0; bit < bits; ++bit) {
    const auto mask = static_cast<unsigned char>(0x80U >> (bit % 8));
    if (((a.bytes[bit / 8] ^ b.bytes[bit / 8]) & mask) != 0) return false;
  }
  return true;
}

/// Returns whether `address` is in the network `entry`, or nothing if `entry` is not a network.
std::optional<bool> in_network(const std::string& entry, const std::optional<Address>& address) {
  const std::size_t slash = entry.find('/');
  if (slash == std::string::npos) return std::nullopt;
  const auto network = parse_address(entry.substr(0, slash));
  const auto bits = parse_number<std::size_t>(std::string_view(entry).substr(slash + 1));
  if (!network || !bits || *bits > network->size * 8) return std::nullopt;
  return address && address->size == network->size && shares_prefix(*address, *network, *bits);
}

struct Target {
  std::string host;  // in lower case
  std::optional<Address> address;
  std::uint16_t port = 0;
};

/// Returns the position of the colon before the port in "name:80" or "[::1]:80", or npos if the entry has no port.
std::size_t find_port_colon(const std::string& entry) {
  if (entry.starts_with('[')) {
    const std::size_t bracket = entry.find("]:");
    return bracket == std::string::npos ? std::string::npos : bracket + 1;
  }
  // Without brackets, an entry with several colons is an IPv6 address, such as "::1".
  return std::ranges::count(entry, ':') == 1 ? entry.find(':') : std::string::npos;
}

/// Splits an entry of NO_PROXY into host and port. The port is 0 if the entry has none. The port is absent if it is
/// malformed, and the entry then matches nothing.
std::pair<std::string, std::optional<std::uint16_t>> split_port(const std::string& entry) {
  const std::size_t colon = find_port_colon(entry);
  if (colon == std::string::npos) return {entry, std::uint16_t{0}};
  const bool has_brackets = entry.starts_with('[');
  const std::string host = has_brackets ? entry.substr(1, colon - 2) : entry.substr(0, colon);
  const std::string_view port = std::string_view(entry).substr(colon + 1);
  if (port.empty()) return {host, std::uint16_t{0}};
  return {host, parse_number<std::uint16_t>(port)};
}

bool entry_matches(const std::string& entry, const Target& target) {
  if (entry == "*") return true;
  if (const auto inside = in_network(entry, target.address)) return *inside;
  auto [host, port] = split_port(entry);
  if (host.empty() || !port || (*port != 0 && *port != target.port)) return false;
  if (const auto address = parse_address(host)) return target.address == address;
  if (host.starts_with("*.")) host.erase(0, 1);
  if (host.front() == '.') return target.host.ends_with(host);
  return target.host == host || target.host.ends_with("." + host);
}

/// Returns nothing if a % is not followed by two hexadecimal digits.
std::optional<std::string> percent_decode(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at];
      continue;
    }
    unsigned value = 0;
    const std::string_view digits = text.substr(at + 1, 2);
    const auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
    if (digits.size() != 2 || problem != std::errc{} || end != digits.data() + 2) return std::nullopt;
    decoded += static_cast<char>(value);
    at += 2;
  }
  return decoded;
}

/// Returns false if user or password is malformed, or too long for SOCKS.
bool take_credentials(std::string_view text, Proxy& proxy) {
  const std::size_t colon = text.find(':');
  const auto user = percent_decode(text.substr(0, colon));
  const auto password = percent_decode(colon == std::string_view::npos ? std::string_view{} : text.substr(colon + 1));
  if (!user || !password || user->size() > 255 || password->size() > 255) return false;
  proxy.user = *user;
  proxy.password = *password;
  return true;
}

struct Scheme {
  std::string_view prefix;
  Proxy::Kind kind;
  std::uint16_t port;      // the default
  std::string_view shown;  // the prefix in messages
};
constexpr std::array<Scheme, 4> schemes{{{"http://", Proxy::Kind::http, 80, "http://"},
                                         {"https://", Proxy::Kind::https, 443, "https://"},
                                         {"socks5://", Proxy::Kind::socks5, 1080, "socks5://"},
                                         {"socks5h://", Proxy::Kind::socks5, 1080, "socks5://"}}};

}  // namespace

Result<Proxy> parse_proxy_url(std::string_view url, const std::string& given_by) {
  const auto bad_url = [&given_by](const std::string& why) { return Error{Errc::bad_config, given_by + ": " + why}; };
  url = trimmed(url);
  const auto* scheme = std::ranges::find_if(
      schemes, [url](const Scheme& known) { return starts_with_ignoring_case(url, known.prefix); });
  if (scheme == schemes.end()) {
    const std::size_t end = url.find("://");
    if (end != std::string_view::npos) {
      return std::unexpected(bad_url(
          fmt::format("a proxy of the scheme {}; known are http, https and socks5", kube::quoted(url.substr(0, end)))));
    }
    scheme = schemes.begin();
  } else {
    url.remove_prefix(scheme->prefix.size());
  }
  url = url.substr(0, url.find_first_of("/?#"));

  Proxy proxy;
  proxy.kind = scheme->kind;
  proxy.given_by = given_by;
  const std::size_t at = url.rfind('@');
  if (at != std::string_view::npos) {
    if (!take_credentials(url.substr(0, at), proxy))
      return std::unexpected(bad_url("its user and password are malformed or too long"));
    url.remove_prefix(at + 1);
  }
  auto authority = parse_host_port(url, scheme->port);
  if (!authority || authority->port == 0)
    return std::unexpected(bad_url("it is not of the form [http://|https://|socks5://][USER:PASSWORD@]HOST[:PORT]"));
  proxy.host = std::move(authority->host);
  proxy.port = authority->port;
  proxy.origin = std::string(scheme->shown) + with_brackets(proxy.host) + ":" + std::to_string(proxy.port);
  return proxy;
}

bool is_exempt(std::string_view no_proxy, std::string_view host, std::uint16_t port) {
  Target target{in_lower_case(host), parse_address(std::string(host)), port};
  while (!no_proxy.empty()) {
    const std::size_t comma = no_proxy.find(',');
    const std::string entry = in_lower_case(trimmed(no_proxy.substr(0, comma)));
    if (!entry.empty() && entry_matches(entry, target)) return true;
    no_proxy = comma == std::string_view::npos ? std::string_view{} : no_proxy.substr(comma + 1);
  }
  return false;
}

Result<std::optional<Proxy>> proxy_for(const ServerUrl& server, const ProxyVariables& variables) {
  const std::string& url = server.tls ? variables.https_proxy : variables.http_proxy;
  const auto address = parse_address(server.host);
  const bool is_local = in_lower_case(server.host) == "localhost" || (address && is_loopback(*address));
  if (url.empty() || is_local || is_exempt(variables.no_proxy, server.host, server.port)) return std::optional<Proxy>();
  if (!server.tls && variables.cgi) {
    return std::unexpected(
        Error{Errc::bad_config, "HTTP_PROXY is not used where REQUEST_METHOD is set: a web client could have set it"});
  }
  auto proxy = parse_proxy_url(url, server.tls ? "HTTPS_PROXY" : "HTTP_PROXY");
  if (!proxy) return std::unexpected(proxy.error());
  return std::optional<Proxy>(std::move(*proxy));
}

}  // namespace konductor::kube
