#include "kondctl/client/elections.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/client/election_record.hpp"
#include "kube/client/retry.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr kube::Duration optional_read_timeout = std::chrono::seconds{2};

Result<nlohmann::json> await_response(Session& session, boost::asio::awaitable<Result<nlohmann::json>> sending) {
  Result<nlohmann::json> response = std::unexpected(Error{Errc::cancelled, "interrupted"});
  session.run_until_done(store_result(std::move(sending), response));
  return response;
}

}  // namespace

std::string operator_namespace() {
  const std::string given(kube::trimmed(kube::system_environment().variable(operator_ns_variable).value_or("")));
  return given.empty() ? core::lock_namespace : given;
}

boost::asio::awaitable<Result<nlohmann::json>> async_send_once(Session& session, kube::Request request,
                                                               std::string operation) {
  const auto early = co_await session.reads().take(request);
  if (early && !is_server_failure(*early)) co_return kube::parse_response(*early, operation);
  // A read that has failed among the command's other requests does not count as the attempt, because those requests may
  // have caused the failure.
  if (early && *early) {
    const kube::Duration pause = kube::requested_pause((*early)->retry_after_s);
    if (pause > optional_read_timeout) co_return kube::parse_response(*early, operation);
    kube::BootTimer timer(session.io.get_executor(), pause);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  const auto response = co_await session.client->send(request, optional_read_timeout);
  co_return kube::parse_response(response, operation);
}

Result<nlohmann::json> send_once(Session& session, const kube::Request& request, const std::string& operation) {
  return await_response(session, async_send_once(session, request, operation));
}

void read_once_ahead(const Session& session, kube::Request request) {
  session.reads().plan({std::move(request), optional_read_timeout});
}

void read_election_ahead(const Session& session, const kube::NamespacedName& lease) {
  // An old copy of the Lease would look as if the leader had stopped renewing it.
  session.reads().plan({.request = kube::get(kube::lease_resource(), lease),
                        .timeout = optional_read_timeout,
                        .max_age = optional_read_timeout});
}

boost::asio::awaitable<Result<nlohmann::json>> async_read_election(Session& session,
                                                                   const kube::NamespacedName& lease) {
  return async_send_once(session, kube::get(kube::lease_resource(), lease),
                         "get leases.coordination.k8s.io " + kube::to_string(lease));
}

Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease) {
  return await_response(session, async_read_election(session, lease));
}

}  // namespace konductor::kondctl
