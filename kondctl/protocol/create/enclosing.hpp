#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Enclosing claims stay held while another claim waits: the claims of each `kondctl run` around this process, and the
/// earlier claims of `run --with`. `kondctl why` needs them to find deadlocks between processes.
namespace konductor::kondctl {

/// An environment variable, which `run` sets for its command, and an annotation. Each lists UIDs, separated by commas.
inline constexpr const char* enclosing_variable = "KONDUCTOR_HELD";
inline constexpr const char* enclosing_annotation = "sync.konductor.io/inside";

/// Holds the comma-separated names of the claims that the callers of this process hold. `run` sets it for its command,
/// and an SDK for a nested block.
inline constexpr const char* callers_variable = "KONDUCTOR_HELD_CLAIMS";

/// Splits such a list. Skips entries that cannot be a UID or a name, and keeps only the last 64.
[[nodiscard]] std::vector<std::string> parse_enclosing(std::string_view list);
[[nodiscard]] std::string enclosing_list(const std::vector<std::string>& uids);

}  // namespace konductor::kondctl
