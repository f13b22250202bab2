#include "kube/http/kube_client.hpp"

#include "kube/client/exact_time.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/this_coro.hpp>

#include <utility>

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

constexpr int status_opened = 200;
constexpr int unauthorized = 401;
constexpr int status_throttled = 429;

}  // namespace

Result<std::unique_ptr<KubeClient>> KubeClient::create(const asio::any_io_executor& executor,
                                                       const ClusterAccess& access, const Environment& environment,
                                                       TransportSettings settings) {
  auto credentials = Credentials::load(executor, access, environment);
  if (!credentials) return credentials.error();
  settings.path_prefix = access.server.base_path;
  return std::unique_ptr<KubeClient>(new KubeClient(executor, std::move(*credentials), std::move(settings)));
}

std::unique_ptr<KubeClient> KubeClient::sibling(const asio::any_io_executor& executor, std::size_t connections) const {
  TransportSettings settings = settings_;
  settings.max_connections = connections;
  settings.expects_stream = false;
  return std::unique_ptr<KubeClient>(new KubeClient(executor, credentials_, std::move(settings)));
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

/// Reloads the credentials after a certificate error. Returns true if they have changed.
bool KubeClient::renew(const Credentials::Snapshot& used, const Error& error) {
  if (error.code == Errc::unauthorized) return credentials_->renew(used, Credentials::Rejected::client);
  return error.code == Errc::bad_config && credentials_->renew(used, Credentials::Rejected::server);
}

/// Updates the clock and the concurrency limit from a response, and reports its warnings.
void KubeClient::learn(const Response& response, MonoTime sent) {
  clock_.learn(response.date, sent, mono_now());
  if (response.status == status_throttled) ++throttled_;
  if (adapting_ != nullptr) adapting_->adapt_to(response);
  if (!on_warning_) return;
  for (const std::string& warning : response.warnings) on_warning_(warning);
}

std::optional<Error> KubeClient::transient_error(const Request& request, const Response& response) {
  const auto refusal = refusals_ ? refusals_->on_response(request, response, mono_now()) : std::nullopt;
  if (!refusal) return std::nullopt;
  if (on_warning_ && !refusal->warning.empty()) on_warning_(refusal->warning);
  return refusal->error;
}

void KubeClient::on_disconnect() {
  if (refusals_) refusals_->on_disconnect(mono_now());
}

asio::awaitable<void> KubeClient::log_in(MonoTime until) {
  [[maybe_unused]] const auto snapshot = co_await credentials_->current(until, now().server);
}

asio::awaitable<Result<Response>> KubeClient::send(const Request& request, Duration deadline) {
  co_await asio::this_coro::throw_if_cancelled(false);
  const auto until = mono_now() + deadline;
  for (bool is_retry = false;; is_retry = true) {
    const auto used = co_await current_credentials(until);
    if (!used) co_return used.error();
    const MonoTime sent = mono_now();
    auto response = co_await transport_->send(request, used->authorization, until - sent);
    if (response) learn(*response, sent);
    const bool accepted = response && response->status != unauthorized;
    const bool renewed =
        !accepted && !is_retry &&
        (response ? credentials_->renew(*used, Credentials::Rejected::client) : renew(*used, response.error()));
    if (renewed) continue;
    if (!response) {
      on_disconnect();
    } else if (auto error = transient_error(request, *response)) {
      response = std::move(*error);
    }
    co_return response;
  }
}

asio::awaitable<Result<void>> KubeClient::stream(const Request& request, const StreamSink& sink, Duration idle) {
  co_await asio::this_coro::throw_if_cancelled(false);
  for (bool is_retry = false;; is_retry = true) {
    const auto used = co_await current_credentials(mono_now() + idle);
    if (!used) co_return used.error();
    bool try_again = false;
    int status = 0;  // 0: no response came
    std::optional<Error> transient;
    const MonoTime sent = mono_now();
    StreamSink inner = sink;
    inner.on_response = [&](const Response& response) {
      status = response.status;
      learn(response, sent);
      try_again =
          response.status == unauthorized && !is_retry && credentials_->renew(*used, Credentials::Rejected::client);
      if (!try_again) transient = transient_error(request, response);
      if (!try_again && !transient) sink.on_response(response);
    };
    auto ended = co_await transport_->stream(request, used->authorization, inner, idle);
    if (transient) co_return *transient;
    const bool was_stopped = !ended && ended.error().code == Errc::cancelled;
    if ((status == 0 || status == status_opened) && !was_stopped) on_disconnect();
    if (!ended && status == 0 && !is_retry) try_again = renew(*used, ended.error());
    if (!try_again) co_return ended;
  }
}

void KubeClient::close() {
  credentials_->close();
  transport_->close();
}

std::string KubeClient::delay() const {
  return credentials_->delay(mono_now());
}

Now KubeClient::now() {
  const auto mono = mono_now();
  return {.mono = mono, .server = clock_.now(mono, wall_now())};
}

Now KubeClient::exact_now() {
  return with_exact_time(now(), wall_now());
}

}  // namespace konductor::kube
