#pragma once

#include "core/model/reservation.hpp"
#include "kube/values/time.hpp"

#include <chrono>
#include <cstddef>

namespace konductor::jobs {

struct JobSettings {
  std::size_t parallel = 32;  // requests at a time; one namespace gets half of them
  kube::Duration renew = std::chrono::minutes{5};
  kube::Duration pod_poll = std::chrono::seconds{1};  // between two lists of the Pods of a Job that is over
  /// A Job that was suspended or deleted while it ran can get one more Pod from a Job controller that has not seen this
  /// yet. So its Pods are listed only this much later.
  kube::Duration last_pod_delay = std::chrono::seconds{1};
  /// A busy Job controller can create the first Pods of a Job this long after the start, also if the Job was suspended
  /// or deleted meanwhile.
  kube::Duration first_pod_delay = std::chrono::seconds{10};
  /// The operator ends the claim of a Pod that has ended. It is deleted this much later, so that no write conflicts.
  kube::Duration tidy_after = std::chrono::seconds{1};
  /// A Job gives back what it holds when another claim has waited this long. A free primitive grants sooner.
  kube::Duration give_back_after = core::immediate_grant_window;
  /// A Job waits at most this long for the dry run of an older Job that needs one of its primitives.
  kube::Duration keep_order_for = std::chrono::seconds{1};
  /// The watch may lack a primitive this long after it was written.
  kube::Duration watch_lag = std::chrono::milliseconds{500};
  kube::Duration warn_after = std::chrono::seconds{30};  // of a name that does not exist, or a silent operator
  kube::Duration retry_first = std::chrono::milliseconds{100};
  kube::Duration retry_max = std::chrono::seconds{30};
};

}  // namespace konductor::jobs
