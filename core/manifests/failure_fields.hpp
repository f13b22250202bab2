#pragma once

#include <nlohmann/json_fwd.hpp>

/// The schemas of the fields that the host adds for kinds that count failures or can be paused.
namespace konductor::core {

nlohmann::json pause_fields();             // the properties for a primitive's spec
nlohmann::json failures_schema();          // status.failures
nlohmann::json counted_failures_schema();  // status.ledger.counted

}  // namespace konductor::core
