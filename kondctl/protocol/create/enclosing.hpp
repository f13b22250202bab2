#pragma once

#include <string>
#include <string_view>
#include <vector>

/// The claims that stay held while another one waits: those of each `run` around this kondctl, and the earlier ones of
/// `run --with`. Only by them can `why` find deadlocks of processes. Both lists have UIDs, with commas between them.
namespace konductor::kondctl {

/// `run` sets it for its command.
inline constexpr const char* enclosing_variable = "KONDUCTOR_HELD";
inline constexpr const char* enclosing_annotation = "sync.konductor.io/inside";

/// Has the names of the claims that the callers of this kondctl hold, with commas between them. `run` sets it for its
/// command, and an SDK for a block inside a block.
inline constexpr const char* callers_variable = "KONDUCTOR_HELD_CLAIMS";

/// Leaves out what cannot be a UID or a name, and keeps only the last 64.
[[nodiscard]] std::vector<std::string> parse_enclosing(std::string_view list);
[[nodiscard]] std::string enclosing_list(const std::vector<std::string>& uids);

}  // namespace konductor::kondctl
