// A process marks its claims with two labels (ProcessMark): its network namespace, and the name of an abstract unix
// socket that it keeps bound. The kernel frees that name when the process ends. A sweep lists the claims that have our
// network namespace but another socket, and deletes those of this container whose socket is free.
#include "kondctl/client/orphan_sweeper.hpp"

#include "core/model/claim_writes.hpp"
#include "kondctl/os/name_lock.hpp"
#include "kondctl/protocol/create/orphans.hpp"
#include "kube/os/background.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <vector>

namespace konductor::kondctl {
namespace {

constexpr const char* parent_socket_variable = "KONDUCTOR_PARENT_SOCKET";
constexpr const char* process_socket_prefix = "konductor/process/";
constexpr Duration sweep_request_timeout = std::chrono::seconds{10};
constexpr Duration sweep_retry_delay = std::chrono::seconds{10};
constexpr Duration max_sweep_wait = std::chrono::seconds{3};

// Returns whether the process that had bound the socket of this name has ended. No process reuses a name, so a socket
// that is free once stays free.
bool can_bind_process_socket(const std::string& name) {
  const auto taken = NameLock().take(process_socket_prefix + name);
  return taken && *taken;
}

}  // namespace

const ProcessMark& OrphanSweeper::mark_of_parent() {
  if (mark_) return *mark_;
  // The mark is stored even if it stays empty, so that the warning is printed only once.
  ProcessMark& mark = mark_.emplace();
  const std::string name = kube::system_environment().variable(parent_socket_variable).value_or("");
  const std::string network = fmt::format("{}-{}", environment_.boot_id, environment_.network);
  // If the boot ID is unknown, `network` begins with a dash, and so is not a DNS label.
  if (name.empty() || environment_.network == 0 || kube::find_dns_label_problem(network)) return mark;
  // The name must begin with the parent's PID: a variable that the parent has inherited names another process's socket.
  const std::string pid = fmt::format("{}-", kube::parent_process());
  const auto taken = NameLock().take(process_socket_prefix + name);
  const bool is_bound = taken && !*taken;
  if (is_bound && name.starts_with(pid) && !kube::find_dns_label_problem(name)) {
    mark = {network, name};
  } else {
    console_.warning(
        fmt::format("{} is ignored: {} must be a DNS label that begins with {}, and the parent process must have bound "
                    "it as @{}NAME",
                    parent_socket_variable, kube::quoted(name), pid, process_socket_prefix));
  }
  return mark;
}

Orphans OrphanSweeper::sweep(const ClaimRequest& request, MonoTime since) {
  Sweep& state = sweeps_[list_marked_claims(request)];
  const MonoTime now = kube::mono_now();
  if (now >= state.not_before) {
    state.is_running = true;
    state.started = now;
    state.not_before = MonoTime::max();
    kube::run_in_background(io_.get_executor(), run(request, state));
  }
  if (state.is_running) return now < state.started + max_sweep_wait ? Orphans::unknown : Orphans::none;
  return state.deleted_at > since ? Orphans::deleted : Orphans::none;
}

boost::asio::awaitable<void> OrphanSweeper::run(ClaimRequest request, Sweep& state) {
  const Result<std::size_t> count = co_await delete_all(request, state);
  state.is_running = false;
  if (count && *count > 0)
    console_.note(fmt::format("deleted the {} that an ended process of this container had left: {}",
                              request.kind->claim.plural, *count));
  if (count || count.error().code == Errc::cancelled) co_return;
  if (is_retryable(count.error().code)) state.not_before = kube::mono_now() + sweep_retry_delay;
  console_.warning(fmt::format("if this container has restarted, its previous claims stay until they expire: {}",
                               count.error().detail));
}

boost::asio::awaitable<Result<std::size_t>> OrphanSweeper::delete_all(const ClaimRequest& request, Sweep& state) {
  const kube::Request listing = list_marked_claims(request);
  const auto listed = co_await client_.send(listing, sweep_request_timeout);
  const auto list = kube::parse_response(listed, "list " + request.kind->claim.plural);
  if (!list) co_return std::unexpected(list.error());
  const std::vector<core::Claim> orphans = orphans_in(*list, request, can_bind_process_socket);
  for (const core::Claim& orphan : orphans) {
    // The deletion alone would mean a success. If the report fails, that is still better than a claim that stays.
    if (orphan.status.takes_outcome) {
      const kube::Preconditions seen{orphan.metadata.uid, orphan.metadata.resource_version};
      const kube::Request report = core::report_outcome(*request.kind, orphan.metadata.name, seen, core::work_unknown);
      std::ignore = co_await client_.send(report, sweep_request_timeout);
    }
    const kube::Request deletion =
        kube::delete_object(request.kind->claim_resource(), orphan.metadata.name, {orphan.metadata.uid, {}});
    const auto response = co_await client_.send(deletion, sweep_request_timeout);
    const auto deleted = kube::parse_response(response, "delete the claim " + orphan.metadata.key);
    // A conflict means that the name now belongs to a claim with another UID, so the orphan is gone too.
    const bool is_gone = deleted || deleted.error().code == Errc::not_found || deleted.error().code == Errc::conflict;
    if (!is_gone) co_return std::unexpected(deleted.error());
    state.deleted_at = kube::mono_now();
  }
  co_return orphans.size();
}

}  // namespace konductor::kondctl
