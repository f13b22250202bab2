#include "kube/http/exec_source.hpp"

#include "kube/os/clock.hpp"
#include "kube/values/time.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

constexpr Duration usual_run = std::chrono::seconds{10};
constexpr Duration pause_after_failure = std::chrono::seconds{1};

}  // namespace

/// One run of the exec plugin, and the callers that wait for its credential.
struct ExecSource::Run {
  class Waiting {
   public:
    Waiting(Run& run, BootTimer& timer) : run_(run), timer_(timer) { run_.waiting.push_back(&timer_); }
    ~Waiting() { std::erase(run_.waiting, &timer_); }
    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;

   private:
    Run& run_;
    BootTimer& timer_;
  };

  void finish(Result<Credential> result) {
    answer = std::move(result);
    for (BootTimer* timer : waiting) timer->cancel();
  }

  std::shared_ptr<ChildProcess> child;
  MonoTime started = mono_now();
  std::optional<Result<Credential>> answer;
  std::vector<BootTimer*> waiting;  // each timer lives in a coroutine, which removes it from here
};

ExecSource::ExecSource(asio::any_io_executor executor, ExecPlugin plugin, const ExecCluster& cluster,
                       const TerminalAccess& terminal_access)
    : executor_(std::move(executor)), plugin_(std::move(plugin)) {
  const bool asks = terminal_access.can_prompt && plugin_.interaction != Interaction::never;
  no_terminal_ = !terminal_access.can_prompt && plugin_.interaction == Interaction::always;
  command_.words = plugin_.args;
  command_.words.insert(command_.words.begin(), plugin_.command);
  command_.environment = plugin_.env;
  command_.environment.push_back("KUBERNETES_EXEC_INFO=" + exec_info(plugin_, cluster, asks));
  command_.terminal = asks;
  command_.shows_errors = asks || terminal_access.shows_stderr;
}

ExecSource::~ExecSource() {
  close();
}

void ExecSource::close() {
  closed_ = true;
  if (!run_) return;
  run_->child->stop();
  run_->finish(Error{Errc::cancelled, name_of(plugin_) + ": given up"});
}

bool ExecSource::refuse(const Credential& refused, MonoTime now) {
  if (credential_ != refused) return true;
  if (now < refuse_again_) return false;
  refuse_again_ = now + max_credential_age;
  credential_ = nullptr;
  return true;
}

void ExecSource::discard(const Credential& useless, const Error& why) {
  if (credential_ == useless) credential_ = nullptr;
  remember(why);
}

Error ExecSource::remember(Error failure) {
  // The plugin has worked before in this process, so its configuration is right and the failure is temporary.
  if (worked_ && failure.code != Errc::cancelled) failure.code = Errc::unavailable;
  failure_ = failure;
  run_again_ = mono_now() + pause_after_failure;
  return failure;
}

Result<std::shared_ptr<ExecSource::Run>> ExecSource::start() {
  if (run_ && !run_->answer) return run_;
  if (no_terminal_) {
    return cannot_run(plugin_, "needs a terminal (interactiveMode: Always), and there is none");
  }
  auto run = std::make_shared<Run>();
  auto child =
      ChildProcess::start(executor_, command_, [plugin = plugin_, weak = std::weak_ptr(run)](const ExecRun& ended) {
        const auto awaited = weak.lock();
        if (!awaited) return;
        auto credential = parse_exec_result(ended, plugin);
        if (!credential) return awaited->finish(credential.error());
        awaited->finish(std::make_shared<const ExecCredential>(std::move(*credential)));
      });
  if (!child) {
    Error error = cannot_run(plugin_, child.error().detail);
    if (child.error().code == Errc::unavailable) error.code = Errc::unavailable;
    return error;
  }
  run->child = std::move(*child);
  run_ = run;
  return run;
}

asio::awaitable<Result<ExecSource::Credential>> ExecSource::get(MonoTime until, WallTime now) {
  take_answer();
  if (credential_ && (!credential_->expiry || now < *credential_->expiry)) co_return credential_;
  if (closed_) co_return Error{Errc::cancelled, name_of(plugin_) + ": given up"};
  if (failure_ && mono_now() < run_again_) co_return *failure_;
  auto started = start();
  if (!started) co_return remember(started.error());
  const std::shared_ptr<Run> run = std::move(*started);
  BootTimer timer(executor_, until);
  const Run::Waiting among_those(*run, timer);
  const auto waited = co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
  if (!run->answer) {
    if (!std::get<0>(waited)) {
      co_return Error{Errc::timeout, name_of(plugin_) + " has not answered yet"};
    }
    co_return Error{Errc::cancelled, name_of(plugin_) + ": given up"};
  }
  take_answer();
  if (*run->answer) co_return **run->answer;
  if (failure_) co_return *failure_;
  co_return run->answer->error();
}

std::string ExecSource::delay(MonoTime now) const {
  if (!run_ || run_->answer || now - run_->started < usual_run) return {};
  const auto so_far = std::chrono::floor<std::chrono::seconds>(now - run_->started);
  return name_of(plugin_) + " has been running for " + to_string(so_far) + " and has not answered yet";
}

/// Takes the credential or the error of a run that has ended, even if its callers have given up.
void ExecSource::take_answer() {
  if (!run_ || !run_->answer) return;
  const auto over = std::exchange(run_, nullptr);
  if (!*over->answer) {
    remember(over->answer->error());
    return;
  }
  worked_ = true;
  failure_.reset();
  credential_ = **over->answer;
}

}  // namespace konductor::kube
