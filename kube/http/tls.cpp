#include "kube/http/tls.hpp"

#include "kube/http/pem.hpp"
#include "kube/http/system_authorities.hpp"
#include "kube/os/asio_results.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/base64.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <openssl/decoder.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <cstdint>
#include <ctime>
#include <fmt/format.h>
#include <pthread.h>
#include <system_error>
#include <thread>
#include <variant>

namespace konductor::kube {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

/// The TLS session ticket of the last full handshake, for resumption. Tickets of resumed handshakes are not kept, so
/// the server's certificate is verified again at least once in `lifetime`.
class SessionTicket {
 public:
  /// Call this before the handshake. Returns whether there was a ticket.
  bool offer(SSL* connection) const {
    if (!session_ || mono_now() >= until_) return false;
    const Copy copy(SSL_SESSION_dup(session_.get()), SSL_SESSION_free);
    return copy && SSL_set_session(connection, copy.get()) == 1;
  }

  /// Call this after the first read, because TLS 1.3 sends tickets after the handshake. TLS 1.2 would resume without a
  /// new key exchange, so its sessions are not kept.
  void keep(const SSL* connection) {
    const SSL_SESSION* const session = SSL_get_session(connection);
    if (server_rejects_tickets_ || SSL_version(connection) < TLS1_3_VERSION) return;
    const bool was_full_handshake = SSL_session_reused(connection) != 1;
    if (!was_full_handshake || SSL_SESSION_is_resumable(session) != 1) return;
    // A resumed handshake does not verify certificates, so keep no ticket if one of the server's expires soon.
    std::time_t must_be_valid_until = std::chrono::system_clock::to_time_t(wall_now() + min_validity);
    const auto* const chain = SSL_get0_verified_chain(connection);
    for (int i = 0; i < sk_X509_num(chain); ++i) {
      if (X509_cmp_time(X509_get0_notAfter(sk_X509_value(chain, i)), &must_be_valid_until) <= 0) return;
    }
    session_.reset(SSL_SESSION_dup(session));
    until_ = mono_now() + lifetime;
  }

  /// Call this if a handshake with the ticket has failed. A misconfigured server answers each ticket with an alert.
  void drop(const error_code& failure) {
    session_.reset();
    // After a TLS error, keep no further tickets. A network error says nothing about the server.
    server_rejects_tickets_ = server_rejects_tickets_ || failure.category() == asio::error::get_ssl_category();
  }

 private:
  /// Sessions are copied, because OpenSSL invalidates the original if a connection closes without a TLS shutdown.
  using Copy = std::unique_ptr<SSL_SESSION, decltype(&SSL_SESSION_free)>;
  static constexpr std::chrono::minutes lifetime{10};
  static constexpr std::chrono::hours min_validity{24};

  Copy session_{nullptr, SSL_SESSION_free};
  MonoTime until_;
  bool server_rejects_tickets_ = false;
};

}  // namespace

class TlsContext {
 public:
  TlsContext() : context(asio::ssl::context::tls_client) {}
  asio::ssl::context context;
  std::string server_name;
  std::string authorities;  // field and file that they come from, for messages
  bool insecure = false;
  SessionTicket ticket;
};

