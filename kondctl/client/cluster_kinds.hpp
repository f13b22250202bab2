#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/commands/missing_kinds.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Makes one short request, and two more if a kind is missing. Finds none if the API server does not answer.
[[nodiscard]] MissingKinds find_missing_kinds(Session& session, std::span<const core::KindDeclaration> loaded);
boost::asio::awaitable<MissingKinds> async_find_missing_kinds(Session& session,
                                                              std::span<const core::KindDeclaration> loaded);

/// For a command line that was refused: returns the error if it names a kind that only the cluster has, or else an
/// empty text. It connects only if an unknown word stands in the place of a kind.
[[nodiscard]] std::string missing_kind_in(std::span<const std::string> args,
                                          std::span<const core::KindDeclaration> loaded);

}  // namespace konductor::kondctl
