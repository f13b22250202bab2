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

Result<nlohmann::json> answer_of(Session& session, boost::asio::awaitable<Result<nlohmann::json>> asking) {
  Result<nlohmann::json> answer = Error{Errc::cancelled, "interrupted", 0};
  session.complete(keep(std::move(asking), answer));
  return answer;
}

}  // namespace

std::string operator_namespace() {
  const std::string given(kube::trimmed(kube::system_environment().variable(operator_ns_variable).value_or("")));
  return given.empty() ? core::lock_namespace : given;
}

boost::asio::awaitable<Result<nlohmann::json>> async_ask_once(Session& session, kube::Request request,
                                                              std::string doing) {
  constexpr kube::Duration patience = std::chrono::seconds{2};
  const auto answer = co_await session.client->send(request, patience);
  co_return kube::parse_response(answer, doing);
}

Result<nlohmann::json> ask_once(Session& session, const kube::Request& request, const std::string& doing) {
  return answer_of(session, async_ask_once(session, request, doing));
}

boost::asio::awaitable<Result<nlohmann::json>> async_read_election(Session& session,
                                                                   const kube::NamespacedName& lease) {
  return async_ask_once(session, kube::get(kube::lease_resource(), lease),
                        "get leases.coordination.k8s.io " + kube::to_string(lease));
}

Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease) {
  return answer_of(session, async_read_election(session, lease));
}

}  // namespace konductor::kondctl
