#pragma once

#include "kondctl/commands/options.hpp"
#include "kube/values/error.hpp"
#include "kube/values/time.hpp"

#include <span>
#include <string_view>

/// --work-created dates the work, such as a commit. Some kinds prefer the newest work among the claims with one key.
namespace konductor::kondctl {

/// Reads the value of --work-created: RFC 3339, git's "2024-01-15 10:30:00 +0200", or seconds or milliseconds since
/// 1970. A time without a zone is an error, because machines in two zones would disagree about the order.
[[nodiscard]] Result<kube::WallTime> parse_work_created(std::string_view value);

/// Checks --work-created against all `claims` of a command. Fails if the operator would ignore the flag.
[[nodiscard]] Result<void> check_work_created(std::span<const ActionOptions* const> claims, kube::WallTime now);

}  // namespace konductor::kondctl
