#pragma once

#include "gate/types.hpp"

/// Adjusts conditions whose JSONPath names a key of a Secret, a ConfigMap, labels or annotations.
namespace konductor::gate {

/// Rewrites a path such as {.data.tls.crt}, which would match nothing, to {.data['tls.crt']}. These maps hold only
/// strings, so the dot must be part of the key.
void join_dotted_keys(Condition& condition);

/// The host never shows a Secret's values. If the condition compares one, sets `error` and drops the value from `text`.
void refuse_secret_values(Condition& condition);

}  // namespace konductor::gate
