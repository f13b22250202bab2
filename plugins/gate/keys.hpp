#pragma once

#include "gate/types.hpp"

/// Adjusts conditions whose JSONPath names a key of a Secret, a ConfigMap, labels or annotations.
namespace konductor::gate {

/// Rewrites a path such as {.data.tls.crt}, which would match nothing, to {.data['tls.crt']}. These maps hold only
/// strings, so the dot must be part of the key.
void join_dotted_keys(Condition& condition);

/// Sets `error` if the condition compares a value of a Secret, and removes that value from `text`. The host shows only
/// which keys of a Secret are filled.
void refuse_secret_values(Condition& condition);

}  // namespace konductor::gate
