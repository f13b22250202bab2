#pragma once

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::kondctl {

/// Shows the lists of objects in a primitive's status, each as a table with a row for each object. The kind's schema
/// says which lists there are, and the order of their columns. Empty if there are none.
[[nodiscard]] std::string status_lists(const nlohmann::json& primitive, const core::KindDeclaration& kind,
                                       kube::WallTime now);

}  // namespace konductor::kondctl
