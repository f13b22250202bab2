#pragma once

#include "kube/values/error.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace konductor::kube {

/// PEM text, and its name in errors: the field and the file that it comes from.
struct NamedPem {
  std::string text;
  std::string name;
  bool operator==(const NamedPem&) const = default;
};

struct TlsSettings {
  NamedPem authorities;  // trusted CAs; empty: those of the system
  NamedPem certificate;  // client certificate with its chain; empty: none
  NamedPem key;
  std::string server_name;  // name that the server's certificate must have; empty: the host that we connect to
  bool insecure = false;    // do not verify the server
  bool system_too = false;  // trust the system's CAs too
  bool operator==(const TlsSettings&) const = default;
};

/// Starts OpenSSL on another thread, so that the first make_tls_context() takes less time. That function and fork()
/// wait for the thread. Only the first call has an effect.
void warm_up_tls();

/// The checked and loaded form of TlsSettings, for one server. Its streams resume each other's sessions, so use them on
/// one thread.
class TlsContext;
Result<std::shared_ptr<TlsContext>> make_tls_context(const TlsSettings& settings);

/// The client's end of TLS, over a socket or over the TLS to a proxy. The layer below must outlive it.
class TlsStream {
 public:
  TlsStream(boost::asio::ip::tcp::socket& below, std::shared_ptr<TlsContext> context);
  TlsStream(TlsStream& below, std::shared_ptr<TlsContext> context);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  /// The peer's certificate must be for `host`, unless the settings have a server_name.
  boost::asio::awaitable<boost::system::error_code> handshake(const std::string& host);
  boost::asio::awaitable<std::pair<boost::system::error_code, std::size_t>> read_some(std::span<char> buffer);
  boost::asio::awaitable<boost::system::error_code> write(std::string_view bytes);

  /// Explains a failed handshake, and what to do: the peer's certificate is wrong, or it does not speak TLS. Returns
  /// nothing if the connection itself failed. `where` starts the message.
  [[nodiscard]] std::optional<Error> explain(const boost::system::error_code& code, const std::string& where) const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Returns whether the server refused our certificate. With TLS 1.3 this shows only at the first read.
bool is_client_refused(const boost::system::error_code& code);

/// Returns whether the peer closed the connection without a TLS shutdown.
bool is_cut(const boost::system::error_code& code);

}  // namespace konductor::kube
