#include "kondctl/client/session.hpp"

#include "kondctl/client/list_pages.hpp"
#include "kondctl/client/missing_role.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/os/name_lock.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kube/http/config_loader.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <csignal>
#include <exception>
#include <fmt/format.h>
#include <random>

namespace konductor::kondctl {
namespace {

constexpr const char* service_account_token = "/var/run/secrets/kubernetes.io/serviceaccount/token";
constexpr const char* service_account_ca = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt";
constexpr kube::Duration max_request_time = std::chrono::seconds{10};
constexpr kube::Duration retry_first = std::chrono::milliseconds{100};
constexpr kube::Duration retry_max = std::chrono::seconds{2};

std::uint64_t random_number() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

ProcessEnvironment read_process_environment(const kube::ClusterAccess& access, const kube::Environment& environment) {
  const auto variable = [&environment](const char* name) { return environment.variable(name).value_or(""); };
  ProcessEnvironment process;
  // The token identifies this Pod only in the cluster that issued it.
  if (access.token_file == service_account_token)
    if (auto token = environment.read_file(access.token_file)) process.token = std::move(*token);
  if (auto ca = environment.read_file(service_account_ca)) process.own_ca = std::move(*ca);
  process.cluster_ca = access.ca.data;
  if (!process.own_ca.empty() && !access.ca.file.empty())  // outside of Pods there is nothing to compare with
    if (auto ca = environment.read_file(access.ca.file)) process.cluster_ca = std::move(*ca);
  process.pod_name = variable("POD_NAME");
  process.pod_namespace = variable("POD_NAMESPACE");
  process.pod_uid = variable("POD_UID");
  process.user = kube::user_name(environment);
  process.host = kube::host_name();
  if (!process.token.empty() || !process.pod_uid.empty())
    if (auto mounts = environment.read_file("/proc/self/mountinfo")) process.mounts = std::move(*mounts);
  if (auto id = environment.read_file("/proc/sys/kernel/random/boot_id"))
    process.boot_id = id->substr(0, id->find('\n'));
  process.network = NameLock::scope();
  process.random = random_number();
  return process;
}

}  // namespace

Session::Session(std::shared_ptr<Cluster> cluster, const GlobalOptions& its_global, const ActionOptions& its_options,
                 Console& its_console, kube::MonoTime start)
    : cluster_(std::move(cluster)),
      global(its_global),
      options(its_options),
      console(its_console),
      started(start),
      io(cluster_->io),
      client(cluster_->client.get()),
      ns_(global.ns) {
  if (const auto reason = find_reason_to_ignore_pod(cluster_->process_environment); reason && !options.claim.holder)
    console.note(*reason);
  // --holder makes kondctl ignore the Pod, and so can change which primitive a name means.
  if (!ns_.empty()) return;
  const auto holder = identity();
  ns_ = holder && !holder->pod_namespace.empty() ? holder->pod_namespace : cluster_->default_ns;
  const auto warn_about_holder = [this](const ActionOptions& claim_options) {
    if (!claim_options.claim.holder || claim_options.name_ns) return;
    if (const auto text = find_holder_warning(cluster_->process_environment, ns_, claim_options.name))
      console.warning(*text);
  };
  warn_about_holder(options);
  std::ranges::for_each(options.with, warn_about_holder);
}

Result<std::unique_ptr<Session>> Session::open(const GlobalOptions& global, const ActionOptions& options,
                                               Console& console, kube::MonoTime started, Prompts prompts,
                                               Connections connections) {
  kube::Environment environment = kube::system_environment();
  if (prompts == Prompts::allowed)
    environment.terminal_access = {.can_prompt = is_terminal(StandardFile::input),
                                   .shows_stderr = is_terminal(StandardFile::error)};
  const auto access = kube::load_config({global.kubeconfig, global.context}, environment);
  if (!access) return std::unexpected(access.error());
  if (access->warning) console.warning(*access->warning);
  auto cluster = std::make_shared<Cluster>();
  kube::TransportSettings transport;
  // The part before the slash is also kondctl's field manager in metadata.managedFields.
  transport.user_agent = "kondctl/" KONDCTL_VERSION;
  // A watch normally reuses the connection that created the claim, which saves a TLS handshake. `run` and `hold` keep
  // that connection idle instead, so that they can release the claim at once. With --with, a connection is open for
  // each claim.
  transport.expects_stream = options.action == core::Action::run || options.action == core::Action::hold;
  transport.streams_take_idle = !transport.expects_stream || !options.with.empty();
  transport.max_connections = std::to_underlying(connections);
  auto client = kube::KubeClient::create(cluster->io.get_executor(), *access, environment, transport);
  if (!client) return std::unexpected(client.error());
  cluster->client = std::move(*client);
  cluster->client->on_warning([&console](const std::string& text) { console.warning(text); });
  cluster->client->retry_transient_refusals();
  cluster->process_environment = read_process_environment(*access, environment);
  cluster->orphans =
      std::make_unique<OrphanSweeper>(cluster->io, *cluster->client, console, cluster->process_environment);
  cluster->reads = std::make_unique<ReadAhead>(cluster->io.get_executor(), *cluster->client, transport.max_connections);
  cluster->default_ns = access->ns;
  if (access->exec) cluster->exec_plugin = kube::one_line(access->exec->command, /*limit=*/200);
  cluster->withholds_credentials = access->withheld;
  std::unique_ptr<Session> session(new Session(std::move(cluster), global, options, console, started));
  console.detail(fmt::format("API server {}, namespace {}", session->client->origin(), session->ns_));
  return session;
}

std::unique_ptr<Session> Session::sibling(const GlobalOptions& its_global, const ActionOptions& its_options,
                                          Console& its_console, kube::MonoTime start) const {
  return std::unique_ptr<Session>(new Session(cluster_, its_global, its_options, its_console, start));
}

void Session::log_in() {
  if (exec_plugin().empty()) return;
  const auto& timeout = options.claim.timeout;
  const kube::MonoTime until = timeout ? started + *timeout : kube::MonoTime::max();
  // A signal ends this wait, but stays pending, so that the command handles it afterwards.
  const PendingSignals signals(io.get_executor(), fatal_signals());
  io.restart();
  boost::asio::co_spawn(io, client->log_in(until), [this](const std::exception_ptr&) { ready_at_ = kube::mono_now(); });
  while (!ready_at_ && !signals.has_arrived() && io.run_one() != 0) {
  }
}

kube::MonoTime Session::deadline(kube::Duration fallback) const {
  const auto& timeout = options.claim.timeout;
  return timeout ? started + *timeout : ready_at() + fallback;
}

void Session::run_until_done(boost::asio::awaitable<void> work) {
  io.restart();
  // Stop explicitly: a child process that is still exiting would keep the loop running.
  boost::asio::co_spawn(io, std::move(work), [this](const std::exception_ptr&) { io.stop(); });
  io.run();
}

void Session::run_interruptibly(boost::asio::awaitable<void> work) {
  int received_signal = 0;
  boost::asio::signal_set signals(io);
  catch_signals(signals, termination_signals);
  signals.async_wait([&](const boost::system::error_code& error, int number) {
    if (error) return;
    received_signal = number;
    client->close();  // also ends an exec plugin, with everything that it started
    io.stop();
  });
  run_until_done(std::move(work));
  // clear() restores the default action of the signals, so raise() ends the process.
  signals.clear();
  if (received_signal != 0) std::raise(received_signal);
}

Result<nlohmann::json> Session::send(const kube::Request& request, const std::string& operation, kube::MonoTime until) {
  Result<nlohmann::json> body = std::unexpected(Error{Errc::cancelled, operation + ": interrupted"});
  run_interruptibly(store_result(async_send(request, operation, until), body));
  return body;
}

boost::asio::awaitable<Result<nlohmann::json>> Session::async_send(kube::Request request, std::string operation,
                                                                   kube::MonoTime until) {
  console.detail(std::string(to_string(request.method)) + " " + request.target);
  RetryDelay delay(retry_first, retry_max, random_number());
  kube::BootTimer timer(io.get_executor());
  std::optional<Result<kube::Response>> attempt = co_await reads().take(request);
  while (true) {
    const kube::Duration remaining = until - kube::mono_now();
    // The timeout is at least one microsecond, even if `until` has passed.
    const kube::Duration time = std::clamp(remaining, kube::Duration{1}, max_request_time);
    if (!attempt) attempt = co_await client->send(request, time);
    const Result<kube::Response> response = *std::exchange(attempt, std::nullopt);
    print_permission_fix(response);
    Result<nlohmann::json> body = kube::parse_response(response, operation);
    if (!response) body = std::unexpected(prefixed(operation + ": ", response.error()));
    if (body || !is_retryable(body.error().code)) co_return body;
    timer.expires_at(std::min(kube::mono_now() + delay.next(body.error()), until));
    co_await timer.async_wait(boost::asio::use_awaitable);
    if (kube::mono_now() >= until) co_return body;
  }
}

void Session::read_ahead(kube::Request request, kube::MonoTime until) const {
  reads().plan({std::move(request), max_request_time, until});
}

kube::Request Session::first_page(const kube::Resource& resource, const std::string& ns,
                                  const std::string& field_selector) {
  kube::ListOptions query;
  query.field_selector = field_selector;
  return kube::list(resource, ns, query);
}

Result<std::vector<nlohmann::json>> Session::list(const kube::Resource& resource, const std::string& ns,
                                                  const std::string& field_selector, kube::MonoTime until) {
  std::vector<nlohmann::json> objects;
  kube::ListOptions query;
  query.field_selector = field_selector;
  const std::string operation = "list " + to_string(resource);
  const PageReader reader{
      .request_page =
          [&](const kube::ListOptions& page) { return send(kube::list(resource, ns, page), operation, until); },
      .consume = [&objects](nlohmann::json&& object) { objects.push_back(std::move(object)); },
      .restart = [&objects] { objects.clear(); }};
  if (const auto read = read_pages(query, operation, reader); !read) return std::unexpected(read.error());
  return objects;
}

void Session::print_permission_fix(const Result<kube::Response>& response) {
  if (!response || response->status != 403 || options.kind == nullptr) return;
  // classify() returns an error for each 403. Its cause names a permission only if RBAC has refused the request.
  const auto permission = kube::missing_permission(kube::classify(*response, {}).error().cause);
  if (!permission || is_wrong_pod_namespace(*permission)) return;
  // Several permissions may be missing, and one command grants them all.
  const std::string command = allowing_command(*permission, options.action, *options.kind);
  if (!command.empty() && printed_fixes_.insert(command).second)
    console.note("to allow this: " + command, Topic::permission);
}

kube::NamespacedName Session::primitive() const {
  return {options.name_ns.value_or(ns_), options.name};
}

Result<std::string> Session::claim_ns(const Identity& holder) const {
  const ClaimOptions& claim = options.claim;
  if (!claim.claim.empty()) return claim.claim_ns.empty() ? ns_ : claim.claim_ns;
  return namespace_of_claim(holder, ns_, has_explicit_claim_ns());
}

std::string Session::advice_on_pod() const {
  if (options.claim.holder) return {};
  return advice_on_pod_variables(cluster_->process_environment, console.causes());
}

bool Session::is_wrong_pod_namespace(const kube::MissingPermission& permission) const {
  const ProcessEnvironment& process = cluster_->process_environment;
  if (options.claim.holder || !process.has_unproven_pod() || permission.ns != process.pod_namespace) return false;
  const bool is_service_account = permission.user.starts_with(service_account_prefix);
  const bool is_of_that_namespace =
      permission.user.starts_with(std::string(service_account_prefix) + permission.ns + ":");
  return is_service_account && !is_of_that_namespace;
}

Result<Identity> Session::identity() const {
  return identify(cluster_->process_environment, options.claim.holder, options.claim.slot);
}

MachineSettings Session::machine_settings() const {
  MachineSettings settings;
  if (options.claim.timeout) settings.deadline = started + *options.claim.timeout;
  settings.tries_once = options.claim.tries_once;
  settings.seed = std::random_device{}();
  if (!exec_plugin().empty()) settings.server_description += " or the exec plugin " + exec_plugin();
  // On a terminal, a changed progress message may come every second, and an unchanged one is not repeated.
  if (global.stderr_is_terminal) {
    settings.progress_every = std::chrono::seconds{1};
    settings.repeats_progress = false;
  }
  return settings;
}

}  // namespace konductor::kondctl
