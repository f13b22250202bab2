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

/// Deletes the orphans of this container (claim/orphans.hpp) in the background. It does that once for each kind,
/// because all processes of a container have ended before it restarts.
class OrphanSweeper {
 public:
  /// All arguments must outlive the run of the event loop.
  OrphanSweeper(boost::asio::io_context& io, kube::KubeClient& client, Console& console,
                const ProcessEnvironment& found)
      : io_(io), client_(client), console_(console), found_(found) {}

  /// Returns the mark for the claims of our parent process. It is empty unless the parent has bound a socket.
  const ProcessMark& mark_of_parent();
  /// See ClaimSettings::delete_orphans.
  Orphans sweep(const ClaimRequest& request, MonoTime since);

 private:
  struct Sweep {
    bool runs = false;
    MonoTime started;
    MonoTime deleted_at = MonoTime::min();  // when the last deletion was answered
    MonoTime not_before = MonoTime::min();  // for the next attempt
  };

  boost::asio::awaitable<void> run(ClaimRequest request, Sweep& state);
  boost::asio::awaitable<Result<std::size_t>> delete_all(const ClaimRequest& request, Sweep& state);

  boost::asio::io_context& io_;
  kube::KubeClient& client_;
  Console& console_;
  const ProcessEnvironment& found_;
  std::optional<ProcessMark> mark_;
  std::map<kube::Request, Sweep> sweeps_;  // by list_marked_claims()
};

}  // namespace konductor::kondctl
