#include "kondctl/client/session.hpp"

#include "kondctl/client/missing_role.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/os/name_lock.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/http/config_loader.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <exception>
#include <optional>
#include <random>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr const char* service_account_token = "/var/run/secrets/kubernetes.io/serviceaccount/token";
constexpr const char* service_account_ca = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt";
constexpr kube::Duration longest_request = std::chrono::seconds{10};
constexpr kube::Duration retry_first = std::chrono::milliseconds{100};
constexpr kube::Duration retry_max = std::chrono::seconds{2};

std::uint64_t random_number() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

ProcessEnvironment look_around(const kube::ClusterAccess& access, const kube::Environment& environment) {
  const auto variable = [&environment](const char* name) { return environment.variable(name).value_or(""); };
  ProcessEnvironment found;
  // The token names our Pod only in the cluster that issued it.
  if (access.token_file == service_account_token) {
    if (auto token = environment.read_file(access.token_file)) found.token = std::move(*token);
  }
  if (auto ca = environment.read_file(service_account_ca)) found.own_ca = std::move(*ca);
  found.cluster_ca = access.ca.data;
  if (!found.own_ca.empty() && !access.ca.file.empty()) {  // outside of Pods there is nothing to compare with
    if (auto ca = environment.read_file(access.ca.file)) found.cluster_ca = std::move(*ca);
  }
  found.pod_name = variable("POD_NAME");
  found.pod_namespace = variable("POD_NAMESPACE");
  found.pod_uid = variable("POD_UID");
  found.user = kube::user_name(environment);
  found.host = kube::host_name();
  if (!found.token.empty() || !found.pod_uid.empty()) {
    if (auto mounts = environment.read_file("/proc/self/mountinfo")) found.mounts = std::move(*mounts);
  }
  if (auto id = environment.read_file("/proc/sys/kernel/random/boot_id")) found.boot_id = id->substr(0, id->find('\n'));
  found.network = NameLock::scope();
  found.random = random_number();
  return found;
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
  if (const std::string why = why_not_this_pod(cluster_->surroundings); !why.empty() && !options.claim.holder)
    console.note(why);
  if (!ns_.empty()) return;
  const auto who = identity();
  ns_ = who && !who->pod_namespace.empty() ? who->pod_namespace : cluster_->default_ns;
  const auto warn_of = [this](const ActionOptions& one) {
    if (!one.claim.holder || !one.name_ns.empty()) return;
    if (const auto text = warning_on_holder(cluster_->surroundings, ns_, one.name); !text.empty())
      console.warning(text);
  };
  warn_of(options);
  std::ranges::for_each(options.with, warn_of);
}

Result<std::unique_ptr<Session>> Session::open(const GlobalOptions& global, const ActionOptions& options,
                                               Console& console, kube::MonoTime started, Asks asks) {
  kube::Environment environment = kube::system_environment();
  if (asks == Asks::the_user) {
    environment.terminal_access = {.can_prompt = is_terminal(StandardFile::input),
                                   .shows_stderr = is_terminal(StandardFile::error)};
  }
  const auto access = kube::load_config({global.kubeconfig, global.context}, environment);
  if (!access) return access.error();
  if (!access->warning.empty()) console.warning(access->warning);
  auto cluster = std::make_shared<Cluster>();
  kube::TransportSettings transport;
  // The part before the slash is also the manager of our writes in metadata.managedFields.
  transport.user_agent = "kondctl/" KONDCTL_VERSION;
  // The watch goes on with the connection that created the claim, which saves a TLS handshake. `run` and `hold` also
  // need one to release the claim at once.
  transport.expects_stream = options.action == core::Action::run || options.action == core::Action::hold;
  transport.streams_take_idle = !transport.expects_stream;
  auto client = kube::KubeClient::create(cluster->io.get_executor(), *access, environment, transport);
  if (!client) return client.error();
  cluster->client = std::move(*client);
  cluster->client->on_warning([&console](const std::string& text) { console.warning(text); });
  cluster->client->retry_transient_refusals();
  cluster->surroundings = look_around(*access, environment);
  cluster->orphans = std::make_unique<OrphanSweeper>(cluster->io, *cluster->client, console, cluster->surroundings);
  cluster->default_ns = access->ns;
  if (access->exec) cluster->exec_plugin = kube::one_line(access->exec->command, 200);
  cluster->withholds_credentials = access->withheld;
  std::unique_ptr<Session> session(new Session(std::move(cluster), global, options, console, started));
  console.detail("API server " + session->client->origin() + ", namespace " + session->ns_);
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
  // Signals stay pending for the action that follows, which knows how to end.
  const PendingSignals signals(io.get_executor(), termination_signals);
  io.restart();
  boost::asio::co_spawn(io, client->log_in(until), [this](const std::exception_ptr&) { ready_ = kube::mono_now(); });
  while (!ready_ && !signals.has_arrived() && io.run_one() != 0) {
  }
}

kube::MonoTime Session::limit(kube::Duration usual) const {
  const auto& timeout = options.claim.timeout;
  return timeout ? started + *timeout : ready() + usual;
}

