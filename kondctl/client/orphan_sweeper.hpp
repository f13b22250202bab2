#pragma once

#include "kondctl/client/console.hpp"
#include "kondctl/client/identity.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kube/http/kube_client.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include <map>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// Deletes this container's orphans in the background: the claims that its processes held before it restarted. One
/// sweep for each kind is enough, because all processes of a container end before it restarts.
class OrphanSweeper {
 public:
  /// All arguments must outlive the run of the event loop.
  OrphanSweeper(boost::asio::io_context& io, kube::KubeClient& client, Console& console,
                const ProcessEnvironment& environment)
      : io_(io), client_(client), console_(console), environment_(environment) {}

  /// Returns the labels that tie a claim to the parent process, usually an SDK. They name an abstract unix socket that
  /// the parent has bound, so the claim is an orphan once that name is free. Empty if the parent has bound no socket.
  const ProcessMark& mark_of_parent();
  /// Starts a sweep if one is due, and returns whether orphans were deleted after `since`. Returns `unknown` for the
  /// first seconds of a running sweep.
  Orphans sweep(const ClaimRequest& request, MonoTime since);

 private:
  struct Sweep {
    bool is_running = false;
    MonoTime started;
    MonoTime deleted_at = MonoTime::min();  // when the response to the last deletion came
    MonoTime not_before = MonoTime::min();  // earliest next attempt; max(): one runs, or none is needed
  };

  boost::asio::awaitable<void> run(ClaimRequest request, Sweep& state);
  boost::asio::awaitable<Result<std::size_t>> delete_all(const ClaimRequest& request, Sweep& state);

  boost::asio::io_context& io_;
  kube::KubeClient& client_;
  Console& console_;
  const ProcessEnvironment& environment_;
  std::optional<ProcessMark> mark_;
  std::map<kube::Request, Sweep> sweeps_;  // by the request that lists the candidates
};

}  // namespace konductor::kondctl