namespace {

std::jthread& warm_up_thread() {
  static std::jthread thread;
  return thread;
}

void join_warm_up() {
  if (warm_up_thread().joinable()) warm_up_thread().join();
}

void start_openssl() {
  // TLS fetches its ciphers from the providers. So skip the legacy table of all ciphers, which takes a tenth of
  // OpenSSL's startup time.
  // Without NO_ATEXIT, an exit() of the main thread would free OpenSSL while this thread uses it.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ADD_ALL_CIPHERS | OPENSSL_INIT_NO_ATEXIT, nullptr);
  SSL_CTX_free(SSL_CTX_new(TLS_client_method()));
}

bool is_ip_literal(const std::string& host) {
  error_code not_literal;
  asio::ip::make_address(host, not_literal);
  return !not_literal;
}

/// Without this, OpenSSL would ask at the terminal for the password of an encrypted key.
int no_password(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*data*/) {
  return -1;
}

/// Trusts the CAs that OpenSSL finds on this system, and those that kubectl finds. A broken certificate is skipped.
void load_system_authorities(SSL_CTX* context) {
  const Environment environment = system_environment();
  SSL_CTX_set_default_verify_dir(context);
  std::string bundle = environment.variable("SSL_CERT_FILE").value_or("");
  if (bundle.empty()) bundle = X509_get_default_cert_file();
  // OpenSSL refuses the whole file if one block is broken. The bundle then does not count as loaded, so the loop below
  // does not skip its certificates.
  if (SSL_CTX_load_verify_file(context, bundle.c_str()) != 1) bundle.clear();
  for (const std::string& base64 : system_authorities(environment, bundle)) {
    const std::string der = decode_base64(base64).value_or("");
    const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
    X509* const certificate = d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
    if (certificate != nullptr) X509_STORE_add_cert(SSL_CTX_get_cert_store(context), certificate);
    X509_free(certificate);
  }
  ERR_clear_error();
}

error_code load_authorities(asio::ssl::context& context, const TlsSettings& settings) {
  error_code failed;
  // Like Go, trust a given CA even if it is not a root. A company's CA may have signed the cluster's.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  if (settings.authorities.text.empty() || settings.system_too) load_system_authorities(context.native_handle());
  if (!settings.authorities.text.empty())
    context.add_certificate_authority(asio::buffer(settings.authorities.text), failed);
  return failed;
}

// The error for PEM whose BEGIN and END lines are valid, but whose content is not.
Error unreadable_pem(const NamedPem& pem, const error_code& code) {
  return Error{
      Errc::bad_config,
      fmt::format(
          "{}: {} was found, but its content cannot be read (OpenSSL: {}); check that it is complete and unchanged",
          pem.name, pem_blocks(pem.text), code.message())};
}

bool is_mismatch(const error_code& code) {
  const auto value = static_cast<unsigned long>(code.value());
  const int reason = ERR_GET_REASON(value);
  return ERR_GET_LIB(value) == ERR_LIB_X509 &&
         (reason == X509_R_KEY_VALUES_MISMATCH || reason == X509_R_KEY_TYPE_MISMATCH);
}

/// Loads the key at the start of `pem` if it matches the context's certificate, and returns whether it did. Only the
/// decoders for the certificate's type of key are tried, so OpenSSL 3.0 needs a third of the usual time.
bool load_matching_key(SSL_CTX* context, const std::string& pem) {
  const EVP_PKEY* const public_key = X509_get0_pubkey(SSL_CTX_get0_certificate(context));
  EVP_PKEY* key = nullptr;
  OSSL_DECODER_CTX* const decoder = OSSL_DECODER_CTX_new_for_pkey(
      &key, "PEM", nullptr, EVP_PKEY_get0_type_name(public_key), OSSL_KEYMGMT_SELECT_PRIVATE_KEY, nullptr, nullptr);
  const auto* bytes = reinterpret_cast<const unsigned char*>(pem.data());
  std::size_t size = pem.size();
  const bool is_loaded = decoder != nullptr && OSSL_DECODER_from_data(decoder, &bytes, &size) == 1 &&
                         EVP_PKEY_eq(public_key, key) == 1 && SSL_CTX_use_PrivateKey(context, key) == 1;
  OSSL_DECODER_CTX_free(decoder);
  EVP_PKEY_free(key);
  ERR_clear_error();
  return is_loaded;
}

Result<void> load_identity(asio::ssl::context& context, const NamedPem& certificate, const NamedPem& key) {
  if (certificate.text.empty() && key.text.empty()) return {};
  if (key.text.empty()) {
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format("{}: a client certificate and its key go together, and no client-key is given", certificate.name)});
  }
  if (certificate.text.empty()) {
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format("{}: a client certificate and its key go together, and no client-certificate is given", key.name)});
  }
  error_code failed;
  context.use_certificate_chain(asio::buffer(certificate.text), failed);
  if (failed) return std::unexpected(unreadable_pem(certificate, failed));
  if (load_matching_key(context.native_handle(), key.text)) return {};
  // The fast way has failed. OpenSSL's usual way either loads the key after all, or tells what is wrong with it.
  context.use_private_key(asio::buffer(key.text), asio::ssl::context::pem, failed);
  // OpenSSL compares the key with the certificate only if both have the same type. Otherwise the key silently replaces
  // the certificate, so check explicitly.
  const bool fits = !failed && SSL_CTX_check_private_key(context.native_handle()) == 1;
  if (fits) return {};
  if (!failed || is_mismatch(failed)) {
    return std::unexpected(Error{
        Errc::bad_config,
        fmt::format("{}: this key does not match the certificate, which is from {}", key.name, certificate.name)});
  }
  return std::unexpected(unreadable_pem(key, failed));
}

