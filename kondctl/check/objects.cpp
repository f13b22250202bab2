#include "kondctl/check/objects.hpp"

#include "core/model/reasons.hpp"
#include "core/model/stall.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/wording.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* objects_check = "objects";

struct ObjectProblem {
  CheckStatus status;
  std::string reason;
  std::string message;
};

/// Returns at most one problem for each primitive of a kind. The primitive's own conditions come before its claims.
std::map<kube::NamespacedName, ObjectProblem> problems_in(const ObjectLists& lists, kube::WallTime now) {
  std::map<kube::NamespacedName, ObjectProblem> problems;
  for (const nlohmann::json& primitive : items_of(lists.primitives)) {
    const nlohmann::json* condition = condition_with(primitive, "Ready", "False");
    // A closed primitive is still ready, and has the condition Stalled if it will not open again.
    if (condition == nullptr && lists.kind.closes) condition = condition_with(primitive, "Stalled", "True");
    if (condition == nullptr) continue;
    const auto verdict = core::wait_verdict(primitive, lists.kind.wait, /*round=*/{});
    // A primitive that has opened or failed for good is not stalled. That does not hold for a kind that can close
    // again.
    if (verdict.kind != core::WaitVerdict::Kind::waiting && !lists.kind.closes) continue;
    const std::string& reason = kube::text_at(*condition, "reason");
    const bool is_stalled = reason == core::decision_stalled || reason == core::grant_not_published;
    problems.insert(
        {{kube::text_at(primitive, "metadata.namespace"), kube::text_at(primitive, "metadata.name")},
         {is_stalled ? CheckStatus::failed : CheckStatus::warning, reason, kube::text_at(*condition, "message")}});
  }
  // An operator that cannot write the status, or does not see the claims, cannot report that it is stalled.
  // Claims that have had no status for a long time show such a stall.
  for (const nlohmann::json& object : items_of(lists.unanswered)) {
    const auto claim = core::parse_claim(object, lists.kind);
    if (!claim || claim->metadata.deleting) continue;
    if (now < kube::WallTime{kube::Duration{claim->metadata.created}} + core::stall_timeout) continue;
    problems.insert({claim->spec.primitive,
                     {CheckStatus::failed, core::no_operator_reason,
                      fmt::format("no operator has answered {} {} for more than {} s", lists.kind.claim.singular,
                                  claim->metadata.key, core::stall_timeout.count())}});
  }
  return problems;
}

}  // namespace

CheckLines check_objects(const Evidence& evidence) {
  std::map<std::string, CheckLines> by_reason;
  std::optional<Error> error;
  for (const ObjectLists& lists : evidence.objects) {
    for (const JsonResponse* list : {&lists.primitives, &lists.unanswered})
      if (!*list && !error) error = list->error();
    for (const auto& [name, problem] : problems_in(lists, evidence.now)) {
      const std::string kind_name = lists.kind.display_name();
      by_reason[problem.reason].push_back(
          {objects_check, problem.status, fmt::format("{} {}: {}", kind_name, kube::to_string(name), problem.message),
           fmt::format("kondctl why {}/{} -n {}", kind_name, shell_quoted(name.name), shell_quoted(name.ns))});
    }
  }
  CheckLines lines;
  for (auto& [reason, same] : by_reason) {
    lines.push_back(std::move(same.front()));
    if (same.size() > 1) lines.back().message += fmt::format(" ({} objects have {})", same.size(), reason);
  }
  if (error) lines.push_back(line_for_error(objects_check, *error));
  if (!lines.empty()) return lines;
  if (evidence.objects_ns.empty()) return {{objects_check, CheckStatus::ok, "none is stalled in any namespace"}};
  return {{objects_check, CheckStatus::ok, fmt::format("none is stalled in namespace {}", evidence.objects_ns)}};
}

}  // namespace konductor::kondctl
