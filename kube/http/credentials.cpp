#include "kube/http/credentials.hpp"

#include "kube/os/clock.hpp"

#include <utility>

namespace konductor::kube {

namespace asio = boost::asio;

Credentials::Credentials(ServerSource server, TokenSource token)
    : server_(std::move(server)), token_(std::move(token)) {}

Result<std::unique_ptr<Credentials>> Credentials::load(const asio::any_io_executor& executor,
                                                       const ClusterAccess& access, const Environment& environment) {
  auto server = ServerSource::load(access, environment, mono_now());
  if (!server) return std::unexpected(server.error());
  // An exec plugin can ask for this description of the cluster (provideClusterInfo).
  ExecCluster cluster;
  cluster.server = access.server_text;
  cluster.tls_server_name = access.tls_server_name;
  cluster.insecure_skip_tls_verify = access.insecure_skip_tls_verify;
  cluster.authority = server->settings().authorities.text;
  cluster.proxy_url = access.proxy_text;
  cluster.config = access.exec_config;
  TokenSource token(access.token, access.token_file, environment.read_file);
  std::unique_ptr<Credentials> credentials(new Credentials(std::move(*server), std::move(token)));
  if (access.exec) {
    credentials->plugin_ = access.exec;
    credentials->exec_ = std::make_unique<ExecSource>(executor, *access.exec, cluster, environment.terminal_access);
  }
  return credentials;
}

asio::awaitable<Result<Credentials::Snapshot>> Credentials::current(MonoTime until, WallTime now) {
  Snapshot snapshot;
  if (exec_) {
    auto from_plugin = co_await exec_->get(until, now);
    if (!from_plugin) co_return std::unexpected(from_plugin.error());
    const auto applied = server_.use_plugin_certificate(**from_plugin, *plugin_, mono_now());
    if (!applied) {
      exec_->discard(*from_plugin, applied.error());
      co_return std::unexpected(applied.error());
    }
    snapshot.from_plugin = std::move(*from_plugin);
    if (!snapshot.from_plugin->token.empty()) snapshot.authorization = "Bearer " + snapshot.from_plugin->token;
  } else {
    auto authorization = token_.authorization(mono_now());
    if (!authorization) co_return std::unexpected(authorization.error());
    snapshot.authorization = std::move(*authorization);
  }
  snapshot.server = server_.server(mono_now());
  co_return snapshot;
}

bool Credentials::renew(const Snapshot& refused, Rejected why) {
  const bool tls_files_changed = server_.renew(refused.server, mono_now());
  if (why == Rejected::server) return tls_files_changed;
  if (exec_) return exec_->refuse(refused.from_plugin, mono_now()) || tls_files_changed;
  return token_.renew(refused.authorization, mono_now()) || tls_files_changed;
}

void Credentials::close() {
  if (exec_) exec_->close();
}

}  // namespace konductor::kube
