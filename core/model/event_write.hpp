#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/request.hpp"
#include "kube/values/resource.hpp"

#include <cstdint>
#include <string>

namespace konductor::core {

/// The object that an Event is about.
struct EventSubject {
  std::string kind;
  kube::NamespacedName name;
  std::string uid;
  std::string resource_version;
  std::string api_version = std::string(api_group) + "/" + core::api_version;
};

/// An Event that is written after the write that it reports has succeeded.
struct Announcement {
  EventSubject subject;
  PlanEvent event;
};

/// Creates a core/v1 Event in the subject's namespace. `serial` separates Events of the same microsecond.
kube::Request event_write(const Announcement& announcement, const std::string& component, std::uint64_t serial,
                          kube::WallTime server_now);

}  // namespace konductor::core
