#include "tests/support/view_events.hpp"

#include <nlohmann/json.hpp>

#include <memory>
#include <string>

namespace konductor::test {

using kube::ViewEvent;

ViewEvent event_about(ViewEvent::Kind kind, const nlohmann::json& object) {
  return {.kind = kind,
          .object = std::make_shared<const nlohmann::json>(object),
          .resource_version = object["metadata"]["resourceVersion"].get<std::string>(),
          .message = {}};
}

ViewEvent mark(ViewEvent::Kind kind, std::uint64_t rv) {
  return {.kind = kind, .object = nullptr, .resource_version = rv == 0 ? "" : std::to_string(rv), .message = {}};
}

}  // namespace konductor::test
