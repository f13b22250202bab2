#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/commands/missing_kinds.hpp"

#include <optional>
#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns GET /apis: the aggregated discovery, which lists the resources of each group too.
[[nodiscard]] kube::Request list_api_groups();

/// Finds the Konductor kinds that the cluster serves and `loaded` lacks. Makes one short request, and two more if a
/// kind is missing. Finds none if the API server does not respond.
[[nodiscard]] MissingKinds find_missing_kinds(Session& session, std::span<const core::KindDeclaration> loaded);
boost::asio::awaitable<MissingKinds> async_find_missing_kinds(Session& session,
                                                              std::span<const core::KindDeclaration> loaded);
/// Like Session::read_ahead(), for the first request of a later find_missing_kinds().
void read_kinds_ahead(const Session& session);

/// Returns a better message for a usage error, if the arguments name a kind that only the cluster has.
/// It connects only if an argument that should be a kind is unknown.
[[nodiscard]] std::optional<std::string> find_missing_kind_error(std::span<const std::string> args,
                                                                 std::span<const core::KindDeclaration> loaded);

}  // namespace konductor::kondctl