std::string advice_on_verify_error(long verify_result, const TlsContext& tls) {
  switch (verify_result) {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      if (tls.authorities.empty()) {
        return " (the kubeconfig names no certificate-authority, and this system's CAs do not trust the server: set "
               "certificate-authority to the cluster's CA)";
      }
      return fmt::format(
          " (the certificate-authority does not match the server: get this cluster's CA or kubeconfig again; the one "
          "in use is {})",
          tls.authorities);
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return " (connect by a name that the certificate has as subjectAltName, or set tls-server-name in the kubeconfig "
             "to one; its Common Name does not count)";
    case X509_V_ERR_CERT_NOT_YET_VALID:
    case X509_V_ERR_CERT_HAS_EXPIRED: return " (check the server's certificate and this machine's clock)";
    default: return {};
  }
}

}  // namespace

void warm_up_tls() {
  static bool was_called = false;
  if (was_called) return;
  was_called = true;
  // The warm-up only saves time, so skip it if fork() cannot be made to wait for the thread.
  if (pthread_atfork(join_warm_up, nullptr, nullptr) != 0) return;
  try {
    warm_up_thread() = std::jthread(start_openssl);
  } catch (const std::system_error&) {
    start_openssl();  // a container may allow no further thread
  }
}

Result<std::shared_ptr<TlsContext>> make_tls_context(const TlsSettings& settings) {
  join_warm_up();
  auto tls = std::make_shared<TlsContext>();
  tls->server_name = settings.server_name;
  tls->authorities = settings.authorities.name;
  tls->insecure = settings.insecure;
  SSL_CTX* const native = tls->context.native_handle();
  SSL_CTX_set_min_proto_version(native, TLS1_2_VERSION);
  SSL_CTX_set_default_passwd_cb(native, no_password);
  if (!settings.insecure) {
    if (const error_code failed = load_authorities(tls->context, settings))
      return std::unexpected(unreadable_pem(settings.authorities, failed));
  }
  const auto loaded = load_identity(tls->context, settings.certificate, settings.key);
  if (!loaded) return std::unexpected(loaded.error());
  return tls;
}

class TlsStream::Impl {
 public:
  using Direct = asio::ssl::stream<tcp::socket&>;
  using Nested = asio::ssl::stream<Direct&>;

  Impl(tcp::socket& below, std::shared_ptr<TlsContext> tls)
      : context(std::move(tls)), stream(std::in_place_type<Direct>, below, context->context) {}
  Impl(Direct& below, std::shared_ptr<TlsContext> tls)
      : context(std::move(tls)), stream(std::in_place_type<Nested>, below, context->context) {}

  [[nodiscard]] SSL* native() {
    return std::visit([](auto& over) { return over.native_handle(); }, stream);
  }

  std::shared_ptr<TlsContext> context;
  std::variant<Direct, Nested> stream;
  std::uint64_t reads = 0;  // how many have started
};

namespace {

template <class Stream>
asio::awaitable<error_code> shake_hands(Stream& stream, SessionTicket& ticket) {
  const bool is_offered = ticket.offer(stream.native_handle());
  const auto [code] = co_await stream.async_handshake(asio::ssl::stream_base::client, as_result);
  if (code && is_offered) ticket.drop(code);
  co_return code;
}

/// After a successful read, keeps the stream's TLS session in `ticket`, which is null for all reads but the first.
template <class Stream>
asio::awaitable<std::pair<error_code, std::size_t>> read_from(Stream& stream, std::span<char> buffer,
                                                              SessionTicket* ticket) {
  const auto into = asio::buffer(buffer.data(), buffer.size());
  const auto [code, bytes] = co_await stream.async_read_some(into, as_result);
  if (!code && ticket != nullptr) ticket->keep(stream.native_handle());
  co_return std::pair(code, bytes);
}

/// Fails the handshake if the expected name cannot be set. Otherwise any certificate of the CA would be accepted.
asio::awaitable<error_code> fail_without_name() {
  co_return asio::error::invalid_argument;
}

template <class Stream>
asio::awaitable<error_code> write_to(Stream& stream, std::string_view bytes) {
  const auto from = asio::buffer(bytes.data(), bytes.size());
  const auto [code, written] = co_await asio::async_write(stream, from, as_result);
  co_return code;
}

}  // namespace

