#pragma once

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// Builds the CRD of HistoryChunk. It has neither a status nor the category `konductor`, because the operator and
/// kondctl would otherwise take it for a kind whose plugin is missing.
nlohmann::json history_crd();

}  // namespace konductor::core
