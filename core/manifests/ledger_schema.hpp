#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

nlohmann::json given_schema(const KindDeclaration& kind);  // the schema of the value that a grant carries
nlohmann::json schedule_schema();

/// Returns the schema of status.ledger. It must have the fields that to_json() writes for a Ledger.
nlohmann::json ledger_schema(const KindDeclaration& kind);

}  // namespace konductor::core
