#include "kondctl/why/advice/final_fixes.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

const WorkerNode* worker_named(const Graph& graph, const std::optional<ObjectRef>& ref) {
  const auto id = ref ? graph.find(*ref) : std::nullopt;
  return id ? std::get_if<WorkerNode>(&graph.nodes[*id].role) : nullptr;
}

Fix unless_it_must_finish(const Graph& graph, const Fix& fix) {
  const auto held = fix.ended_worker ? graph.must_finish.find(id_of(*fix.ended_worker)) : graph.must_finish.end();
  if (held == graph.must_finish.end()) return fix;
  return hint(fmt::format("Do not end {} before you have asked its owner: its work under {} may be half done",
                          graph.label(*fix.ended_worker), graph.subject(held->second)));
}

std::optional<Fix> fix_for_later_runs(const Graph& graph, const Fix& fix) {
  if (const WorkerNode* edited = worker_named(graph, fix.edited); edited != nullptr && edited->cronjob)
    return edit_fix(*edited->cronjob,
                    "For later runs, make the same change in the jobTemplate of " + graph.label(*edited->cronjob));
  const WorkerNode* ended = worker_named(graph, fix.ended_worker);
  if (ended == nullptr || !ended->cronjob || ended->is_seen_working) return std::nullopt;
  return edit_fix(*ended->cronjob,
                  fmt::format("If its next Job would have the same problem, correct {}", graph.label(*ended->cronjob)));
}

std::vector<Fix> final_fixes(const Graph& graph, const std::vector<Fix>& drafts) {
  std::vector<Fix> fixes;
  const auto add = [&fixes](Fix fix) {
    if (!std::ranges::contains(fixes, fix)) fixes.push_back(std::move(fix));
  };
  for (const Fix& fix : drafts) {
    if (const WorkerNode* ended = worker_named(graph, fix.ended_worker); ended != nullptr && ended->log)
      add(log_hint(*ended->log, fmt::format("To see what {} does", graph.label(*fix.ended_worker))));
    add(unless_it_must_finish(graph, fix));
    if (auto later = fix_for_later_runs(graph, fix)) add(std::move(*later));
  }
  return fixes;
}

}  // namespace

std::vector<Finding> with_final_fixes(const Graph& graph, std::vector<Finding> found) {
  for (Finding& finding : found) {
    Cause& cause = finding.cause;
    cause.fixes = final_fixes(graph, cause.fixes);
    if (!cause.fixes.empty()) cause.advice = line_of(cause.fixes.front());
  }
  return found;
}

}  // namespace konductor::kondctl
