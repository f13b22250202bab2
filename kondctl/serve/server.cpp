#include "kondctl/serve/server.hpp"

#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/commands/served_commands.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/serve/call.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"

#include <boost/asio/signal_set.hpp>
#include <nlohmann/json.hpp>

#include <array>
#include <chrono>
#include <csignal>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t most_calls = 50'000;
constexpr Duration last_requests_patience = std::chrono::seconds{30};

class Server {
 public:
  Server(Session& session, std::span<const core::KindDeclaration> kinds, int parent)
      : session_(session),
        commands_(kinds, parent, kube::system_environment().variable(participant_variable).value_or("")),
        requests_(session, [this] { stop_if_done(); }),
        watches_(session),
        guard_(parent),
        signals_(session.io),
        last_timer_(session.io.get_executor()),
        parent_(session.io.get_executor(), parent,
                {.read = [this](std::string_view bytes) { on_input(bytes); },
                 .orphaned = [this] { close("the parent process has ended"); },
                 .next = [this] { return backlog_.take(); }}),
        services_{session,
                  commands_.kinds(),
                  requests_,
                  watches_,
                  guard_,
                  parent_,
                  std::bind_front(&Server::say, this),
                  std::bind_front(&Server::forget, this)} {}

  void run() {
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGCHLD, SIG_DFL);  // our parent may have made us ignore it
    hear(signals_, ending_signals);
    hear(signals_, std::array{SIGCHLD});
    await_signals(signals_, [this](int number) { on_signal(number); });
    say(0, {{"event", "ready"}});
    session_.io.run();
    session_.client->close();
    parent_.flush(std::chrono::seconds{1});
  }

 private:
  void on_input(std::string_view bytes) {
    for (const ServeLine& line : input_.feed(bytes)) std::visit([this](const auto& one) { on(one); }, line);
    if (bytes.empty()) close("standard input has ended");
  }

  void on(const BeginCall& line) {
    if (line.id <= last_id_)
      return on(RejectedLine{line.id, fmt::format("the id must be higher than {}, that of the last call", last_id_)});
    last_id_ = line.id;
    auto invocation = commands_.parse(line);
    if (invocation) {
      const auto has_work = resolve_retry_after(*invocation, kube::wall_now());
      if (has_work && !*has_work) return say(line.id, {{"event", "ended"}, {"exitCode", 0}});
      if (!has_work) invocation = has_work.error();
    }
    if (calls_.size() == most_calls)
      invocation =
          Error{Errc::bad_config, fmt::format("this process has {} open calls, which is the limit", most_calls)};
    if (is_closed_) invocation = Error{Errc::cancelled, "kondctl takes no more calls, because it ends"};
    if (!invocation) {
      const auto code = static_cast<int>(exit_code_for(invocation.error()));
      return say(line.id, {{"event", "ended"}, {"exitCode", code}, {"message", invocation.error().detail}});
    }
    const bool claims = invocation->action == core::Action::hold || invocation->action == core::Action::acquire;
    const auto call = claims ? make_claim_call(services_, line, std::move(*invocation))
                             : make_wait_call(services_, line.id, std::move(*invocation));
    calls_.emplace(line.id, call);
    call->queue();
  }

  void on(const EndCall& line) {
    const auto found = calls_.find(line.id);
    if (found == calls_.end()) return on(RejectedLine{line.id, fmt::format("no open call has the id {}", line.id)});
    std::shared_ptr(found->second)->finish(line.end, "the parent process has asked for the release");
  }

  // The line has `about`, because a line with the `id` of a call comes only until that has ended.
  void on(const RejectedLine& line) {
    nlohmann::json members = {{"event", "rejected"}, {"message", line.why}};
    if (line.id != 0) members["about"] = line.id;
    say(0, std::move(members));
  }

  void on_signal(int number) {
    if (number == SIGCHLD) {
      if (parent_.has_parent() && !guard_.look())
        session_.console.error("the guard process has ended, and kondctl cannot start it again");
      return;
    }
    if (is_terminal(StandardFile::input)) return close("kondctl got a signal");
    // A service manager signals the parent too. Its work may go on for a while.
    for (const auto& [id, call] : std::map(calls_))
      if (!call->is_held()) call->finish({}, "kondctl got a signal");
  }

  /// The waiting calls end first. Otherwise they would be granted what the others release.
  void close(const std::string& how) {
    if (std::exchange(is_closed_, true)) return;
    for (const bool held : {false, true})
      for (const auto& [id, call] : std::map(calls_))
        if (call->is_held() == held) call->finish({}, how);
    stop_if_done();
  }

  void say(CallId id, nlohmann::json members) {
    backlog_.add(id, std::move(members), kube::mono_now());
    parent_.write();
  }

  void forget(CallId id) {
    calls_.erase(id);
    stop_if_done();
  }

  /// Many claims can take longer to delete than their calls wait for that.
  void stop_if_done() {
    if (!is_closed_ || !calls_.empty()) return;
    if (requests_.is_empty()) return session_.io.stop();
    last_timer_.expires_after(last_requests_patience);
    last_timer_.async_wait([this](const boost::system::error_code& error) {
      if (!error) session_.io.stop();
    });
  }

  Session& session_;
  ServedCommands commands_;
  RequestQueue requests_;
  WatchHub watches_;
  ParentGuard guard_;
  boost::asio::signal_set signals_;
  kube::BootTimer last_timer_;
  ServeReader input_;
  ServeBacklog backlog_;
  ParentLink parent_;
  Services services_;
  std::map<CallId, std::shared_ptr<Call>> calls_;
  CallId last_id_ = 0;
  bool is_closed_ = false;
};

}  // namespace

ExitCode serve(const Invocation& invocation, std::span<const core::KindDeclaration> kinds, Console& console,
               kube::MonoTime started) {
  if (const auto ok = check_parent(invocation.claim.holding); !ok) return report(console, ok.error());
  const auto session = Session::open(invocation, console, started, Session::Asks::nothing);
  if (!session) return report(console, session.error());
  console.never_wait();
  (*session)->client->on_warning({});  // each call prints those of its own requests
  kube::raise_file_limit();            // each wait for conditions has connections of its own
  Server(**session, kinds, invocation.claim.holding.parent.value_or(kube::parent_process())).run();
  return ExitCode::done;
}

}  // namespace konductor::kondctl
