#include "kondctl/why/survey.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::ViewEvent;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr kube::Duration shortest_rest = milliseconds{100};
constexpr int rest_per_work = 3;  // so a busy cluster costs at most a quarter of a core
constexpr kube::Duration longest_confirmation = seconds{5};

Error silence_of(const Session& session) {
  return {Errc::timeout, "the API server " + session.client->origin() + " does not answer"};
}

}  // namespace

Survey::Survey(Session& session, Inventory inventory, Mode mode, Hooks hooks)
    : session_(session),
      inventory_(std::move(inventory)),
      mode_(mode),
      hooks_(std::move(hooks)),
      watches_(session),
      announcement_(session.io.get_executor()),
      ticks_(session.io.get_executor()),
      progressed_(kube::mono_now()),
      rests_until_(progressed_) {
  start_readers();
  tick();
}

void Survey::start_readers() {
  if (readers_.size() == inventory_.listings().size()) return;
  for (const auto& one : inventory_.listings()) {
    const Source& source = one.first;
    Reader& reader = readers_[source];
    if (reader.driver != nullptr) continue;
    reader.driver = &watches_.start(watch_of(source), [this, &source](const ViewEvent& event) { hear(source, event); });
  }
}

void Survey::hear(const Source& source, const ViewEvent& event) {
  const bool has_changed = inventory_.apply(source, event, session_.client->server_now());
  const Inventory::Listing& listing = inventory_.listings().at(source);
  Reader& reader = readers_.at(source);
  if (event.kind != ViewEvent::Kind::failed && !has_announced_) progressed_ = kube::mono_now();
  if (event.kind == ViewEvent::Kind::synced) reader.doubted.reset();
  if (listing.refusal) session_.console.detail(listing.refusal->detail);
  if (listing.refusal || (mode_ == Mode::once && listing.is_synced())) reader.driver->stop();
  start_readers();
  if (has_changed && (has_announced_ || inventory_.is_complete())) announce_soon();
}

void Survey::announce_soon() {
  if (std::exchange(is_due_, true)) return;
  announcement_.expires_at(rests_until_);
  announcement_.async_wait([this](const boost::system::error_code& error) {
    if (!error && !watches_.has_stopped()) announce();
  });
}

void Survey::announce() {
  is_due_ = false;
  if (const auto blind = inventory_.why_blind()) return fail(*blind);
  has_announced_ = true;
  const kube::MonoTime began = kube::mono_now();
  hooks_.changed();
  const kube::MonoTime ended = kube::mono_now();
  rests_until_ = ended + std::max(shortest_rest, (ended - began) * rest_per_work);
}

void Survey::tick() {
  ticks_.expires_after(seconds{1});
  ticks_.async_wait([this](const boost::system::error_code& error) {
    if (error || watches_.has_stopped()) return;
    tick();
    const std::optional<Error> problem = trouble();
    if (!has_announced_) {
      const kube::Duration patience = problem ? Session::for_objects : Session::for_claims;
      if (kube::mono_now() >= progressed_ + patience) fail(problem.value_or(silence_of(session_)));
      return;
    }
    confirm_vacancies();
    if (session_.client->server_now() >= announce_at_) announce_soon();
    const kube::WallTime since = stale_ ? stale_->since : session_.client->server_now() - seconds{1};
    stale_ = problem ? std::optional(Staleness{since, kube::one_line(problem->detail)}) : std::nullopt;
    if (hooks_.ticked) hooks_.ticked();
  });
}

/// If renewals stop, either the leader or our connection is dead. A new list tells which.
void Survey::confirm_vacancies() {
  for (auto& [source, reader] : readers_) {
    const Inventory::Listing& listing = inventory_.listings().at(source);
    if (source.content != Source::Content::election || listing.objects().empty() || reader.doubted) continue;
    const kube::WallTime ends = std::get<Election>(*listing.objects().begin()->second).ends;
    if (listing.seen > ends || session_.client->server_now() <= ends) continue;
    reader.doubted = kube::mono_now();
    reader.driver->relist();
  }
}

std::optional<Error> Survey::trouble() const {
  for (const auto& [source, listing] : inventory_.listings()) {
    if (listing.trouble) return listing.trouble;
    const auto& doubted = readers_.at(source).doubted;
    if (doubted && kube::mono_now() >= *doubted + longest_confirmation) return silence_of(session_);
  }
  return std::nullopt;
}

void Survey::fail(const Error& error) {
  stop();
  hooks_.failed(error);
}

}  // namespace konductor::kondctl
