#pragma once

#include "order/types.hpp"

#include <konductor/json.hpp>

#include <optional>

namespace konductor::order {

/// Reads the fields `priorityAging`, `maxPriority` and `fairness` of a spec. Returns nothing if `priorityAging` or
/// `maxPriority` is invalid, because an invalid field must not count as absent.
std::optional<Rules> read_rules(const plugin::JsonObject& spec);

}  // namespace konductor::order
