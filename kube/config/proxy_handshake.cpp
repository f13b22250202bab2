// With an HTTP proxy, the client sends CONNECT, and a 2xx response opens the tunnel. SOCKS 5 has up to three exchanges,
// one for each of its States.
//
// In the error messages, "it" is the proxy.
#include "kube/config/proxy_handshake.hpp"

#include "kube/values/base64.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <cstddef>
#include <fmt/format.h>
#include <optional>
#include <system_error>
#include <utility>

namespace konductor::kube {
namespace {

constexpr std::size_t max_head = std::size_t{16} << 10U;
constexpr std::size_t max_error_page_bytes = 2048;

constexpr std::size_t status_begin = 9;  // position of the three digits in "HTTP/1.1 200 OK"
constexpr std::size_t status_end = 12;

constexpr char socks_version = 5;
constexpr char password_auth_version = 1;
constexpr char connect_command = 1;
constexpr char not_allowed_by_rules = 2;  // a status of the reply
// Methods of authentication.
constexpr char no_authentication = 0;
constexpr char by_password = 2;
constexpr char no_acceptable_method = static_cast<char>(0xff);

Error protocol_error(const std::string& why) {
  return {Errc::protocol_violation, why};
}

/// Returns the status of an HTTP/1.x status line, or nothing if the text is not one.
std::optional<int> status_of(std::string_view head) {
  if (!head.starts_with("HTTP/1.") || head.size() < status_end || head[status_begin - 1] != ' ') return std::nullopt;
  int status = 0;
  const auto [end, problem] = std::from_chars(head.data() + status_begin, head.data() + status_end, status);
  if (problem != std::errc{} || end != head.data() + status_end || status < 100) return std::nullopt;
  return status;
}

/// Returns the size of the error page after the head, by Content-Length, but at most max_error_page_bytes.
std::size_t error_page_size(std::string_view head) {
  constexpr std::string_view name = "content-length:";
  while (!head.empty()) {
    const std::size_t end = std::min(head.find("\r\n"), head.size());
    std::string_view line = head.substr(0, end);
    head.remove_prefix(std::min(end + 2, head.size()));
    if (!starts_with_ignoring_case(line, name)) continue;
    line.remove_prefix(name.size());
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    std::size_t size = 0;
    std::from_chars(line.data(), line.data() + line.size(), size);
    return std::min(size, max_error_page_bytes);
  }
  return 0;
}

/// Joins the status line and the error page: "403 Filtered: not on the list".
std::string refusal_message(std::string_view head, std::string_view page) {
  std::string reason = one_line(head.substr(status_begin, head.find("\r\n") - status_begin), 200);
  const std::string more = one_line(page.substr(0, max_error_page_bytes), 300);
  return more.empty() ? reason : reason + ": " + more;
}

std::string_view socks_error_message(char reply) {
  switch (reply) {
    case 1: return "general failure";
    case 2: return "the proxy's rules do not allow it";
    case 3: return "network unreachable";
    case 4: return "host unreachable";
    case 5: return "connection refused";
    case 6: return "time to live expired";
    case 7: return "the proxy does not support CONNECT";
    case 8: return "the proxy does not support this address type";
    default: return "an unknown refusal";
  }
}

/// Encodes a SOCKS address: its type (1: IPv4, 4: IPv6, 3: a name, which the proxy resolves), then its bytes.
std::string socks_address(const std::string& host) {
  std::array<char, 16> raw{};
  if (inet_pton(AF_INET, host.c_str(), raw.data()) == 1) return std::string(1, '\1') + std::string(raw.data(), 4);
  if (inet_pton(AF_INET6, host.c_str(), raw.data()) == 1) return std::string(1, '\4') + std::string(raw.data(), 16);
  const std::string name = host.substr(0, 255);
  return std::string(1, '\3') + static_cast<char>(name.size()) + name;
}

std::string socks_connect_request(const std::string& host, unsigned port) {
  std::string request{socks_version, connect_command, /*reserved=*/0};
  request += socks_address(host);
  request += static_cast<char>(port >> 8U);
  request += static_cast<char>(port & 0xffU);
  return request;
}

std::string socks_password_request(const Proxy& proxy) {
  std::string request(1, password_auth_version);
  request += static_cast<char>(proxy.user.size());
  request += proxy.user;
  request += static_cast<char>(proxy.password.size());
  request += proxy.password;
  return request;
}

/// Returns the size of a whole SOCKS reply. The size is absent if more bytes are needed to know it, and 0 if the type
/// of the address is unknown.
std::optional<std::size_t> reply_size(std::string_view reply) {
  if (reply.size() < 5) return std::nullopt;
  switch (reply[3]) {   // the address type; the reply has 4 bytes, the address, and 2 bytes of a port
    case 1: return 10;  // IPv4
    case 3: return std::size_t{7} + static_cast<unsigned char>(reply[4]);  // a name after its length
    case 4: return 22;                                                     // IPv6
    default: return 0;
  }
}

}  // namespace

std::string proxy_authorization(const Proxy& proxy) {
  if (proxy.user.empty() && proxy.password.empty()) return {};
  return "Basic " + encode_base64(proxy.user + ":" + proxy.password);
}

Error proxy_wants_credentials(const Proxy& proxy, std::string_view reason) {
  const bool was_given = !proxy.user.empty() || !proxy.password.empty();
  if (was_given)
    return {Errc::bad_config, fmt::format("{}; check the user and password in {}", reason, proxy.given_by)};
  return {Errc::bad_config, fmt::format("{}; put USER:PASSWORD@ before the host in {}", reason, proxy.given_by)};
}

ProxyHandshake::ProxyHandshake(Proxy proxy, std::string host, std::uint16_t port, std::string user_agent)
    : proxy_(std::move(proxy)),
      host_(std::move(host)),
      port_(port),
      user_agent_(std::move(user_agent)),
      state_(proxy_.kind == Proxy::Kind::socks5 ? State::socks_method : State::http_response) {}

std::string ProxyHandshake::start() const {
  if (state_ == State::socks_method) {
    // The greeting has the version, the number of methods, and the methods.
    if (has_credentials()) return std::string{socks_version, 2, no_authentication, by_password};
    return std::string{socks_version, 1, no_authentication};
  }
  const std::string authority = with_brackets(host_) + ":" + std::to_string(port_);
  std::string request =
      "CONNECT " + authority + " HTTP/1.1\r\nHost: " + authority + "\r\nUser-Agent: " + user_agent_ + "\r\n";
  const std::string authorization = proxy_authorization(proxy_);
  if (!authorization.empty()) request += "Proxy-Authorization: " + authorization + "\r\n";
  return request + "\r\n";
}

Result<ProxyHandshake::Step> ProxyHandshake::feed(std::string_view bytes) {
  unread_.append(bytes);
  return state_ == State::http_response ? feed_http(/*ended=*/false) : feed_socks();
}

Result<ProxyHandshake::Step> ProxyHandshake::end() {
  // If the head of a refusal has arrived, report the refusal with as much of its error page as there is.
  if (state_ == State::http_response && unread_.contains("\r\n\r\n")) return feed_http(/*ended=*/true);
  return std::unexpected(Error{Errc::unavailable, "it closed the connection without an answer"});
}

Error ProxyHandshake::refused(int status, std::string_view reason) const {
  const std::string message = "it refused the tunnel: " + std::string(reason);
  if (status == 407) return proxy_wants_credentials(proxy_, message);
  if (status == 403) return {Errc::forbidden, message};
  if (status >= 500 && status <= 599) return {Errc::unavailable, message};
  return {Errc::bad_config, message + " (is this a proxy?)"};
}

Result<ProxyHandshake::Step> ProxyHandshake::feed_http(bool ended) {
  const std::string_view all = unread_;
  // The first bytes may be only a part of the prefix, such as "HT".
  constexpr std::string_view http_prefix = "HTTP/1.";
  const bool may_be_http = all.starts_with(http_prefix) || http_prefix.starts_with(all);
  const std::size_t head_end = all.find("\r\n\r\n");
  if (!may_be_http || (head_end == std::string_view::npos && all.size() > max_head))
    return std::unexpected(protocol_error("its answer is not HTTP: " + kube::quoted(all)));
  if (head_end == std::string_view::npos) return Step();  // an empty Step asks for more bytes
  const std::string_view head = all.substr(0, head_end);
  const std::string_view page = all.substr(head_end + 4);
  const auto status = status_of(head);
  if (!status) return std::unexpected(protocol_error("its answer is not HTTP: " + kube::quoted(head)));
  if (*status >= 200 && *status <= 299) {
    // The server sends nothing before the client does.
    if (!page.empty()) return std::unexpected(protocol_error("it sent more than its answer"));
    return Step{{}, /*done=*/true};
  }
  // Wait for the error page of the refusal, so that the message can quote the page.
  if (!ended && page.size() < error_page_size(head)) return Step();
  return std::unexpected(refused(*status, refusal_message(head, page)));
}

Result<ProxyHandshake::Step> ProxyHandshake::feed_socks() {
  const std::string connect = socks_connect_request(host_, port_);
  const char expected_version = state_ == State::socks_auth ? password_auth_version : socks_version;
  if (!unread_.empty() && unread_[0] != expected_version)
    return std::unexpected(protocol_error("its answer is not SOCKS 5: " + kube::quoted(unread_)));
  if (unread_.size() < 2) return Step();
  const char code_byte = unread_[1];  // the chosen method, or a status where 0 is success
  if (state_ == State::socks_method) {
    unread_.erase(0, 2);
    if (code_byte == no_authentication) {
      state_ = State::socks_reply;
      return Step{connect, /*done=*/false};
    }
    if (code_byte == by_password && has_credentials()) {
      state_ = State::socks_auth;
      return Step{socks_password_request(proxy_), /*done=*/false};
    }
    if (code_byte != no_acceptable_method)
      return std::unexpected(protocol_error("it requires an authentication method that was not offered"));
    return std::unexpected(proxy_wants_credentials(proxy_, "it accepts none of the offered authentication methods"));
  }
  if (state_ == State::socks_auth) {
    unread_.erase(0, 2);
    if (code_byte != 0) return std::unexpected(proxy_wants_credentials(proxy_, "it refused the user and password"));
    state_ = State::socks_reply;
    return Step{connect, /*done=*/false};
  }
  if (code_byte != 0) {
    const Errc code = code_byte == not_allowed_by_rules ? Errc::forbidden : Errc::unavailable;
    return std::unexpected(Error{code, "it could not connect: " + std::string(socks_error_message(code_byte))});
  }
  const auto size = reply_size(unread_);
  if (!size || unread_.size() < *size) return Step();
  if (*size == 0 || unread_.size() > *size)
    return std::unexpected(protocol_error("it sent something other than a reply of SOCKS 5"));
  return Step{{}, /*done=*/true};
}

}  // namespace konductor::kube
