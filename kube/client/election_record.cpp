#include "kube/client/election_record.hpp"

#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <limits>
#include <string_view>
#include <utility>

// Nobody leads while the Lease has the restored_annotation.

namespace konductor::kube {
namespace {

/// Longest leaseDurationSeconds of another holder that counts. A holder that wrote a year must not stop the election
/// for a year.
constexpr std::int64_t max_lease_duration_s = 3600;
/// The API server stores leaseTransitions in 32 bits, and refuses a greater number.
constexpr std::int64_t max_transitions = std::numeric_limits<std::int32_t>::max();

std::int64_t whole_seconds(Duration duration) {
  return std::max<std::int64_t>(1, std::chrono::ceil<std::chrono::seconds>(duration).count());
}

/// Returns the annotation's value after the prefix `signature`. Empty if the prefix differs: another process wrote it.
std::string annotation_after_signature(const nlohmann::json& lease, const char* annotation,
                                       const std::string& signature) {
  const std::string_view text = annotation_at(lease, annotation);
  return std::string(text.starts_with(signature) ? text.substr(signature.size()) : std::string_view{});
}

}  // namespace

std::string leader_version(const nlohmann::json& lease) {
  const std::string& holder = text_at(lease, "spec.holderIdentity");
  if (holder.empty()) return {};
  return annotation_after_signature(lease, leader_annotation, holder + "/");
}

std::string leader_plugins(const nlohmann::json& lease) {
  const std::string signature = text_at(lease, "spec.holderIdentity") + "/" + leader_version(lease) + " ";
  return annotation_after_signature(lease, plugins_annotation, signature);
}

const Resource& lease_resource() {
  static const Resource resource{"coordination.k8s.io", "v1", "leases"};
  return resource;
}

ElectionRecord::ElectionRecord(NamespacedName lease, const Candidate& candidate, Duration duration)
    : lease_(std::move(lease)),
      identity_(candidate.identity),
      signature_(candidate.identity + "/" + candidate.version),
      plugins_(candidate.plugins),
      duration_(duration),
      versions_(candidate.accepts_bump) {}

void ElectionRecord::observe(const nlohmann::json& lease, MonoTime now) {
  const std::string_view version = text_at(lease, "metadata.resourceVersion");
  if (version != resource_version_) unchanged_since_ = now;
  resource_version_ = version;
  has_restored_annotation_ = !annotation_at(lease, restored_annotation).empty();
  versions_.observe(version, has_restored_annotation_);
  holder_ = text_at(lease, "spec.holderIdentity");
  const std::int64_t transitions = integer_at(lease, "spec.leaseTransitions").value_or(0);
  transitions_ = std::clamp<std::int64_t>(transitions, 0, max_transitions);
  const std::int64_t duration_s = integer_at(lease, "spec.leaseDurationSeconds").value_or(0);
  holder_duration_ = std::chrono::seconds{std::clamp<std::int64_t>(duration_s, 0, max_lease_duration_s)};
}

MonoTime ElectionRecord::free_at() const {
  return unchanged_since_ + std::max(duration_, holder_duration_);
}

bool ElectionRecord::must_annotate() const {
  return !has_restored_annotation_ && (restore() == Restore::suspected || restore() == Restore::proven);
}

std::string ElectionRecord::describe(const std::string& verb) const {
  return fmt::format("{} leases.coordination.k8s.io {}", verb, to_string(lease_));
}

Request ElectionRecord::get() const {
  return kube::get(lease_resource(), lease_);
}

Request ElectionRecord::create(WallTime now) {
  // The Lease does not exist, so forget what was observed of a previous one.
  resource_version_.clear();
  has_restored_annotation_ = false;
  nlohmann::json spec = next_spec(now);
  spec["acquireTime"] = spec["renewTime"];
  spec["leaseTransitions"] = 0;
  const nlohmann::json record = {
      {"apiVersion", "coordination.k8s.io/v1"},
      {"kind", "Lease"},
      {"metadata", {{"name", lease_.name}, {"namespace", lease_.ns}, {"annotations", annotations()}}},
      {"spec", std::move(spec)}};
  return kube::create(lease_resource(), lease_.ns, record);
}

Request ElectionRecord::take_over(WallTime now) {
  nlohmann::json spec = next_spec(now);
  spec["acquireTime"] = spec["renewTime"];
  spec["leaseTransitions"] = is_ours() ? transitions_ : std::min(transitions_ + 1, max_transitions);
  return patch(spec);
}

Request ElectionRecord::renew(WallTime now) {
  return patch(next_spec(now));
}

Request ElectionRecord::release(WallTime now) {
  nlohmann::json spec = next_spec(now);
  spec["holderIdentity"] = "";
  spec["leaseDurationSeconds"] = 1;
  return patch(spec);
}

Request ElectionRecord::annotate(WallTime now) {
  // annotations() writes this time as the value of the restored_annotation.
  renew_time_ = std::max(now, renew_time_);
  return patch(nlohmann::json::object());
}

/// The renewTime grows by at least a microsecond, because a patch that changes nothing makes no new resourceVersion.
/// The other candidates recognize a renewal by its new resourceVersion.
nlohmann::json ElectionRecord::next_spec(WallTime now) {
  renew_time_ = std::max(now, renew_time_ + std::chrono::microseconds{1});
  return {{"holderIdentity", identity_},
          {"leaseDurationSeconds", whole_seconds(duration_)},
          {"renewTime", to_rfc3339_micro(renew_time_)}};
}

nlohmann::json ElectionRecord::annotations() const {
  nlohmann::json all = {{leader_annotation, signature_}};
  if (!plugins_.empty()) all[plugins_annotation] = signature_ + " " + plugins_;
  if (must_annotate()) all[restored_annotation] = to_rfc3339(renew_time_);
  // With the annotation, restore() is `none` only after a restore with --bump-revision that this candidate accepts.
  if (has_restored_annotation_ && restore() == Restore::none) all[restored_annotation] = nullptr;  // removes it
  return all;
}

Request ElectionRecord::patch(const nlohmann::json& spec) const {
  return merge_patch(
      lease_resource(), lease_,
      {{"metadata", {{"resourceVersion", resource_version_}, {"annotations", annotations()}}}, {"spec", spec}});
}

}  // namespace konductor::kube