void Session::complete(boost::asio::awaitable<void> work) {
  io.restart();
  // A child that still ends is not awaited.
  boost::asio::co_spawn(io, std::move(work), [this](const std::exception_ptr&) { io.stop(); });
  io.run();
}

void Session::complete_unless_signalled(boost::asio::awaitable<void> work) {
  int signalled = 0;
  boost::asio::signal_set signals(io);
  catch_signals(signals, termination_signals);
  signals.async_wait([&](const boost::system::error_code& error, int number) {
    if (error) return;
    signalled = number;
    client->close();  // also ends an exec plugin, with everything that it started
    io.stop();
  });
  complete(std::move(work));
  signals.clear();
  if (signalled != 0) std::raise(signalled);
}

Result<nlohmann::json> Session::ask(const kube::Request& request, const std::string& doing, kube::MonoTime until) {
  Result<nlohmann::json> answer = Error{Errc::cancelled, doing + ": interrupted", 0};
  complete_unless_signalled(keep(async_ask(request, doing, until), answer));
  return answer;
}

boost::asio::awaitable<Result<nlohmann::json>> Session::async_ask(kube::Request request, std::string doing,
                                                                  kube::MonoTime until) {
  console.detail(std::string(to_string(request.method)) + " " + request.target);
  RetryDelay delay(retry_first, retry_max, random_number());
  kube::BootTimer timer(io.get_executor());
  while (true) {
    const kube::Duration left = until - kube::mono_now();
    const kube::Duration time = std::clamp(left, kube::Duration{1}, longest_request);
    const auto response = co_await client->send(request, time);
    learn_rights(response);
    Result<nlohmann::json> answer = kube::parse_response(response, doing);
    if (!response) answer = prefixed(doing + ": ", response.error());
    if (answer || !is_retryable(answer.error().code)) co_return answer;
    timer.expires_at(std::min(kube::mono_now() + delay.next(answer.error()), until));
    co_await timer.async_wait(boost::asio::use_awaitable);
    if (kube::mono_now() >= until) co_return answer;
  }
}

Result<std::vector<nlohmann::json>> Session::list(const kube::Resource& resource, const std::string& ns,
                                                  const std::string& field_selector, kube::MonoTime until) {
  std::vector<nlohmann::json> objects;
  kube::ListOptions query;
  query.field_selector = field_selector;
  kube::PagedList pages(query.limit);
  const std::string doing = "list " + to_string(resource);
  while (true) {
    pages.set_next_page(query);
    auto page = ask(kube::list(resource, ns, query), doing, until);
    if (!page) {
      if (pages.reduce_after(page.error())) continue;
      if (!pages.restart_after(page.error())) return page.error();
      objects.clear();
      continue;
    }
    if (!pages.take(*page))
      return Error{Errc::protocol_violation, doing + ": the API server sent the same page twice", 0};
    if (page->contains("items") && (*page)["items"].is_array()) {
      for (nlohmann::json& item : (*page)["items"]) objects.push_back(std::move(item));
    }
    if (!pages.has_more()) return objects;
  }
}

void Session::learn_rights(const Result<kube::Response>& answer) {
  if (!answer || answer->status != 403 || options.kind == nullptr) return;
  const auto right = kube::missing_permission(kube::classify(*answer, {}).error().cause);
  if (!right || is_misled_by_pod(*right)) return;
  // Several rights may be missing, and one command gives them all.
  const std::string command = allowing_command(*right, options.action, *options.kind);
  if (!command.empty() && printed_fixes_.insert(command).second)
    console.note("to allow this: " + command, Topic::permission);
}

kube::NamespacedName Session::primitive() const {
  return {options.name_ns.empty() ? ns_ : options.name_ns, options.name};
}

Result<std::string> Session::claim_ns(const Identity& holder) const {
  const ClaimOptions& typed = options.claim;
  if (!typed.claim.empty()) return typed.claim_ns.empty() ? ns_ : typed.claim_ns;
  return namespace_of_claim(holder, ns_, tells_claim_ns());
}

std::string Session::advice_on_pod() const {
  return options.claim.holder ? std::string{} : advice_on_pod_variables(cluster_->surroundings, console.causes());
}

bool Session::is_misled_by_pod(const kube::MissingPermission& right) const {
  const ProcessEnvironment& found = cluster_->surroundings;
  return !options.claim.holder && found.has_unproven_pod() && right.ns == found.pod_namespace &&
         right.user.starts_with(service_account_prefix) &&
         !right.user.starts_with(std::string(service_account_prefix) + right.ns + ":");
}

Result<Identity> Session::identity() const {
  return identify(cluster_->surroundings, options.claim.holder, options.claim.slot);
}

MachineSettings Session::machine_settings() const {
  MachineSettings settings;
  if (options.claim.timeout) settings.deadline = started + *options.claim.timeout;
  settings.seed = std::random_device{}();
  if (!exec_plugin().empty()) settings.server_description += " or the exec plugin " + exec_plugin();
  if (global.words_on_terminal) {
    settings.progress_every = std::chrono::seconds{1};
    settings.progress_again = false;
  }
  return settings;
}

}  // namespace konductor::kondctl
