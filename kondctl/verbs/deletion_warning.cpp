#include "kondctl/verbs/deletion_warning.hpp"

#include "core/manifests/deletion_hints.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr std::size_t max_named_waiters = 3;
constexpr std::size_t max_waiter_length = 100;  // so that the advice at the end of the warning is never cut off

std::string waiting_count_text(std::int64_t count) {
  return fmt::format("has {} waiting claim{}", count, count == 1 ? "" : "s");
}

/// Returns "has 5 waiting claims (a, b, c and 2 more)". At least one claim must be waiting.
std::string describe_waiters(const std::vector<ListedClaim>& waiting) {
  const std::size_t named = std::min(waiting.size(), max_named_waiters);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < named; ++i) {
    const core::Claim& claim = waiting[i].view.claim;
    const std::string ns_prefix = claim.crosses_namespaces() ? claim.metadata.name.ns + "/" : "";
    const std::string name = claim.spec.holder.empty() ? claim.metadata.key : ns_prefix + claim.spec.holder;
    names.push_back(kube::one_line(name, max_waiter_length));
  }
  const std::string count_text = waiting_count_text(std::ssize(waiting));
  if (named == waiting.size()) return fmt::format("{} ({})", count_text, fmt::join(names, ", "));
  return fmt::format("{} ({} and {} more)", count_text, fmt::join(names, ", "), waiting.size() - named);
}

std::optional<std::string> find_waiters(const core::KindDeclaration& kind, const json& primitive,
                                        std::optional<std::vector<json>> claims) {
  if (kind.mode != core::Mode::granted) {
    // This kind grants nothing. Its waiters only watch the primitive, so kondctl cannot know whether there are any.
    const bool is_awaited = !kind.wait.open_phase.empty() &&
                            core::wait_verdict(primitive, kind.wait, {}).kind == core::WaitVerdict::Kind::waiting;
    if (!is_awaited) return std::nullopt;
    return fmt::format("was not {} yet", kind.wait.open_phase);
  }
  if (claims) {
    const auto sorted = sorted_claims(std::move(*claims), kind, name_of(primitive));
    if (sorted.waiting.empty()) return std::nullopt;
    return describe_waiters(sorted.waiting);
  }
  if (!core::counts_waiting(kind)) return "may have waiting claims, which kondctl could not list";
  const auto count = kube::integer_at(primitive, fmt::format("status.{}", core::waiting_field)).value_or(0);
  if (count <= 0) return std::nullopt;
  return waiting_count_text(count);
}

}  // namespace

std::optional<std::string> find_deletion_warning(const core::KindDeclaration& kind, const json& primitive,
                                                 std::optional<std::vector<json>> claims) {
  const auto finding = find_waiters(kind, primitive, std::move(claims));
  if (!finding) return std::nullopt;
  const kube::NamespacedName name = name_of(primitive);
  const std::string subject = kind.names.singular + " " + kube::to_string(name);
  // fate_of_waiters() ends with a command, which the namespace completes.
  const std::string advice = core::fate_of_waiters(kind) + " " + name.ns;
  return fmt::format("{} {}. {}", subject, *finding, advice);
}

}  // namespace konductor::kondctl
