#include "tests/sim/sim_dialogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdlib>
#include <string_view>

namespace konductor::sim {

using kondctl::MachineEvent;
using kondctl::MachineStep;
using std::chrono::milliseconds;
using std::chrono::seconds;

namespace {

// As kondctl has it: a stream without even a bookmark for so long is dead.
constexpr Duration silent_watch = seconds{90};

std::uint64_t version_in(const std::string& target) {
  constexpr std::string_view key = "resourceVersion=";
  const auto at = target.find(key);
  return at == std::string::npos ? 0 : std::strtoull(target.c_str() + at + key.size(), nullptr, 10);
}

}  // namespace

SimDialogue::SimDialogue(World& world, Start start, Resume resume)
    : world_(world),
      actor_(std::move(start.actor)),
      clock_(start.clock),
      claims_(std::move(start.claims)),
      claim_(std::move(start.claim)),
      resume_(std::move(resume)) {}

kube::Now SimDialogue::now() {
  kube::Now read = clock_.now();
  if (std::chrono::abs(clock_.wall() - read.server) <= seconds{2}) read.server = clock_.wall();
  return read;
}

void SimDialogue::later(Duration delay, std::function<void()> what) {
  world_.after(delay, [alive = std::weak_ptr(life_), what = std::move(what)] {
    if (!alive.expired()) what();
  });
}

void SimDialogue::tell(const MachineEvent& event) {
  if (over_) return;
  MachineStep step;
  over_ = !resume_(event, now(), step);
  for (const auto& sending : step.send) send(sending);
  if (over_) return;
  if (step.watch) watch(*step.watch);
  wake_at(step.wake_at);
}

void SimDialogue::send(const MachineStep::SendRequest& sending) {
  world_.send(
      actor_, {.request = sending.request, .patience = sending.time},
      [this, alive = std::weak_ptr(life_), sending, sent = clock_.mono()](const Result<kube::Response>& answer) {
        if (alive.expired()) return;
        clock_.learn(answer, sent);
        tell(kondctl::ResponseReceived{sending.id, judged(sending.request, answer)});
      });
}

Result<kube::Response> SimDialogue::judged(const kube::Request& request, Result<kube::Response> answer) {
  if (!answer) {
    refusals_.on_disconnect(clock_.mono());
    return answer;
  }
  outage_.correct(request, *answer, answer->body != World::proxy_page);
  if (const Target target = parse_target(request.target).value(); answer->status < 300 && target.resource == claims_)
    allowed_.insert(target.is_watch() ? "get" : verb_of(request.method, target));
  if (auto refusal = refusals_.on_response(request, *answer, clock_.mono()))
    return std::unexpected(std::move(refusal->error));
  return answer;
}

void SimDialogue::cut_watch() {
  if (std::exchange(watch_.open, false)) end_watch(Duration{0}, Error{Errc::unavailable, "the connection was cut", 0});
}

void SimDialogue::watch(const MachineStep::StartWatch& watching) {
  watch_ = {watching.id, false, false, watch_.stream + 1, Duration{0}};
  if (!world_.reaches(actor_) && world_.is_silent(actor_)) {
    return end_watch(silent_watch, Error{Errc::timeout, "no answer", 0});
  }
  if (!world_.reaches(actor_) || world_.rng().chance(world_.faults().request_lost)) {
    return end_watch(milliseconds{5}, Error{Errc::unavailable, "the connection was cut", 0});
  }
  later(world_.rng().between(milliseconds{1}, milliseconds{30}),
        [this, stream = watch_.stream, request = watching.request] {
          if (stream == watch_.stream) open_watch(request);
        });
}

void SimDialogue::open_watch(const kube::Request& request) {
  const kube::Response opened{.status = 200, .body = "{}", .retry_after_s = 0, .date = {}};
  const auto answer = kube::parse_response(judged(request, world_.refusal_of(request).value_or(opened)), "watch");
  if (!answer) return end_watch(milliseconds{5}, answer.error());
  const std::uint64_t from = version_in(request.target);
  watch_.open = true;
  if (from < world_.api().compacted()) return end_watch(milliseconds{5}, Error{Errc::expired, "410 Gone", 0});
  for (const Commit& commit : world_.api().log(claims_)) {
    if (commit.revision > from) show(commit);
  }
  end_watch(world_.rng().between(seconds{60}, seconds{300}), std::nullopt);
}

void SimDialogue::on_commit(const Commit& commit) {
  if (!watch_.open || commit.resource != claims_ || commit.object != claim_) return;
  show(commit);
  if (!world_.rng().chance(world_.faults().watch_cut)) return;
  watch_.open = false;
  const bool gone = world_.rng().chance(world_.faults().watch_gone);
  end_watch(world_.rng().between(milliseconds{1}, seconds{5}),
            gone ? std::optional{Error{Errc::expired, "410 Gone", 0}} : std::optional<Error>{});
}

void SimDialogue::show(const Commit& commit) {
  if (commit.object != claim_ || watch_.dead) return;
  if (world_.rng().chance(world_.faults().watch_dead)) {
    world_.count_harm();
    watch_.dead = true;
    return end_watch(silent_watch, Error{Errc::timeout, "silent", 0});
  }
  const bool stalled = world_.rng().chance(world_.faults().watch_stalled);
  const Duration lag = world_.rng().between(milliseconds{1}, stalled ? seconds{25} : milliseconds{20});
  watch_.last_arrival = std::max(watch_.last_arrival, world_.elapsed() + lag);
  later(watch_.last_arrival - world_.elapsed(), [this, stream = watch_.stream, id = watch_.id, after = commit.after] {
    if (stream != watch_.stream || watch_.dead) return;
    if (!world_.reaches(actor_)) {
      watch_.dead = true;
      return end_watch(world_.is_silent(actor_) ? silent_watch : Duration{milliseconds{1}},
                       Error{Errc::unavailable, "the connection was cut", 0});
    }
    if (after)
      tell(kondctl::ObjectUpdated{id, after});
    else
      tell(kondctl::ObjectDeleted{id});
  });
}

void SimDialogue::end_watch(Duration delay, std::optional<Error> error) {
  later(delay, [this, stream = watch_.stream, id = watch_.id, error = std::move(error)] {
    if (stream != watch_.stream) return;
    ++watch_.stream;
    watch_.open = false;
    refusals_.on_disconnect(clock_.mono());
    tell(kondctl::WatchEnded{id, error});
  });
}

void SimDialogue::wake_at(std::optional<MonoTime> time) {
  waking_ = time;
  if (!time) return;
  // The least is a millisecond: a machine that always wants to be woken must not stop the world.
  const Duration delay =
      *time <= clock_.mono() ? Duration{0} : std::chrono::duration_cast<Duration>(*time - clock_.mono());
  later(std::max<Duration>(delay, milliseconds{1}), [this, time] {
    if (waking_ != time) return;
    waking_.reset();
    tell(kondctl::Woken{});
  });
}

}  // namespace konductor::sim
