#include "kube/http/kube_client.hpp"

#include "kube/client/exact_time.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/this_coro.hpp>

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

constexpr int status_ok = 200;
constexpr int status_unauthorized = 401;
constexpr int status_throttled = 429;

}  // namespace

Result<std::unique_ptr<KubeClient>> KubeClient::create(const asio::any_io_executor& executor,
                                                       const ClusterAccess& access, const Environment& environment,
                                                       TransportSettings settings) {
  auto credentials = Credentials::load(executor, access, environment);
  if (!credentials) return std::unexpected(credentials.error());
  settings.path_prefix = access.server.base_path;
  return std::unique_ptr<KubeClient>(new KubeClient(executor, std::move(*credentials), std::move(settings)));
}

std::unique_ptr<KubeClient> KubeClient::sibling(const asio::any_io_executor& executor, std::size_t connections) const {
  TransportSettings settings = settings_;
  settings.max_connections = connections;
  settings.expects_stream = false;
  std::unique_ptr<KubeClient> other(new KubeClient(executor, credentials_, std::move(settings)));
  other->clock_ = clock_;
  return other;
}

KubeClient::KubeClient(const asio::any_io_executor& executor, std::shared_ptr<Credentials> credentials,
                       TransportSettings settings)
    : transport_(std::make_unique<HttpTransport>(executor, credentials->server(), settings)),
      credentials_(std::move(credentials)),
      origin_(credentials_->server()->origin),
      settings_(std::move(settings)) {}
KubeClient::~KubeClient() = default;

asio::awaitable<Result<Credentials::Snapshot>> KubeClient::current_credentials(MonoTime until) {
  auto snapshot = co_await credentials_->current(until, now().server);
  if (snapshot) transport_->use(snapshot->server);
  co_return snapshot;
}

bool KubeClient::renew_after_tls_error(const Credentials::Snapshot& used, const Error& error) {
  // `error` comes from the transport, so no response arrived. TLS reports a refused client certificate as
  // Errc::unauthorized, and a server certificate that cannot be verified as Errc::bad_config.
  if (error.code == Errc::unauthorized) return credentials_->renew(used, Credentials::Rejected::client);
  return error.code == Errc::bad_config && credentials_->renew(used, Credentials::Rejected::server);
}

void KubeClient::record_response(const Response& response, MonoTime sent) {
  clock_->learn(response.date, sent, mono_now());
  if (response.status == status_throttled) ++throttled_;
  if (throttled_transport_ != nullptr) throttled_transport_->adapt_to(response);
  if (!on_warning_) return;
  for (const std::string& warning : response.warnings) on_warning_(warning);
}

std::optional<Error> KubeClient::check_transient_refusal(const Request& request, const Response& response) {
  if (!refusals_) return std::nullopt;
  const auto refusal = refusals_->on_response(request, response, mono_now());
  if (!refusal) return std::nullopt;
  if (on_warning_ && refusal->warning) on_warning_(*refusal->warning);
  return refusal->error;
}

void KubeClient::on_disconnect() {
  if (refusals_) refusals_->on_disconnect(mono_now());
}

asio::awaitable<void> KubeClient::log_in(MonoTime until) {
  // Only the side effect matters: current() runs the exec plugin, and caches its credential.
  [[maybe_unused]] const auto snapshot = co_await credentials_->current(until, now().server);
}

asio::awaitable<Result<Response>> KubeClient::send(const Request& request, Duration deadline) {
  co_await asio::this_coro::throw_if_cancelled(false);
  const auto until = mono_now() + deadline;
  for (bool is_retry = false;; is_retry = true) {
    const auto used = co_await current_credentials(until);
    if (!used) co_return std::unexpected(used.error());
    const MonoTime sent = mono_now();
    auto response = co_await transport_->send(request, used->authorization, until - sent);
    if (response) record_response(*response, sent);
    if (!is_retry) {
      const bool got_401 = response && response->status == status_unauthorized;
      if (got_401 && credentials_->renew(*used, Credentials::Rejected::client)) continue;
      if (!response && renew_after_tls_error(*used, response.error())) continue;
    }
    if (!response) {
      on_disconnect();
    } else if (auto error = check_transient_refusal(request, *response)) {
      response = std::unexpected(std::move(*error));
    }
    co_return response;
  }
}

/// Wraps the caller's sink to hide two kinds of response from it. A 401 is retried once if the credentials have
/// changed. A temporary refusal is returned as an Error.
asio::awaitable<Result<void>> KubeClient::stream(const Request& request, const StreamSink& sink, Duration idle) {
  co_await asio::this_coro::throw_if_cancelled(false);
  for (bool is_retry = false;; is_retry = true) {
    const auto used = co_await current_credentials(mono_now() + idle);
    if (!used) co_return std::unexpected(used.error());
    bool try_again = false;
    std::optional<int> status;  // absent: no response came
    std::optional<Error> temporary_refusal;
    const MonoTime sent = mono_now();
    StreamSink filtering_sink = sink;
    filtering_sink.on_response = [&](const Response& response) {
      status = response.status;
      record_response(response, sent);
      const bool is_first_401 = response.status == status_unauthorized && !is_retry;
      try_again = is_first_401 && credentials_->renew(*used, Credentials::Rejected::client);
      if (try_again) return;
      temporary_refusal = check_transient_refusal(request, response);
      if (!temporary_refusal) sink.on_response(response);
    };
    auto ended = co_await transport_->stream(request, used->authorization, filtering_sink, idle);
    if (temporary_refusal) co_return std::unexpected(*temporary_refusal);
    const bool was_stopped = !ended && ended.error().code == Errc::cancelled;
    const bool was_refused = status && *status != status_ok;
    // If the stream never opened, or ended by itself, the server may be restarting.
    if (!was_refused && !was_stopped) on_disconnect();
    if (!ended && !status && !is_retry) try_again = renew_after_tls_error(*used, ended.error());
    if (!try_again) co_return ended;
  }
}

void KubeClient::close() {
  credentials_->close();
  transport_->close();
}

std::optional<std::string> KubeClient::find_delay_warning() const {
  return credentials_->find_delay_warning(mono_now());
}

Now KubeClient::now() {
  const auto mono = mono_now();
  return {.mono = mono, .server = clock_->now(mono, wall_now())};
}

Now KubeClient::exact_now() {
  return with_exact_time(now(), wall_now());
}

}  // namespace konductor::kube
