#pragma once

#include "kube/client/view_event.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>

namespace konductor::test {

/// Returns `apply` or `remove` of an object, as a watch gives it.
kube::ViewEvent event_about(kube::ViewEvent::Kind kind, const nlohmann::json& object);

/// Returns an event about the list or the watch itself. With `rv` 0 it has no version.
kube::ViewEvent mark(kube::ViewEvent::Kind kind, std::uint64_t rv = 0);

}  // namespace konductor::test
