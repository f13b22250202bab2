#include "kondctl/client/elections.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/dialogue/advice.hpp"
#include "kube/client/election_record.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <boost/asio/co_spawn.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <exception>
#include <optional>
#include <utility>

namespace konductor::kondctl {
namespace {

boost::asio::awaitable<void> send_once(kube::KubeClient& client, const kube::Request& request,
                                       std::optional<Result<kube::Response>>& out) {
  constexpr kube::Duration patience = std::chrono::seconds{2};
  auto answer = co_await client.send(request, patience);
  out = std::move(answer);
}

}  // namespace

std::string operator_namespace() {
  const std::string given(kube::trimmed(kube::system_environment().variable(operator_ns_variable).value_or("")));
  return given.empty() ? core::lock_namespace : given;
}

Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease) {
  const auto request = kube::get(kube::lease_resource(), lease);
  std::optional<Result<kube::Response>> answer;
  boost::asio::co_spawn(session.io, send_once(*session.client, request, answer),
                        [&session](const std::exception_ptr&) { session.io.stop(); });
  session.io.restart();
  session.io.run();
  if (!answer) return Error{Errc::cancelled, "interrupted", 0};
  return kube::read_answer(*answer, "get leases.coordination.k8s.io " + kube::to_string(lease));
}

}  // namespace konductor::kondctl
