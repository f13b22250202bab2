#include "operator/program/installation_check.hpp"

#include "core/drivers/pacing.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/model/event_write.hpp"
#include "kube/values/response.hpp"
#include "operator/claims/reasons.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include <chrono>

namespace konductor::engine {
namespace {

namespace asio = boost::asio;

constexpr auto before_first_check = std::chrono::seconds{10};  // an installation may still be applying its objects
constexpr auto between_checks = std::chrono::minutes{5};
constexpr auto check_deadline = std::chrono::seconds{10};

/// Kubernetes keeps the Events of cluster-scoped objects in the namespace default.
core::Announcement incomplete_plugin(const core::KindDeclaration& kind, const std::string& why) {
  const kube::NamespacedName crd{"default", core::crd_name(kind.names, kind.group)};
  return {{"CustomResourceDefinition", crd, /*uid=*/"", /*resource_version=*/"", "apiextensions.k8s.io/v1"},
          {/*warning=*/true, plugin_manifests_missing_reason, why}};
}

}  // namespace

InstallationCheck::InstallationCheck(const asio::any_io_executor& executor, kube::KubeClient& client,
                                     kube::Pacer& pacer, std::span<const core::KindDeclaration> kinds)
    : client_(client), pacer_(pacer), plugins_(core::by_plugin(kinds)), timer_(executor) {}

void InstallationCheck::stop() {
  stopped_ = true;
  timer_.cancel();
}

asio::awaitable<void> InstallationCheck::run() {
  const auto await_tuple = asio::as_tuple(asio::use_awaitable);
  std::string last_error;
  for (kube::Duration pause = before_first_check; !stopped_; pause = between_checks) {
    timer_.expires_after(pause);
    co_await timer_.async_wait(await_tuple);
    // If stop() has cancelled the timer, read() sends nothing.
    const auto installation = co_await read();
    if (stopped_) break;
    if (installation) {
      last_error.clear();
      co_await report(*installation);
    } else if (last_error != installation.error().detail) {
      last_error = installation.error().detail;
      spdlog::warn("cannot check whether the plugins have their permissions and guards: {}", last_error);
    }
  }
}

asio::awaitable<Result<jobs::Installation>> InstallationCheck::read() {
  jobs::Installation installation;
  for (const char* name : jobs::checked_roles) {
    const auto request = jobs::get_cluster_role(name);
    const auto role = co_await send(request, "get a ClusterRole");
    if (!role && role.error().code != Errc::not_found) co_return std::unexpected(role.error());
    if (role) installation.add_role(*role);
  }
  const auto for_policies = jobs::list_our_policies();
  const auto policies = co_await send(for_policies, "list admission policies");
  if (!policies) co_return std::unexpected(policies.error());
  if (policies->contains("items"))
    for (const auto& policy : policies->at("items")) installation.add_policy(policy);
  const auto for_bindings = jobs::list_our_bindings();
  const auto bindings = co_await send(for_bindings, "list the bindings of admission policies");
  if (!bindings) co_return std::unexpected(bindings.error());
  if (bindings->contains("items"))
    for (const auto& binding : bindings->at("items")) installation.add_binding(binding);
  co_return installation;
}

asio::awaitable<void> InstallationCheck::report(const jobs::Installation& installation) {
  for (const auto& kinds : plugins_) {
    const auto missing = installation.find_missing_parts(kinds);
    if (!missing) continue;
    spdlog::warn("{}", *missing);
    const auto request =
        core::event_write(incomplete_plugin(kinds.front(), *missing), "konductor", ++events_, client_.server_now());
    const auto written = co_await send(request, "write an Event");
    if (!written) spdlog::debug("{}", written.error().detail);
  }
}

asio::awaitable<Result<nlohmann::json>> InstallationCheck::send(const kube::Request& request, const char* operation) {
  if (!stopped_) co_await core::wait_for_pacer(pacer_);
  if (stopped_) co_return std::unexpected(Error{Errc::unavailable, "not sent: the operator is shutting down", 0});
  const auto response = co_await client_.send(request, check_deadline);
  co_return kube::parse_response(response, operation);
}

}  // namespace konductor::engine
