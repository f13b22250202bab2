#include "kondctl/client/elections.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/client/election_record.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace konductor::kondctl {
namespace {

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
  constexpr kube::Duration timeout = std::chrono::seconds{2};
  const auto response = co_await session.client->send(request, timeout);
  co_return kube::parse_response(response, operation);
}

Result<nlohmann::json> send_once(Session& session, const kube::Request& request, const std::string& operation) {
  return await_response(session, async_send_once(session, request, operation));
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
