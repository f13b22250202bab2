#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>

namespace konductor::kube {

/// An event that a watch gives its consumer, which keeps a cache (the view) of the objects. A list is `begin`, one
/// `apply` for each object, and `synced`; cached objects that the list lacks are gone. After that, `apply` and `remove`
/// follow in the order of resourceVersions.
struct ViewEvent {
  enum class Kind {
    begin,     // a list starts
    apply,     // the object was added or modified
    remove,    // the object is gone; `object` is its last state
    synced,    // the list is complete up to resource_version
    progress,  // nothing else changed up to resource_version (bookmark)
    failed     // the list or watch has failed and will be retried; `message` says why; the view may be stale
  };
  Kind kind = Kind::begin;
  std::shared_ptr<const nlohmann::json> object;  // only for apply and remove
  std::string resource_version;                  // the object's; for synced and progress, the view is complete up to it
  std::string message;                           // for failed; for synced, why the view polls and does not watch
  Errc code = Errc::unavailable;                 // only for failed
  bool is_added = false;  // for apply: the watch event was ADDED, so the object is new or has begun to match
  ErrorCause cause = {};  // only for failed
};

}  // namespace konductor::kube
