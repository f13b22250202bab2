#include "jobs/claims/watched_primitive.hpp"

#include "core/model/claim_lifetime.hpp"
#include "core/model/closing.hpp"
#include "core/model/wait_verdict.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::jobs {
namespace {

std::optional<WatchedPrimitive::Condition> true_condition(const nlohmann::json& object, std::string_view type) {
  const auto* condition = kube::condition_of(object, type);
  if (condition == nullptr || kube::text_at(*condition, "status") != "True") return std::nullopt;
  const std::string& reason = kube::text_at(*condition, "reason");
  if (reason.empty()) return std::nullopt;
  return WatchedPrimitive::Condition{reason, kube::text_at(*condition, "message")};
}

void read_closing(const nlohmann::json& object, WatchedPrimitive& watched) {
  auto& state = watched.state;
  if (state.is_undecidable) state.is_open = false;
  if (state.is_open) return;
  state.why_closed = watched.message;
  if (const auto until = kube::parse_rfc3339(kube::text_at(object, "status.until"))) state.opens_at = *until;
}

}  // namespace

WatchedPrimitive parse_watched_primitive(const nlohmann::json& object, const core::KindDeclaration& kind) {
  using Verdict = core::WaitVerdict::Kind;
  WatchedPrimitive watched;
  watched.resource_version = kube::text_at(object, "metadata.resourceVersion");
  auto& state = watched.state;
  state.uid = kube::text_at(object, "metadata.uid");
  state.allowed = core::parse_allowed_namespaces(object);
  if (kind.mode == core::Mode::granted) {
    // Read no field that a grant changes. Otherwise each grant would wake all waiting workloads.
    state.observed_generation = kube::integer_at(object, "status.observedGeneration").value_or(0);
    state.needs_renewals =
        core::parse_claim_lifetime(kube::text_at(object, "spec.lifetime")) == core::ClaimLifetime::ttl;
    if (!kind.closes) return watched;
  }
  // The verdict is for no particular round, because each workload compares its own round with `served_round`.
  const auto verdict = core::wait_verdict(object, kind.wait, /*round=*/{});
  const auto& served = kind.wait.served_round_field;
  watched.message = verdict.message;
  if (!kind.for_job.word.empty()) state.items = fingerprint(kube::annotation_at(object, prefix + kind.for_job.word));
  state.spec_changes = parse_integer(kube::annotation_at(object, spec_changes_annotation)).value_or(0);
  state.is_open = verdict.kind == Verdict::served;
  state.has_failed = verdict.kind == Verdict::failed;
  state.is_stale = !core::has_status(object) || core::has_stale_phase(object, kind.wait);
  state.served_round = served.empty() ? 0 : kube::integer_at(object, "status." + served).value_or(0);
  if (kind.closes) {
    state.closing = core::closing_of(object, kind);
    state.is_undecidable = core::is_undecidable(object);
  }
  // The conditions of a stale status are missing, or are about a previous spec.
  if (state.is_stale) return watched;
  state.stalled = true_condition(object, "Stalled");
  state.missing = true_condition(object, "Missing");
  state.outdated = true_condition(object, "Outdated");
  state.guessed = true_condition(object, "Guessed");
  if (kind.closes) read_closing(object, watched);
  return watched;
}

}  // namespace konductor::jobs
