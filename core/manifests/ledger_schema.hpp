#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::core {

nlohmann::json given_schema(const KindDeclaration& kind);  // the schema of the value that a grant carries

/// Returns the schema of status.ledger, the write-ahead log of grants. model/ledger.hpp reads and writes these fields.
nlohmann::json ledger_schema(const KindDeclaration& kind);

}  // namespace konductor::core
