#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <map>
#include <optional>
#include <span>

namespace konductor::kondctl {

/// Warns a call if its claim is in a deadlock, or waits behind one. It is for calls whose caller already holds a claim.
/// A call is first checked after 30 s, and then at growing intervals. One survey serves all calls of a namespace.
/// Surveys are at least 30 s apart, because each lists all claims.
class DeadlockSearch {
 public:
  /// Returns the claim for which the call waits at the moment, or null.
  using Awaited = std::function<const ClaimRequest*()>;

  DeadlockSearch(Session& session, std::span<const core::KindDeclaration> kinds);

  /// The console identifies the call, and receives the warning.
  void add(Console& console, Awaited awaited);
  void remove(Console& console) { waiters_.erase(&console); }

 private:
  struct Waiter {
    Awaited awaited;
    kube::Duration pause;
    kube::MonoTime due;
  };

  void search_after(kube::Duration pause);
  void search();
  void report(const std::string& ns);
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
