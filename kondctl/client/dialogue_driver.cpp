#include "kondctl/client/dialogue_driver.hpp"

#include "kondctl/client/watch_stream.hpp"
#include "kondctl/os/signals.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <nlohmann/json.hpp>

#include <csignal>
#include <map>
#include <memory>
#include <utility>

namespace konductor::kondctl {

namespace asio = boost::asio;

class Dialogue::Impl {
 public:
  Impl(Session& session, Resume resume)
      : session_(session), resume_(std::move(resume)), timer_(session.io.get_executor()) {}

  void run() {
    session_.io.restart();
    tell(Woken{});
    session_.io.run();
    session_.client->close();
  }

  // Tells the machine of an event, and does what the machine wants.
  void tell(const DialogueEvent& event) {
    if (over_) return;
    DialogueStep step;
    over_ = !resume_(event, session_.client->exact_now(), step);
    for (DialogueStep::Sending& sending : step.send) send(std::move(sending));
    if (step.watch) watch(std::move(*step.watch));
    if (step.prepare) session_.client->prepare();
    if (over_) {
      session_.io.stop();
    } else {
      wake_at(step.wake_at);
    }
    // Notes come last, because the reader of stderr may have stopped reading. Nothing must wait for that.
    for (const std::string& note : step.notes) session_.console.note(note);
  }

 private:
  void send(DialogueStep::Sending sending) {
    log(sending.request);
    asio::co_spawn(session_.io, send_one(std::move(sending)), asio::detached);
  }

  asio::awaitable<void> send_one(DialogueStep::Sending sending) {
    auto answer = co_await session_.client->send(sending.request, sending.time);
    session_.learn_rights(sending.request.method, answer);
    tell(Answered{sending.id, std::move(answer)});
  }

  void watch(DialogueStep::Watching watching) {
    log(watching.request);
    const auto changed = [this, id = watching.id](const kube::WatchEvent& event) {
      if (event.type == kube::WatchEventType::deleted) return tell(ObjectGone{id});
      if (event.type != kube::WatchEventType::bookmark) tell(ObjectSeen{id, event.object});
    };
    const auto ended = [this, id = watching.id](const std::optional<Error>& error) { tell(WatchEnded{id, error}); };
    streams_[watching.lane].emplace(session_, std::move(watching.request), WatchStream::Hooks{changed, ended});
  }

  void wake_at(std::optional<MonoTime> time) {
    timer_.cancel();
    if (!time) return;
    timer_.expires_at(*time);
    timer_.async_wait([this](const boost::system::error_code& error) {
      if (!error) tell(Woken{});
    });
  }

  void log(const kube::Request& request) {
    session_.console.detail(std::string(to_string(request.method)) + " " + request.target);
  }

  Session& session_;
  Resume resume_;
  kube::BootTimer timer_;
  std::map<std::size_t, std::optional<WatchStream>> streams_;  // by lane
  bool over_ = false;
};

Dialogue::Dialogue(Session& session, Resume resume) : impl_(std::make_unique<Impl>(session, std::move(resume))) {}
Dialogue::~Dialogue() = default;

void Dialogue::run() {
  impl_->run();
}

void Dialogue::tell(const DialogueEvent& event) {
  impl_->tell(event);
}

void drive_dialogue(Session& session, Resume resume) {
  Dialogue dialogue(session, std::move(resume));
  asio::signal_set signals(session.io);
  hear(signals, ending_signals);
  await_signals(signals, [&dialogue](int number) {
    dialogue.tell(Signalled{number == SIGINT ? Signal::interrupt : Signal::terminate});
  });
  dialogue.run();
}

}  // namespace konductor::kondctl
