#include "kondctl/client/call.hpp"

#include "kondctl/client/watch_stream.hpp"
#include "kube/os/background.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace konductor::kondctl {
namespace {

class DirectHost : public Call::Host {
 public:
  explicit DirectHost(Call& call) : call_(call), session_(call.session()) {}

  void send(MachineStep::SendRequest sending) override {
    log(sending.request);
    kube::run_in_background(session_.io.get_executor(), exchange(std::move(sending)));
  }

  void watch(MachineStep::StartWatch watching) override {
    log(watching.request);
    const auto changed = [this, id = watching.id](const kube::WatchEvent& event) {
      if (event.type == kube::WatchEventType::deleted) return call_.dispatch(ObjectDeleted{id});
      if (event.type != kube::WatchEventType::bookmark) call_.dispatch(ObjectUpdated{id, event.object});
    };
    const auto ended = [this, id = watching.id](const std::optional<Error>& failure) {
      call_.dispatch(WatchEnded{id, failure});
    };
    // This destroys, and so cancels, the lane's previous watch.
    streams_[watching.lane].emplace(session_, std::move(watching.request), WatchStream::Hooks{changed, ended});
  }

  void prepare_connection() override { session_.client->prepare(); }

  void on_end(ExitCode /*code*/, const std::string& warning) override {
    if (!warning.empty()) session_.console.note(warning);
    session_.io.stop();
  }

 private:
  boost::asio::awaitable<void> exchange(MachineStep::SendRequest sending) {
    auto response = co_await session_.reads().take(sending.request);
    if (!response) response = co_await session_.client->send(sending.request, sending.time);
    if (!explains_refusal(sending.op)) session_.print_permission_fix(*response);
    call_.dispatch(ResponseReceived{sending.id, std::move(*response)});
  }

  void log(const kube::Request& request) {
    session_.console.detail(std::string(to_string(request.method)) + " " + request.target);
  }

  Call& call_;
  Session& session_;
  // The key is StartWatch::lane.
  std::map<std::size_t, std::optional<WatchStream>> streams_;
};

}  // namespace

void Call::start(Host& host) {
  host_ = &host;
  begin();
}

void Call::dispatch(const MachineEvent& event) {
  if (has_ended()) return;
  if (is_in_step_) {
    must_wake_ = true;
    return;
  }
  must_wake_ = false;
  is_in_step_ = true;
  MachineStep step = resume(event, session_.client->exact_now());
  is_in_step_ = false;
  const bool is_last = has_ended();
  if (!is_last) carry_out(step);
  // Notes come last, because a write to stderr can block.
  for (const Note& note : step.notes) session_.console.note(note.text, note.topic);
  if (is_last) host_->on_end(code(), warning_);
}

void Call::carry_out(MachineStep& step) {
  timer_.cancel();
  if (must_wake_) step.wake_at = kube::mono_now();
  if (step.wake_at) {
    timer_.expires_at(*step.wake_at);
    // The call lives at least as long as its host, so `this` is valid if the host still exists.
    timer_.async_wait([this, host = host_->weak_from_this()](const boost::system::error_code& error) {
      if (const auto alive = host.lock(); alive && !error) dispatch(Woken{});
    });
  }
  for (MachineStep::SendRequest& sending : step.send) host_->send(std::move(sending));
  if (step.watch && !has_ended()) host_->watch(std::move(*step.watch));
  if (step.prepare) host_->prepare_connection();
}

void Call::on_signal(int number) {
  dispatch(Signalled{number == SIGINT ? Signal::interrupt : Signal::terminate});
}

void Call::spawn(boost::asio::awaitable<void> work) {
  boost::asio::co_spawn(
      session_.io, std::move(work),
      [alive = host_->shared_from_this()](const std::exception_ptr& failure) { kube::rethrow_if_failed(failure); });
}

void Call::end(ExitCode code, std::string warning) {
  if (has_ended()) return;
  code_ = code;
  warning_ = std::move(warning);
  // Inside of resume(), dispatch() tells the host instead, after it has printed the notes of the step.
  if (!is_in_step_) host_->on_end(code, warning_);
}

ExitCode run_standalone(Call& call) {
  Session& session = call.session();
  boost::asio::signal_set signals(session.io);
  catch_signals(signals, call.signals());
  await_signals(signals, std::bind_front(&Call::on_signal, &call));
  const auto host = std::make_shared<DirectHost>(call);
  session.io.restart();
  call.start(*host);
  session.io.run();
  session.client->close();
  return call.code();
}

}  // namespace konductor::kondctl
