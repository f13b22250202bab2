#pragma once

#include "kondctl/client/session.hpp"

#include <functional>
#include <string>

namespace konductor::kondctl {

/// Passes each HistoryChunk of the series to `consume`. Only one page of chunks is in memory at a time.
[[nodiscard]] Result<void> read_history_chunks(Session& session, const std::string& series,
                                               const std::function<void(const nlohmann::json&)>& consume);

}  // namespace konductor::kondctl
