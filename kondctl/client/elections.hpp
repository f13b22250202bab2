#pragma once

#include "kondctl/client/session.hpp"

#include <string>

/// Reads optional facts about the installation, such as the operator's leader election, without delaying the command.
namespace konductor::kondctl {

/// Returns the namespace of the leader-election Leases: $KONDUCTOR_OPERATOR_NAMESPACE, or the default.
[[nodiscard]] std::string operator_namespace();

/// Sends a request for optional information: one attempt with a short timeout, whereas Session::send() retries.
[[nodiscard]] Result<nlohmann::json> send_once(Session& session, const kube::Request& request,
                                               const std::string& operation);
boost::asio::awaitable<Result<nlohmann::json>> async_send_once(Session& session, kube::Request request,
                                                               std::string operation);
/// Like Session::read_ahead(), for a later send_once().
void read_once_ahead(const Session& session, kube::Request request);

/// Like Session::read_ahead(), for a later read_election().
void read_election_ahead(const Session& session, const kube::NamespacedName& lease);
[[nodiscard]] Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease);
boost::asio::awaitable<Result<nlohmann::json>> async_read_election(Session& session, const kube::NamespacedName& lease);

}  // namespace konductor::kondctl
