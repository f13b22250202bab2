#include "kondctl/acquire/stdio_machine.hpp"

#include "kondctl/acquire/renewals.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

StdioMachine::StdioMachine(RunSettings settings, Duration ttl, MonoTime lost_at)
    : settings_(settings), ttl_(ttl), lost_at_(lost_at) {}

StdioStep StdioMachine::resume(const StdioEvent& event, MonoTime now) {
  now_ = now;
  if (stage_ == Stage::starting) announce(Notice::Event::granted);
  // The clock comes first. The parent reads it too, so an event that kondctl sees late must not take a loss back.
  look_at_clock();
  std::visit([this](const auto& one) { on(one); }, event);
  look_at_clock();
  step_.wake_at = next_time();
  return std::exchange(step_, {});
}

void StdioMachine::on(const ClaimRenewed& event) {
  if (stage_ != Stage::holding || event.lost_at <= lost_at_) return;
  lost_at_ = event.lost_at;
  announce(Notice::Event::renewed);
}

void StdioMachine::on(const ClaimLost& event) {
  if (stage_ == Stage::overdue || stage_ == Stage::ended) return;
  const MonoTime deadline = std::min(times_before(std::min(event.stop_by, lost_at_)).kill, now_ + settings_.stop_grace);
  if (stage_ != Stage::holding && deadline >= deadline_) return;
  if (event.is_planned && stage_ == Stage::holding) return stop(Stage::revoking, event.why, deadline);
  stop(Stage::lost, event.is_planned ? event.why : "the claim is lost: " + event.why, deadline);
}

void StdioMachine::on(const WorkEnded& event) {
  if (stage_ == Stage::ended) return;
  const bool holds = std::exchange(stage_, Stage::ended) == Stage::holding;
  step_.is_overdue = false;
  step_.release = {now_ + (holds ? settings_.release_time : settings_.lost_release_time), holds && event.succeeded};
}

void StdioMachine::announce(Notice::Event event) {
  stage_ = Stage::holding;
  const StopTimes times = times_before(lost_at_);
  step_.notices.push_back({event, times.terminate, times.kill, {}});
  step_.guard_at = times.guard;
}

void StdioMachine::stop(Stage stage, const std::string& why, MonoTime deadline) {
  stage_ = stage;
  deadline_ = deadline;
  loss_ = why;
  const auto event = stage == Stage::revoking ? Notice::Event::revoking : Notice::Event::lost;
  step_.notices.push_back({event, std::nullopt, deadline, why});
  const StopTimes times = times_before(lost_at_);
  step_.guard_at = deadline + (times.guard - times.kill);
}

void StdioMachine::look_at_clock() {
  const StopTimes times = times_before(lost_at_);
  if (stage_ == Stage::holding && now_ >= times.terminate) {
    const std::string end = now_ < lost_at_ ? "expires in " + time_left(now_, lost_at_) : "may have expired";
    stop(Stage::lost, fmt::format("the claim could not be renewed in time, and {}", end), times.kill);
  }
  if (now_ < deadline_) return;
  if (stage_ == Stage::revoking) stop(Stage::lost, std::string(loss_), deadline_);
  if (stage_ != Stage::lost) return;
  stage_ = Stage::overdue;
  step_.is_overdue = true;
}

std::optional<MonoTime> StdioMachine::next_time() const {
  if (stage_ == Stage::holding) return times_before(lost_at_).terminate;
  if (stage_ == Stage::revoking || stage_ == Stage::lost) return deadline_;
  return std::nullopt;
}

}  // namespace konductor::kondctl
