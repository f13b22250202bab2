#pragma once

#include "kondctl/client/session.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns the namespace that has the Leases of the elections.
[[nodiscard]] std::string operator_namespace();

/// Makes one short attempt. Session::ask() would try again while the server is away.
[[nodiscard]] Result<nlohmann::json> ask_once(Session& session, const kube::Request& request, const std::string& doing);
boost::asio::awaitable<Result<nlohmann::json>> async_ask_once(Session& session, kube::Request request,
                                                              std::string doing);

/// Reads the Lease of an election by ask_once().
[[nodiscard]] Result<nlohmann::json> read_election(Session& session, const kube::NamespacedName& lease);
boost::asio::awaitable<Result<nlohmann::json>> async_read_election(Session& session, const kube::NamespacedName& lease);

}  // namespace konductor::kondctl
