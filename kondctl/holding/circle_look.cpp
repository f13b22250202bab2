#include "kondctl/holding/circle_look.hpp"

#include "jobs/workloads/workload_table.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/why/advice/findings.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/lookup.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr kube::Duration first_pause = std::chrono::seconds{30};
constexpr kube::Duration longest_pause = std::chrono::minutes{10};
constexpr const char* cannot_look = "this wait may be a deadlock, but kondctl cannot check that: ";

}  // namespace

CircleLook::CircleLook(Session& session, std::span<const core::KindDeclaration> kinds, Awaited awaited)
    : session_(session),
      catalogue_{kinds, jobs::workload_types()},
      awaited_(std::move(awaited)),
      timer_(session.io.get_executor()),
      pause_(first_pause) {
  plan();
}

void CircleLook::plan() {
  timer_.expires_after(std::exchange(pause_, std::min(pause_ * 2, longest_pause)));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error && awaited_() != nullptr) look();
  });
}

void CircleLook::look() {
  const std::string& ns = awaited_()->claim.ns;
  Inventory inventory(catalogue_, ns, first_sources(catalogue_, ns, operator_namespace(), Pods::in_part));
  survey_.emplace(session_, std::move(inventory), Survey::Mode::once,
                  Survey::Hooks{.changed = [this] { judge(); },
                                .failed =
                                    [this](const Error& error) {
                                      if (is_retryable(error.code)) return plan();
                                      session_.console.note(cannot_look + error.detail);
                                    }});
}

void CircleLook::judge() {
  survey_->stop();
  const ClaimWish* wish = awaited_();
  if (wish == nullptr) return;
  const kube::WallTime now = session_.client->server_now();
  Graph graph = build_graph(survey_->inventory(), Workers::involved, now);
  const Question ours{{wish->kind->claim.singular, wish->claim.ns, wish->claim.name}, wish->kind};
  const auto subject = look_up(graph, ours, survey_->inventory());
  if (!subject && subject.error().code != Errc::not_found)
    return session_.console.note(cannot_look + subject.error().detail);
  for (const Finding& finding : subject ? findings_for(graph, *subject, now) : std::vector<Finding>{}) {
    if (finding.cause.reason != deadlock_reason) continue;
    session_.console.note(finding.cause.message);
    session_.console.note(finding.cause.advice);
    return session_.console.note("to avoid this, take all in one command: run NAME --with KIND/NAME");
  }
  plan();
}

}  // namespace konductor::kondctl
