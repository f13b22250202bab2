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

constexpr std::size_t max_calls = 50'000;
constexpr CallId no_call = 0;  // for lines about the server itself
constexpr Duration drain_timeout = std::chrono::seconds{30};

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
        drain_timer_(session.io.get_executor()),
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
    parent_.say(no_call, {{"event", "ready"}});
    session_.io.run();
    session_.client->close();
    parent_.flush();
  }

 private:
  void on_input(std::string_view bytes) {
    for (const ServeLine& line : input_.feed(bytes)) std::visit([this](const auto& parsed) { on(parsed); }, line);
  }

  void on(const BeginCall& line) {
    if (line.id <= last_id_)
      return on(RejectedLine{line.id, fmt::format("the id must be higher than {}, that of the last call", last_id_)});
    last_id_ = line.id;
    auto invocation = commands_.parse(line);
    if (invocation) {
      // Two commands succeed without an API request: one whose --retry-after has already passed, and a report of 0
      // spent units.
      const auto has_work = resolve_retry_after(*invocation->if_action(), kube::wall_now());
      const bool has_nothing_to_do = has_work && (!*has_work || reports_no_units(*invocation->if_action()));
      if (has_nothing_to_do) return parent_.say(line.id, line_fields(CallOutcome{}));
      if (!has_work) invocation = std::unexpected(has_work.error());
    }
    if (calls_.size() == max_calls)
      invocation = std::unexpected(
          Error{Errc::bad_config, fmt::format("this process has {} open calls, which is the limit", max_calls)});
    if (is_closed_)
      invocation = std::unexpected(Error{Errc::cancelled, "kondctl takes no more calls, because it ends"});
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
    const std::shared_ptr<ServedCall> call = found->second;  // keeps the call alive if finish() erases it from calls_
    call->finish(line.end, "the parent process has asked for the release");
  }

  // The field is `about` and not `id`, because no line may carry a call's `id` after that call has ended.
  void on(const RejectedLine& line) {
    nlohmann::json fields = {{"event", "rejected"}, {"message", line.why}};
    if (line.id != no_call) fields["about"] = line.id;
    parent_.say(no_call, std::move(fields));
  }

  void on_signal() {
    // If the input is a terminal, a signal ends all calls and stops the server.
    if (is_terminal(StandardFile::input)) return close("kondctl got a signal");
    // A service manager signals the parent too, whose work may continue for a while. So held claims stay held.
    for (const auto& [id, call] : std::map(calls_))
      if (!call->is_held()) call->finish({}, "kondctl got a signal");  // may erase from calls_, hence the copy
  }

  /// Waiting calls end first, or they would be granted what the holding calls release.
  void close(const std::string& reason) {
    if (is_closed_) return;
    is_closed_ = true;
    for (const bool held : {false, true})
      for (const auto& [id, call] : std::map(calls_))  // a copy, because finish() may erase from calls_
        if (call->is_held() == held) call->finish({}, reason);
    stop_if_done();
  }

  void forget(CallId id) {
    calls_.erase(id);
    stop_if_done();
  }

  void stop_if_done() {
    if (!is_closed_ || !calls_.empty()) return;
    if (requests_.is_empty()) return session_.io.stop();
    drain_timer_.expires_after(drain_timeout);
    drain_timer_.async_wait([this](const boost::system::error_code& error) {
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
  kube::BootTimer drain_timer_;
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
  const auto session = Session::open(global, no_action, console, started, Session::Prompts::never);
  if (!session) return report(console, session.error());
  console.never_block();               // claims must be renewed in time, even if nobody reads the output
  (*session)->client->on_warning({});  // each call reports the warnings of its own requests
  kube::raise_file_limit();            // each wait for conditions has connections of its own
  Server(**session, options, kinds).run();
  return ExitCode::done;
}

}  // namespace konductor::kondctl