TlsStream::TlsStream(tcp::socket& below, std::shared_ptr<TlsContext> context)
    : impl_(std::make_unique<Impl>(below, std::move(context))) {}
TlsStream::TlsStream(TlsStream& below, std::shared_ptr<TlsContext> context)
    : impl_(std::make_unique<Impl>(std::get<Impl::Direct>(below.impl_->stream), std::move(context))) {}
TlsStream::~TlsStream() = default;

asio::awaitable<error_code> TlsStream::handshake(const std::string& host) {
  SSL* const native = impl_->native();
  TlsContext& tls = *impl_->context;
  std::string name = tls.server_name.empty() ? host : tls.server_name;
  if (name.ends_with('.')) name.pop_back();  // certificates omit the final dot of an FQDN, and SNI forbids it
  // Tell OpenSSL which IP address or DNS name the server's certificate must have. Only a DNS name is sent as SNI.
  bool is_name_set = false;
  if (is_ip_literal(name)) {
    const std::string address = name.substr(0, name.find('%'));  // no certificate has a zone
    is_name_set = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(native), address.c_str()) == 1;
  } else {
    // The macro SSL_set_tlsext_host_name() does the same with a C cast.
    SSL_ctrl(native, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, const_cast<char*>(name.c_str()));
    SSL_set_hostflags(native, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
    is_name_set = SSL_set1_host(native, name.c_str()) == 1;
  }
  if (!is_name_set && !tls.insecure) return fail_without_name();
  SSL_set_verify(native, tls.insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  return std::visit([&tls](auto& stream) { return shake_hands(stream, tls.ticket); }, impl_->stream);
}

asio::awaitable<std::pair<error_code, std::size_t>> TlsStream::read_some(std::span<char> buffer) {
  ++impl_->reads;
  // Asio sets a mode that frees OpenSSL's two buffers of 17 KB after each record. That keeps a quiet connection small,
  // but it is an eighth of the cost of a busy watch. So a connection keeps its buffers when it has proved busy.
  constexpr std::uint64_t busy_reads = 16;
  if (impl_->reads == busy_reads) SSL_ctrl(impl_->native(), SSL_CTRL_CLEAR_MODE, SSL_MODE_RELEASE_BUFFERS, nullptr);
  SessionTicket* const ticket = impl_->reads == 1 ? &impl_->context->ticket : nullptr;
  return std::visit([buffer, ticket](auto& stream) { return read_from(stream, buffer, ticket); }, impl_->stream);
}

asio::awaitable<error_code> TlsStream::write(std::string_view bytes) {
  return std::visit([bytes](auto& stream) { return write_to(stream, bytes); }, impl_->stream);
}

std::optional<Error> TlsStream::explain(const error_code& code, const std::string& where) const {
  const long verdict = SSL_get_verify_result(impl_->native());
  const TlsContext& tls = *impl_->context;
  if (!tls.insecure && verdict != X509_V_OK) {
    return Error{Errc::bad_config,
                 fmt::format("{}certificate verify failed: {}{}", where, X509_verify_cert_error_string(verdict),
                             advice_on_verify_error(verdict, tls))};
  }
  if (code.category() == asio::error::get_ssl_category() &&
      ERR_GET_REASON(static_cast<unsigned long>(code.value())) == SSL_R_WRONG_VERSION_NUMBER) {
    return Error{Errc::bad_config, where + "the server does not speak TLS on this port (is its address http://?)"};
  }
  if (code == asio::error::eof || code == asio::ssl::error::stream_truncated)
    return Error{Errc::unavailable, where + "the server closed the connection during the TLS handshake"};
  return std::nullopt;
}

bool is_client_refused(const error_code& code) {
  if (code.category() != asio::error::get_ssl_category()) return false;
  switch (ERR_GET_REASON(static_cast<unsigned long>(code.value()))) {
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA: return true;
    default: return false;
  }
}

bool is_cut(const error_code& code) {
  return code == asio::ssl::error::stream_truncated;
}

}  // namespace konductor::kube
