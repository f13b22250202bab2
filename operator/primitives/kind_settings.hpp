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
  std::uint32_t batch = 128;            // max. grants per status write; below the 1000 tokens per version
  // Max. requests in flight for this kind. More would not be faster, and would slow down other clients.
  std::uint32_t parallel = 16;
  std::uint32_t requests_per_second = 0;  // the rate limit that all kinds share; 0: none
  std::uint32_t max_claims = 20000;       // max. waiting claims per decision; a condition reports more
  std::uint32_t first_claims = 64;        // waiting claims shown at first, if a plugin needs only the head
  std::uint32_t watches = 1000;           // max. watches of the objects that decisions depend on
  std::string rbac_hint;                  // end of the message about a missing RBAC rule: where to add it
  std::uint32_t metrics_objects = 1000;   // max. primitives with Prometheus series of their own
  // The types whose objects say in spec.allowedNamespaces which other namespaces may see them. No decision sees
  // anything else in another namespace.
  std::vector<kube::Resource> shared_types;
  std::vector<core::AwaitableKind> kinds;  // all loaded kinds
  std::vector<std::string> cluster_types;  // cluster-scoped types that decisions may see, as in the flag
  bool keeps_history = false;              // the caller calls take_history() after each work()
  kube::Duration default_ttl = core::default_claim_ttl;
  kube::Duration keep_terminal = core::default_keep_terminal;       // an ended claim is deleted after this time
  kube::Duration status_interval = std::chrono::milliseconds{300};  // min. pause between writes of mere counts
  kube::Duration retry_first = std::chrono::milliseconds{50};       // first pause after a failed request
  kube::Duration retry_max = std::chrono::seconds{5};
  kube::Duration withhold_grants{0};  // nothing is granted for this long after the start
};

}  // namespace konductor::engine
