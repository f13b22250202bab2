#include "operator/claims/pod_tracker.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::engine {
namespace {

constexpr auto lag_pause = std::chrono::seconds{1};  // pause while the watch lags behind the last lookup

bool has_ended(core::PodState state) noexcept {
  return state == core::PodState::succeeded || state == core::PodState::failed || state == core::PodState::gone;
}

}  // namespace

core::PodState state_of_pod(const nlohmann::json& pod, const std::string& uid) {
  if (kube::text_at(pod, "metadata.uid") != uid) return core::PodState::gone;
  const auto phase = kube::text_at(pod, "status.phase");
  if (phase == "Succeeded") return core::PodState::succeeded;
  return phase == "Failed" ? core::PodState::failed : core::PodState::alive;
}

bool PodTracker::apply(const std::string& uid, std::uint64_t rv, bool is_terminating) {
  const auto [pod, is_new] = alive_.target().try_emplace(uid, is_terminating);
  const bool has_changed = is_new || pod->second != is_terminating;
  pod->second = is_terminating;
  if (alive_.is_listing()) return false;  // the caller checks all Pods after finish_list()
  rv_ = std::max(rv_, rv);
  return has_changed;
}

void PodTracker::remove(const std::string& uid, std::uint64_t rv, bool was_terminating) {
  rv_ = std::max(rv_, rv);
  alive_.target().erase(uid);
  if (const auto found = referenced_.find(uid); found != referenced_.end())
    found->second.was_terminating = was_terminating;
  // The watch has only metadata, so a Pod that has finished counts as `gone` too.
  set_state(uid, core::PodState::gone, rv);
}

void PodTracker::finish_list(std::uint64_t rv) {
  rv_ = std::max(rv_, rv);
  alive_.finish_list();
}

void PodTracker::progress(std::uint64_t rv) noexcept {
  rv_ = std::max(rv_, rv);
}

void PodTracker::refer(const std::string& uid, const std::string& claim_uid) {
  if (uid.empty()) return;
  const bool is_new_claim = pod_of_.emplace(claim_uid, uid).second;
  if (is_new_claim) refer(uid);
}

void PodTracker::forget_claim(const std::string& claim_uid) {
  const auto pod = pod_of_.extract(claim_uid);
  if (!pod.empty()) forget(pod.mapped());
}

void PodTracker::refer(const std::string& uid) {
  if (!uid.empty()) ++referenced_[uid].references;
}

bool PodTracker::forget(const std::string& uid) {
  const auto found = referenced_.find(uid);
  if (found == referenced_.end()) return false;
  --found->second.references;
  if (found->second.references > 0) return false;
  referenced_.erase(found);
  return true;
}

void PodTracker::set_state(const std::string& uid, core::PodState state, std::uint64_t rv) {
  const auto found = referenced_.find(uid);
  if (found == referenced_.end() || has_ended(found->second.state)) return;
  found->second.state = state;
  found->second.rv = std::max(found->second.rv, rv);
}

void PodTracker::set_result(const std::string& uid, core::WorkResult result) {
  const auto found = referenced_.find(uid);
  if (found != referenced_.end() && has_ended(found->second.state)) found->second.result = result;
}

std::optional<core::WorkResult> PodTracker::result(const std::string& uid) const {
  const auto found = referenced_.find(uid);
  return found == referenced_.end() ? std::nullopt : found->second.result;
}

kube::MonoTime PodTracker::next_lookup(const std::string& uid, kube::MonoTime now) const {
  if (lookups_in_flight_.contains(uid)) return kube::MonoTime::max();
  if (const auto found = referenced_.find(uid); found != referenced_.end() && now < found->second.retry.not_before)
    return found->second.retry.not_before;
  return needs_lookup(uid) || has_ended(state(uid)) ? now : now + lag_pause;
}

core::PodState PodTracker::state(const std::string& uid) const {
  if (uid.empty()) return core::PodState::none;
  const auto found = referenced_.find(uid);
  // The end of a Pod is final, because its UID never comes back.
  if (found != referenced_.end() && has_ended(found->second.state)) return found->second.state;
  if (alive_.objects().contains(uid)) return core::PodState::alive;
  return found == referenced_.end() ? core::PodState::unknown : found->second.state;
}

bool PodTracker::was_deleted_while_running(const std::string& uid) const {
  if (const auto shown = alive_.objects().find(uid); shown != alive_.objects().end()) return shown->second;
  const auto found = referenced_.find(uid);
  return found != referenced_.end() && found->second.was_terminating;
}

bool PodTracker::is_unresolved(const std::string& uid) const {
  if (!alive_.is_synced() || alive_.objects().contains(uid)) return false;
  const auto found = referenced_.find(uid);
  return found != referenced_.end() && !has_ended(found->second.state);
}

bool PodTracker::needs_lookup(const std::string& uid) const {
  if (!is_unresolved(uid)) return false;
  const auto found = referenced_.find(uid);
  // If a lookup that is newer than the watch has found the Pod alive, the watch only has to catch up.
  return found->second.state == core::PodState::unknown || found->second.rv <= rv_;
}

}  // namespace konductor::engine
