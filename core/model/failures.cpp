#include "core/model/failures.hpp"

#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

void add(Failures& failures, const NewFailure& failure, const KindDeclaration& kind, kube::WallTime now) {
  const Claim& claim = *failure.claim;
  if (failures.count < std::numeric_limits<std::int64_t>::max()) ++failures.count;
  failures.version = std::max(failures.version, failure.version);
  if (failures.holders.size() >= max_named_failures) failures.holders.erase(failures.holders.begin());
  failures.holders.push_back(
      {claim.metadata.key, claim.spec.holder, std::string(identity_of(claim, kind)), kube::to_rfc3339(now)});
}

}  // namespace

Failures failures_of(const json& primitive) {
  Failures failures;
  const json* stored = kube::find_path(primitive, "status.failures");
  if (stored == nullptr) return failures;
  failures.count = std::max<std::int64_t>(kube::integer_at(*stored, "count").value_or(0), 0);
  failures.version = kube::parse_resource_version(kube::text_at(*stored, "version")).value_or(0);
  failures.paused_since = kube::unless_empty(kube::text_at(*stored, "pausedSince"));
  failures.resumed = kube::text_at(*stored, "resumed");
  if (const json* holders = kube::find_field(*stored, "holders"))
    for (const json& one : *holders)
      failures.holders.push_back({kube::text_at(one, "name"), kube::text_at(one, "holder"),
                                  kube::text_at(one, "identity"), kube::text_at(one, "at")});
  return failures;
}

json to_json(const Failures& failures) {
  if (failures.count == 0) return nullptr;
  json holders = json::array();
  for (const FailedHolder& one : failures.holders) {
    holders.push_back({{"name", one.claim}, {"holder", one.holder}, {"at", one.at}});
    if (!one.identity.empty()) holders.back()["identity"] = one.identity;
  }
  json written = {
      {"count", failures.count}, {"holders", std::move(holders)}, {"version", std::to_string(failures.version)}};
  if (failures.paused_since) written["pausedSince"] = *failures.paused_since;
  if (!failures.resumed.empty()) written["resumed"] = failures.resumed;
  return written;
}

std::int64_t failures_until_pause(const KindDeclaration& kind, const Primitive& primitive) {
  return kind.pauses ? kube::integer_at(*primitive.object, "spec.pauseAfterFailures").value_or(0) : 0;
}

Failures next_failures(const KindDeclaration& kind, const Primitive& primitive, std::vector<NewFailure> added,
                       std::uint64_t last_success, kube::WallTime now) {
  Failures failures = failures_of(*primitive.object);
  // A tool that removes the annotation resumes nothing.
  if (const auto resumed =
          kube::cut_text(kube::annotation_at(*primitive.object, resumed_annotation), max_resumed_bytes);
      !resumed.empty() && resumed != failures.resumed) {
    failures = {};
    failures.resumed = resumed;
  }
  const std::int64_t limit = failures_until_pause(kind, primitive);
  const auto has_reached_limit = [&] { return limit > 0 && failures.count >= limit; };
  if (!has_reached_limit()) failures.paused_since.reset();
  if (failures.version > primitive.rv) failures.version = 0;  // it is of the store that the primitive was copied from
  if (!failures.paused_since) {
    if (last_success > failures.version) {
      failures.count = 0;
      failures.holders.clear();
    }
    std::erase_if(added, [&](const NewFailure& failure) { return failure.version < last_success; });
  }
  std::ranges::stable_sort(added, {}, &NewFailure::version);
  for (const NewFailure& failure : added) add(failures, failure, kind, now);
  if (has_reached_limit() && !failures.paused_since) failures.paused_since = kube::to_rfc3339(now);
  return failures;
}

std::string describe_failures(const Failures& failures, const KindDeclaration& kind) {
  std::vector<std::string> names;
  for (const FailedHolder& one : failures.holders) {
    names.push_back(kube::one_line(one.holder.empty() ? one.claim : one.holder));
    if (!one.identity.empty()) names.back() += fmt::format(" ({} {})", kind.identity_field, kube::quoted(one.identity));
  }
  // During a pause they need not be the last holders, because a success does not reset the count.
  const bool are_last = !failures.paused_since;
  if (failures.count == 1)
    return fmt::format("{} holder has failed: {}", are_last ? "the last" : "a", fmt::join(names, ", "));
  return fmt::format("{}{} holders have failed{}: {}", are_last ? "the last " : "", failures.count,
                     std::cmp_less(names.size(), failures.count) ? ", among them" : "", fmt::join(names, ", "));
}

}  // namespace konductor::core
