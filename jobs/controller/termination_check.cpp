#include "jobs/controller/termination_check.hpp"

#include "core/decision/running_pods.hpp"
#include "jobs/controller/workload_calls.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::jobs {

using kube::Now;
using nlohmann::json;

void TerminationCheck::on_unused(const std::string& key, const std::string& claim_uid) {
  auto& unused = jobs_[key].unused_claims;
  // A Job can give claims back for as long as it waits.
  const auto* known = use_.view.find(key);
  std::erase_if(unused, [known](const std::string& uid) {
    return known == nullptr ||
           std::ranges::none_of(known->claims, [&uid](const KeptClaim& one) { return one.claim.metadata.uid == uid; });
  });
  unused.insert(claim_uid);
}

void TerminationCheck::reset(const std::string& key) {
  const auto found = jobs_.find(key);
  if (found == jobs_.end()) return;
  found->second.progress = {};
  found->second.pages = found->second.pages.again();
  found->second.members = {};
}

/// The view shows the only Pod of these claims, so this needs no list.
bool TerminationCheck::confirm_end_of_pod(const KnownJob& known, const std::string& key, Now now) {
  if (known.job && !known.job->finished) return true;
  auto& tidy_at = jobs_[key].progress.next_list;
  if (!tidy_at) tidy_at = now.mono + use_.settings.tidy_after;
  if (now.mono >= *tidy_at) return true;
  use_.due.add(key, *tidy_at);
  return false;
}

bool TerminationCheck::confirm_end(const KnownJob& known, const KeptClaim& claim, Now now) {
  if (claim.type->is_pod() && claim.kind->mode == core::Mode::granted)
    return confirm_end_of_pod(known, claim.job_key(), now);
  if (!claim.holds()) return true;
  auto& state = jobs_[claim.job_key()];
  auto& progress = state.progress;
  if (state.unused_claims.contains(claim.claim.metadata.uid)) return true;
  if (known.job && known.job->has_remote_pods) {
    reset(claim.job_key());
    return false;  // the watch shows when its manager reports their end
  }
  if (progress.pods_ended) return true;
  if (!progress.next_list) {
    const auto last_pod_at =
        std::max(now.mono + use_.settings.last_pod_delay, state.started + use_.settings.first_pod_delay);
    progress.next_list = known.job && known.job->finished ? now.mono : last_pod_at;
  }
  if (now.mono < *progress.next_list) {
    use_.due.add(claim.job_key(), *progress.next_list);
    return false;
  }
  const auto list_parts = [&](std::string doing, kube::Request request) {
    auto take = [this, claim](const Result<json>& page, Now then) { return take_parts(claim, page, then); };
    use_.outbox.send({claim.job_key(), std::move(doing), std::move(take)}, std::move(request));
  };
  if (progress.nested_ended < nested_lists(claim)) {
    list_parts("list the parts of " + claim.job_name, list_nested(claim, progress.nested_ended, state.pages));
    return false;
  }
  // The Job may have been started without the label that the lists above select by.
  if (progress.pod_selector.empty()) progress.pod_selector = selector_of_pods(claim);
  if (progress.pod_selector.empty()) {
    list_parts("list " + claim.type->pods.through->resource.plural + " of " + claim.job_name,
               list_members(claim, state.pages));
  } else {
    list_pods(claim, progress.pod_selector);
  }
  return false;
}

/// Takes a page of list_nested() or list_members(), and keeps none of its objects.
Result<Answered> TerminationCheck::take_parts(const KeptClaim& claim, const Result<json>& page, Now now) {
  const std::string key = claim.job_key();
  auto& state = jobs_[key];
  auto& progress = state.progress;
  const bool is_nested = progress.nested_ended < nested_lists(claim);
  const bool is_paged = progress.nested_ended + 1 != nested_lists(claim);
  if (!page && is_paged && state.pages.reduce_after(page.error())) return Answered::undecided;
  if (page && !is_nested) state.members = with_page(std::move(state.members), claim, *page);
  if (page && is_nested && !shows_nested_ended(claim, progress.nested_ended, *page))
    state.members.may_create_pods = true;
  const bool is_stuck = page && is_paged && !state.pages.take(*page);
  if (page && !is_stuck && state.pages.has_more()) return Answered::undecided;

  state.pages = state.pages.again();
  Members members = std::exchange(state.members, {});
  if (is_stuck) return Error{Errc::protocol_violation, "the API server sent the same continue token twice in a list"};
  if (!page) {
    // The parts of a Job that is gone were deleted with their CRD.
    const auto* known = use_.view.find(key);
    const bool has_no_type = page.error().code == Errc::not_installed && known != nullptr && known->is_gone;
    if (!has_no_type) return lose_job_if_gone(use_.view, key, page.error());
    members = {};
  }
  if (is_nested && !members.may_create_pods) {
    ++progress.nested_ended;
  } else {
    // The list of Pods waits too: the controller of a member may not have seen its end yet.
    if (!is_nested) progress.pod_selector = selector_of_pods(claim, members);
    progress.next_list = now.mono + use_.settings.pod_poll;
  }
  return page ? Answered::succeeded : Answered::undecided;
}

void TerminationCheck::list_pods(const KeptClaim& claim, const std::string& selector) {
  auto take = [this, key = claim.job_key()](const Result<json>& list, Now now) -> Result<Answered> {
    if (!list) return lose_job_if_gone(use_.view, key, list.error());
    auto& progress = jobs_[key].progress;
    progress.pods_ended = !core::shows_running_pod(*list);
    if (!progress.pods_ended) progress.next_list = now.mono + use_.settings.pod_poll;
    return Answered::succeeded;
  };
  use_.outbox.send({claim.job_key(), "list pods of " + claim.job_name, std::move(take)},
                   core::list_running_pod(claim.claim.metadata.name.ns, selector));
}

}  // namespace konductor::jobs
