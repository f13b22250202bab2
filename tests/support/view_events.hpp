#pragma once

#include "client/view_event.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <memory>
#include <string>

namespace konductor::test {

/// Returns `apply` or `remove` of an object, as a watch gives it.
inline runtime::ViewEvent event_about(runtime::ViewEvent::Kind kind, const nlohmann::json& object) {
  return {.kind = kind,
          .object = std::make_shared<const nlohmann::json>(object),
          .resource_version = object["metadata"]["resourceVersion"].get<std::string>(),
          .message = {}};
}

/// Returns an event about the list or the watch itself. With `rv` 0 it has no version.
inline runtime::ViewEvent mark(runtime::ViewEvent::Kind kind, std::uint64_t rv = 0) {
  return {.kind = kind, .object = nullptr, .resource_version = rv == 0 ? "" : std::to_string(rv), .message = {}};
}

}  // namespace konductor::test
