#include "jobs/controller/termination_check.hpp"

#include "core/decision/running_pods.hpp"
#include "jobs/controller/workload_calls.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {

using kube::Now;
using nlohmann::json;

void TerminationCheck::on_unused(const std::string& key, const std::string& claim_uid) {
  auto& unused = workloads_[key].unused_claims;
  // Forget deleted claims. Otherwise the set would grow for as long as the workload waits.
  const auto* known = parts_.view.find(key);
  std::erase_if(unused, [known](const std::string& uid) {
    return known == nullptr ||
           std::ranges::none_of(known->claims, [&](const auto& managed) { return managed.claim.metadata.uid == uid; });
  });
  unused.insert(claim_uid);
}

void TerminationCheck::reset(const std::string& key) {
  const auto found = workloads_.find(key);
  if (found == workloads_.end()) return;
  found->second.progress = {};
  found->second.pages = found->second.pages.again();
  found->second.children = {};
}

/// The workload is itself the Pod, and the view shows it. So no list is needed, and `next_list` stores the time of the
/// release.
bool TerminationCheck::confirm_end_of_pod(const KnownWorkload& known, const std::string& key, Now now) {
  if (known.workload && !known.workload->finished) return true;  // the Pod releases the claim before it finishes
  auto& release_at = workloads_[key].progress.next_list;
  if (!release_at) release_at = now.mono + parts_.settings.pod_claim_delay;
  if (now.mono >= *release_at) return true;
  parts_.due.add(key, *release_at);
  return false;
}

/// Returns true while the workload's controller may still create a Pod for a start that was since called off. The watch
/// shows when that submission is over, unless the workload is deleted.
bool TerminationCheck::wait_for_submission(const KnownWorkload& known, const std::string& key, Now now) {
  const auto& last_state = known.workload ? known.workload : known.deleted;
  if (!last_state || !last_state->may_be_submitting) return false;
  auto& submitted_by = workloads_[key].progress.submitted_by;
  if (!submitted_by) submitted_by = now.mono + parts_.settings.submission_timeout;
  if (now.mono >= *submitted_by) return false;
  parts_.due.add(key, *submitted_by);
  return true;
}

/// Each call sends at most one list request, and the response queues the workload again. So the calls advance through
/// these stages, which Progress records:
/// 1. Wait until the workload's controller can no longer be about to create a Pod.
/// 2. If the type has nested workloads, repeat each of the nested_lists() until it shows that nothing runs.
/// 3. If children create the Pods, list the children until none of them can create a Pod. That gives the pod_selector.
/// 4. List the Pods until none of them runs. Only then does the function return true for a grant that was used.
bool TerminationCheck::confirm_end(const KnownWorkload& known, const ManagedClaim& claim, Now now) {
  if (claim.type->is_pod() && claim.kind->mode == core::Mode::granted)
    return confirm_end_of_pod(known, claim.workload_key(), now);
  if (!claim.holds()) return true;
  auto& state = workloads_[claim.workload_key()];
  auto& progress = state.progress;
  if (state.unused_claims.contains(claim.claim.metadata.uid)) return true;
  if (known.workload && known.workload->has_remote_pods) {
    reset(claim.workload_key());
    return false;  // the watch shows when the Job's manager reports that the remote Pods have finished
  }
  if (progress.pods_ended) return true;
  if (wait_for_submission(known, claim.workload_key(), now)) return false;
  if (!progress.next_list) {
    const auto last_pod_at =
        std::max(now.mono + parts_.settings.last_pod_delay, state.started + parts_.settings.first_pod_delay);
    progress.next_list = known.workload && known.workload->finished ? now.mono : last_pod_at;
  }
  if (now.mono < *progress.next_list) {
    parts_.due.add(claim.workload_key(), *progress.next_list);
    return false;
  }
  const auto send_paged_list = [&](std::string operation, kube::Request request) {
    auto handle = [this, claim](const Result<json>& page, Now then) { return on_page(claim, page, then); };
    parts_.outbox.send({claim.workload_key(), std::move(operation), std::move(handle)}, std::move(request));
  };
  if (progress.nested_ended < nested_lists(claim)) {
    send_paged_list("list the parts of " + claim.workload_name, list_nested(claim, progress.nested_ended, state.pages));
    return false;
  }
  // Also list the workload's own Pods: it may have been started without the run_label that nested lists select by.
  if (progress.pod_selector.empty()) progress.pod_selector = selector_of_pods(claim);
  // The selector is still empty if children create the Pods. on_page() sets it when no child can create a Pod.
  if (progress.pod_selector.empty())
    send_paged_list(fmt::format("list {} of {}", claim.type->pods.through->resource.plural, claim.workload_name),
                    list_children(claim, state.pages));
  else
    list_pods(claim, progress.pod_selector);
  return false;
}

Result<CallResult> TerminationCheck::on_page(const ManagedClaim& claim, const Result<json>& page, Now now) {
  const std::string key = claim.workload_key();
  auto& state = workloads_[key];
  auto& progress = state.progress;
  const bool is_nested = progress.nested_ended < nested_lists(claim);
  const bool is_paged = progress.nested_ended + 1 != nested_lists(claim);  // the last nested list fetches only one Pod
  if (!page && is_paged && state.pages.reduce_after(page.error())) return CallResult::undecided;
  bool is_looping = false;
  // Both sorts of lists collect their result in `state.children`. For a nested list, `may_create_pods` means that some
  // page has shown an object that has not ended.
  if (page) {
    if (!is_nested)
      state.children = with_page(std::move(state.children), claim, *page);
    else if (!shows_nested_ended(claim, progress.nested_ended, *page))
      state.children.may_create_pods = true;
    if (is_paged) is_looping = !state.pages.take(*page);
    if (!is_looping && state.pages.has_more()) return CallResult::undecided;
  }

  state.pages = state.pages.again();
  ChildSummary children = std::exchange(state.children, {});
  if (is_looping)
    return std::unexpected(
        Error{Errc::protocol_violation, "the API server sent the same continue token twice in a list"});
  if (!page) {
    // If the workload is gone and the listed type has no CRD, the objects were deleted with that CRD.
    const auto* known = parts_.view.find(key);
    const bool has_no_type = page.error().code == Errc::not_installed && known != nullptr && known->is_gone;
    if (!has_no_type) return mark_deleted_if_gone(parts_.view, key, page.error());
    children = {};
  }
  if (is_nested && !children.may_create_pods) {
    ++progress.nested_ended;
  } else {
    // Delay the Pod list too: the controller of a child may not have seen the child's end yet.
    if (!is_nested) progress.pod_selector = selector_of_pods(claim, children);
    progress.next_list = now.mono + parts_.settings.pod_poll;
  }
  return page ? CallResult::succeeded : CallResult::undecided;
}

void TerminationCheck::list_pods(const ManagedClaim& claim, const std::string& selector) {
  auto handle = [this, key = claim.workload_key()](const Result<json>& list, Now now) -> Result<CallResult> {
    if (!list) return mark_deleted_if_gone(parts_.view, key, list.error());
    auto& progress = workloads_[key].progress;
    progress.pods_ended = !core::shows_running_pod(*list);
    if (!progress.pods_ended) progress.next_list = now.mono + parts_.settings.pod_poll;
    return CallResult::succeeded;
  };
  parts_.outbox.send({claim.workload_key(), "list pods of " + claim.workload_name, std::move(handle)},
                     core::list_running_pod(claim.claim.metadata.name.ns, selector));
}

}  // namespace konductor::jobs
