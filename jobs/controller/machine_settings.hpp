#pragma once

#include "core/model/reservation.hpp"
#include "jobs/claims/wait_options.hpp"
#include "kube/values/time.hpp"

#include <chrono>
#include <cstddef>

namespace konductor::jobs {

/// The limits and delays of `konductor jobs` and `konductor pods`.
struct MachineSettings {
  std::size_t parallel = 32;                          // requests in flight; one namespace gets at most half
  kube::Duration renew = std::chrono::minutes{5};     // between two renewals of a claim
  kube::Duration pod_poll = std::chrono::seconds{1};  // between two Pod lists for a workload that is over
  /// Delays the first Pod list: a Job controller that has not yet seen a suspension or deletion can add a Pod.
  kube::Duration last_pod_delay = std::chrono::seconds{1};
  /// A busy Job controller can create a Job's first Pods this long after the start, even if it is suspended or deleted.
  kube::Duration first_pod_delay = std::chrono::seconds{10};
  /// The claims of a suspended or deleted workload stay at most this long for a submission that may be in progress.
  kube::Duration submission_timeout = std::chrono::minutes{1};
  /// The operator ends the claim of a finished Pod. Deleting the claim waits this long, to avoid a write conflict.
  kube::Duration pod_claim_delay = std::chrono::seconds{1};
  /// A claim that has waited this long shows that its primitive is busy. A free primitive grants sooner.
  kube::Duration give_back_after = core::immediate_grant_window;
  /// A wait for a lock is "brief" for this long. Giving a lock back and taking it again would cost short work more time
  /// than the idle lock costs others.
  kube::Duration brief_wait = std::chrono::seconds{2};
  /// A workload waits at most this long for the dry run of an older workload that shares a primitive with it.
  kube::Duration keep_order_for = std::chrono::seconds{1};
  /// The watch may show a write of a primitive this much later.
  kube::Duration watch_lag = std::chrono::milliseconds{500};
  kube::Duration warn_after = std::chrono::seconds{30};         // for a missing primitive or a silent operator
  kube::Duration retry_first = std::chrono::milliseconds{100};  // back-off after the first failed request
  kube::Duration retry_max = std::chrono::seconds{30};
  kube::Duration pending_timeout = no_pending_timeout;  // for Jobs without the pending_timeout_annotation
};

}  // namespace konductor::jobs
