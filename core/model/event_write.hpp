#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"
#include "kube/values/resource.hpp"

#include <cstdint>
#include <string>

namespace konductor::core {

struct EventSubject {
  std::string kind;
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::string api_version = std::string(api_group) + "/" + core::api_version;
};

/// A Kubernetes Event that reports a write. It is sent once that write has succeeded.
struct Announcement {
  EventSubject subject;
  PlanEvent event;
};

/// Returns the request that creates the Event in its subject's namespace. `serial` makes the Event's name unique.
kube::Request event_write(const Announcement& announcement, const std::string& component, std::uint64_t serial,
                          kube::WallTime server_now);

}  // namespace konductor::core
