#include "kondctl/serve/server.hpp"

#include "kondctl/commands/command_line.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/retry_after.hpp"
#include "kondctl/commands/served_commands.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/serve/served_call.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/os/environment.hpp"
#include "kube/os/process.hpp"

#include <boost/asio/signal_set.hpp>
#include <nlohmann/json.hpp>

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
  Server(Session& session, const ServeOptions& options, std::span<const core::KindDeclaration> kinds)
      : session_(session),
        parent_(session, options.parent,
                {std::bind_front(&Server::on_input, this), std::bind_front(&Server::close, this)}),
        commands_(kinds, parent_.pid(), kube::system_environment().variable(participant_variable).value_or("")),
        requests_(session, [this] { stop_if_done(); }),
        watches_(session),
        deadlocks_(session, commands_.kinds()),
        signals_(session.io),
        last_timer_(session.io.get_executor()),
        services_{session,
                  commands_.kinds(),
                  requests_,
                  watches_,
                  deadlocks_,
                  parent_,
                  std::bind_front(&Server::forget, this)} {}

  void run() {
    std::signal(SIGPIPE, SIG_IGN);
    catch_signals(signals_, termination_signals);
    await_signals(signals_, [this](int) { on_signal(); });
    parent_.say(0, {{"event", "ready"}});
    session_.io.run();
    session_.client->close();
    parent_.flush();
  }

 private:
  void on_input(std::string_view bytes) {
    for (const ServeLine& line : input_.feed(bytes)) std::visit([this](const auto& one) { on(one); }, line);
  }

  void on(const BeginCall& line) {
    if (line.id <= last_id_)
      return on(RejectedLine{line.id, fmt::format("the id must be higher than {}, that of the last call", last_id_)});
    last_id_ = line.id;
    auto invocation = commands_.parse(line);
    if (invocation) {
      const auto has_work = resolve_retry_after(*invocation->if_action(), kube::wall_now());
      if (has_work && (!*has_work || reports_no_units(*invocation->if_action())))
        return parent_.say(line.id, line_fields(CallOutcome{}));
      if (!has_work) invocation = has_work.error();
    }
    if (calls_.size() == most_calls)
      invocation =
          Error{Errc::bad_config, fmt::format("this process has {} open calls, which is the limit", most_calls)};
    if (is_closed_) invocation = Error{Errc::cancelled, "kondctl takes no more calls, because it ends"};
    if (!invocation)
      return parent_.say(line.id,
                         line_fields(CallOutcome{exit_code_for(invocation.error()), {}, invocation.error().detail}));
    const auto call = std::make_shared<ServedCall>(services_, line, std::move(*invocation));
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
    parent_.say(0, std::move(members));
  }

  void on_signal() {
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
  Parent parent_;
  ServedCommands commands_;
  RequestQueue requests_;
  WatchHub watches_;
  DeadlockSearch deadlocks_;
  boost::asio::signal_set signals_;
  kube::BootTimer last_timer_;
  ServeReader input_;
  Services services_;
  std::map<CallId, std::shared_ptr<ServedCall>> calls_;
  CallId last_id_ = 0;
  bool is_closed_ = false;
};

}  // namespace

ExitCode serve(const ServeOptions& options, const GlobalOptions& global, std::span<const core::KindDeclaration> kinds,
               Console& console, kube::MonoTime started) {
  if (const auto ok = check_parent(options.parent); !ok) return report(console, ok.error());
  const auto session = Session::open(global, no_action, console, started, Session::Asks::nothing);
  if (!session) return report(console, session.error());
  console.never_wait();
  (*session)->client->on_warning({});  // each call prints those of its own requests
  kube::raise_file_limit();            // each wait for conditions has connections of its own
  Server(**session, options, kinds).run();
  return ExitCode::done;
}

}  // namespace konductor::kondctl
