#pragma once

#include "kondctl/protocol/hold/holding_session.hpp"
#include "tests/sim/needs/cast.hpp"
#include "tests/sim/sim_dialogue.hpp"

#include <deque>
#include <optional>

namespace konductor::sim::needs {

inline constexpr const char* home = "ns";

/// One process of `kondctl run --with`. It notes in `work` what becomes of its command.
class SimRun {
 public:
  SimRun(World& world, const Cast& cast, Work& work);
  void on_commit(const Commit& commit);
  /// As by SIGKILL. The command ends with it.
  void kill();

 private:
  bool resume(const kondctl::MachineEvent& event, kube::Now now, kondctl::MachineStep& step);

  World& world_;
  Work& work_;
  std::vector<kondctl::RequiredClaim> needs_;
  kondctl::HoldingSession tenure_;
  std::deque<SimDialogue> lanes_;  // each has the watch of one need; the first one also has the requests and the timer
  std::optional<MonoTime> ends_at_;
};

}  // namespace konductor::sim::needs
