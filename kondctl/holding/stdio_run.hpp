#pragma once

#include "kondctl/acquire/stdio_lines.hpp"
#include "kondctl/acquire/stdio_machine.hpp"
#include "kondctl/holding/tenure.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/parent_link.hpp"
#include "kube/values/line_splitter.hpp"

#include <boost/asio/signal_set.hpp>
#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Holds a claim for the parent process, and talks to it through standard input and output: `hold --stdio`.
class StdioRun {
 public:
  using Describe = std::function<nlohmann::json(const ClaimOutcome::Grant& grant)>;
  /// `guard` is null unless the parent wants a signal. It must be forked before other things exist that it could
  /// inherit.
  StdioRun(Session& session, ClaimWish wish, RunSettings settings, Describe describe,
           std::unique_ptr<GroupGuard> guard);

  /// Runs until everything is over. Returns the exit code.
  int run(ClaimSettings settings);

 private:
  Tenure::Hooks tenure_hooks();
  ParentLink::Hooks parent_hooks();
  void on_asking(const ClaimStep& step);
  void on_grant(const ClaimOutcome::Grant& grant);
  void on_release(const std::string& problem);
  void on_input(std::string_view bytes);
  void end_work(WorkEnded end, const std::string& how);
  void tell(const StdioEvent& event);
  void say(nlohmann::json members);
  void on_signal(int number);

  Session& session_;
  RunSettings settings_;
  Describe describe_;
  std::unique_ptr<GroupGuard> guard_;
  boost::asio::signal_set signals_;
  Tenure tenure_;
  StdioBacklog backlog_;
  kube::LineSplitter input_;
  ParentLink parent_;
  std::optional<StdioMachine> machine_;  // set once the claim is granted, unless that has used it up
  ClaimOutcome::Grant grant_;
  std::optional<MonoTime> wake_at_;
  std::string how_work_ended_;  // empty: it has not
  std::string error_;           // for the last line
  std::string warning_;         // for the last line
};

}  // namespace konductor::kondctl
