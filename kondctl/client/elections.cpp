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

Result<nlohmann::json> ask_once(Session& session, const kube::Request& request, const std::string& doing) {
  std::optional<Result<kube::Response>> answer;
  boost::asio::co_spawn(session.io, send_once(*session.client, request, answer),
                        [&session](const std::exception_ptr&) { session.io.stop(); });
  session.io.restart();
  session.io.run();
  if (!answer) return Error{Errc::cancelled, "interrupted", 0};
  return kube::read_answer(*answer, doing);
}

Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease) {
  return ask_once(session, kube::get(kube::lease_resource(), lease),
                  "get leases.coordination.k8s.io " + kube::to_string(lease));
}

}  // namespace konductor::kondctl
