#include "kube/http/exec_source.hpp"

#include "kube/os/clock.hpp"
#include "kube/values/time.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>
#include <vector>

// When the plugin exits, its Run only stores the outcome and wakes the callers. collect_run() then moves the outcome
// into the cache: credential_ or failure_.

namespace konductor::kube {

namespace asio = boost::asio;

namespace {

constexpr Duration usual_run_time = std::chrono::seconds{10};
constexpr Duration pause_after_failure = std::chrono::seconds{1};

}  // namespace

struct ExecSource::Run {
  /// Registers a caller's timer, which finish() cancels to wake the caller.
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
    outcome = std::move(result);
    for (BootTimer* timer : waiting) timer->cancel();
  }

  std::shared_ptr<ChildProcess> child;
  MonoTime started = mono_now();
  std::optional<Result<Credential>> outcome;
  std::vector<BootTimer*> waiting;  // each timer lives in a coroutine, which removes it from here
};

ExecSource::ExecSource(asio::any_io_executor executor, ExecPlugin plugin, const ExecCluster& cluster,
                       const TerminalAccess& terminal_access)
    : executor_(std::move(executor)), plugin_(std::move(plugin)) {
  const bool interactive = terminal_access.can_prompt && plugin_.interaction != Interaction::never;
  no_terminal_ = !terminal_access.can_prompt && plugin_.interaction == Interaction::always;
  command_.argv = plugin_.args;
  command_.argv.insert(command_.argv.begin(), plugin_.command);
  command_.environment = plugin_.env;
  command_.environment.push_back("KUBERNETES_EXEC_INFO=" + exec_info(plugin_, cluster, interactive));
  command_.terminal = interactive;
  command_.shows_errors = interactive || terminal_access.shows_stderr;
}

ExecSource::~ExecSource() {
  close();
}

void ExecSource::close() {
  closed_ = true;
  if (!run_) return;
  run_->child->stop();
  run_->finish(std::unexpected(Error{Errc::cancelled, name_of(plugin_) + ": given up"}));
}

bool ExecSource::refuse(const Credential& refused, MonoTime now) {
  if (credential_ != refused) return true;  // already replaced or dropped
  if (now < ignore_rejections_until_) return false;
  ignore_rejections_until_ = now + max_credential_age;
  credential_ = nullptr;
  return true;
}

void ExecSource::discard(const Credential& useless, const Error& why) {
  if (credential_ == useless) credential_ = nullptr;
  record_failure(why);
}

Error ExecSource::record_failure(Error failure) {
  // The plugin has worked before in this process, so its configuration is right and the failure is temporary.
  if (has_succeeded_ && failure.code != Errc::cancelled) failure.code = Errc::unavailable;
  failure_ = failure;
  no_run_before_ = mono_now() + pause_after_failure;
  return failure;
}

Result<std::shared_ptr<ExecSource::Run>> ExecSource::start() {
  if (run_ && !run_->outcome) return run_;
  if (no_terminal_)
    return std::unexpected(plugin_error(plugin_, "needs a terminal (interactiveMode: Always), and there is none"));
  auto run = std::make_shared<Run>();
  auto finish_run = [plugin = plugin_, weak_run = std::weak_ptr(run)](const ExecRun& result) {
    const auto awaited_run = weak_run.lock();
    if (!awaited_run) return;
    auto credential = parse_exec_result(result, plugin);
    if (!credential) return awaited_run->finish(std::unexpected(credential.error()));
    awaited_run->finish(std::make_shared<const ExecCredential>(std::move(*credential)));
  };
  auto child = ChildProcess::start(executor_, command_, std::move(finish_run));
  if (!child) {
    // plugin_error() gives Errc::bad_config, as for a missing program. A failure of the system, such as a failed
    // fork(), stays retryable.
    Error error = plugin_error(plugin_, child.error().detail);
    if (child.error().code == Errc::unavailable) error.code = Errc::unavailable;
    return std::unexpected(std::move(error));
  }
  run->child = std::move(*child);
  run_ = run;
  return run;
}

asio::awaitable<Result<ExecSource::Credential>> ExecSource::get(MonoTime until, WallTime now) {
  collect_run();
  const bool has_valid_credential = credential_ && (!credential_->expiry || now < *credential_->expiry);
  if (has_valid_credential) co_return credential_;
  if (closed_) co_return std::unexpected(Error{Errc::cancelled, name_of(plugin_) + ": given up"});
  if (failure_ && mono_now() < no_run_before_) co_return std::unexpected(*failure_);
  auto started = start();
  if (!started) co_return std::unexpected(record_failure(started.error()));
  const std::shared_ptr<Run> run = std::move(*started);
  BootTimer timer(executor_, until);
  const Run::Waiting registration(*run, timer);
  const auto [timer_cancelled] = co_await timer.async_wait(asio::as_tuple(asio::use_awaitable));
  if (!run->outcome) {
    // finish() did not wake this caller, so its deadline has passed, or the caller was cancelled.
    if (!timer_cancelled) co_return std::unexpected(Error{Errc::timeout, name_of(plugin_) + " has not answered yet"});
    co_return std::unexpected(Error{Errc::cancelled, name_of(plugin_) + ": given up"});
  }
  collect_run();
  if (*run->outcome) co_return **run->outcome;
  if (failure_) co_return std::unexpected(*failure_);  // the run's error, as record_failure() has adjusted it
  co_return std::unexpected(run->outcome->error());
}

std::optional<std::string> ExecSource::find_delay_warning(MonoTime now) const {
  if (!run_ || run_->outcome || now - run_->started < usual_run_time) return std::nullopt;
  const auto so_far = std::chrono::floor<std::chrono::seconds>(now - run_->started);
  return fmt::format("{} has been running for {} and has not answered yet", name_of(plugin_), to_string(so_far));
}

/// Stores the credential or the error of a finished run, even if its callers have timed out.
void ExecSource::collect_run() {
  if (!run_ || !run_->outcome) return;
  const auto finished = std::exchange(run_, nullptr);
  if (!*finished->outcome) {
    record_failure(finished->outcome->error());
    return;
  }
  has_succeeded_ = true;
  failure_.reset();
  credential_ = **finished->outcome;
}

}  // namespace konductor::kube
