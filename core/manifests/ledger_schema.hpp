#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

/// Returns the schema of the value that a grant carries.
nlohmann::json given_schema(const KindDeclaration& kind);

/// Returns the schema of status.ledger. model/ledger.hpp reads and writes these fields.
nlohmann::json ledger_schema(const KindDeclaration& kind);

}  // namespace konductor::core
