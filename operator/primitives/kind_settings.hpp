#pragma once

#include "core/model/claim_lifetime.hpp"
#include "core/observe/availability.hpp"
#include "kube/client/clock.hpp"
#include "kube/values/resource.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace konductor::engine {

struct KindSettings {
  std::string component = "konductor";  // source of the Events
  std::string identity;                 // name of this replica
  std::uint32_t batch = 128;            // most pending grants; below 1000, as each resourceVersion has 1000 tokens
  // Most requests in flight for this kind. More would not finish the work earlier, and other clients would wait longer
  // for the API server.
  std::uint32_t parallel = 16;
  std::uint32_t max_claims = 20000;      // most waiting claims that a primitive serves; a condition says if more wait
  std::uint32_t first_claims = 64;       // kinds with `sees_first` see so many waiting claims at first
  std::uint32_t watches = 1000;          // most watches of objects that decisions want to see
  std::string rbac_hint;                 // end of the message about a missing RBAC rule: where to add it
  std::uint32_t metrics_objects = 1000;  // most objects with metrics of their own
  // The types whose objects say in spec.allowedNamespaces which other namespaces may see them. No decision sees
  // anything else in another namespace.
  std::vector<kube::Resource> shared_types;
  std::vector<core::AwaitableKind> kinds;  // all that are loaded
  std::vector<std::string> cluster_types;  // the cluster-scoped types that decisions may see, as people name them
  bool keeps_history = false;              // the caller takes the entries of the history after each round
  kube::Duration default_ttl = core::default_claim_ttl;
  kube::Duration keep_terminal = std::chrono::minutes{10};          // an ended claim is deleted after this time
  kube::Duration status_interval = std::chrono::milliseconds{300};  // pause between status writes that are not urgent
  kube::Duration retry_first = std::chrono::milliseconds{50};       // first pause after a failed request
  kube::Duration retry_max = std::chrono::seconds{5};
  kube::Duration withhold_grants{
      0};  // no grants for so long after a start; for an etcd that was restored from a backup
};

}  // namespace konductor::engine
