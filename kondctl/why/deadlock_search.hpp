#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <map>
#include <optional>
#include <span>

namespace konductor::kondctl {

/// Warns a call (a kondctl command that waits while its caller holds another claim) if it is in a deadlock, or waits
/// behind one. A call is first checked after 30 s, and then at growing intervals. One survey serves all calls in a
/// namespace. Surveys are costly, so they are at least 30 s apart.
class DeadlockSearch {
 public:
  using Awaited = std::function<const ClaimRequest*()>;  // the claim for which the call waits at the moment, or null

  DeadlockSearch(Session& session, std::span<const core::KindDeclaration> kinds);

  void add(Console& console, Awaited awaited);  // the console identifies the call, and receives the warning
  void remove(Console& console) { waiters_.erase(&console); }

 private:
  struct Waiter {
    Awaited awaited;
    kube::Duration pause;  // between its checks; doubles each time
    kube::MonoTime due;
  };

  void search_after(kube::Duration pause);
  void search();                       // starts a survey if a call is due
  void report(const std::string& ns);  // the survey is complete
  void fail(const std::string& ns, const Error& error);
  /// Returns the due calls that wait in this namespace, and sets the time of their next check.
  std::vector<std::pair<Console*, const ClaimRequest*>> take_due(const std::string& ns);

  Session& session_;
  Catalogue catalogue_;
  std::map<Console*, Waiter> waiters_;
  kube::BootTimer timer_;
  bool is_active_ = false;  // the timer or a survey runs
  std::optional<Survey> survey_;
};

}  // namespace konductor::kondctl
