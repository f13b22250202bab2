#pragma once

#include "kube/values/time.hpp"

namespace konductor::kondctl::test {

/// When the tests of the tables look at them.
inline const kube::WallTime now = *kube::parse_rfc3339("2024-01-15T10:30:00Z");

}  // namespace konductor::kondctl::test
