#include "kondctl/why/survey.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// Three mechanisms cooperate:
// - on_event() passes each event to the inventory. The inventory may then want more sources, which start_readers()
//   starts.
// - notify_soon() and notify() combine changes into calls of `changed`, with a pause between the calls.
// - tick() runs each second. Until the first `changed` it fails the survey if the lists make no progress. After that,
//   an error only marks the data as stale.

namespace konductor::kondctl {
namespace {

using kube::ViewEvent;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr kube::Duration min_pause = milliseconds{100};
constexpr int pause_per_work = 3;  // pause 3 times as long as `changed` took: at most a quarter of a core
constexpr kube::Duration relist_timeout = seconds{5};

Error timeout_error(const Session& session) {
  return {Errc::timeout, fmt::format("the API server {} does not answer", session.client->origin())};
}

}  // namespace

Survey::Survey(Session& session, Inventory inventory, Mode mode, Hooks hooks)
    : session_(session),
      inventory_(std::move(inventory)),
      mode_(mode),
      hooks_(std::move(hooks)),
      watches_(session),
      notify_timer_(session.io.get_executor()),
      tick_timer_(session.io.get_executor()),
      last_progress_(kube::mono_now()),
      pause_until_(last_progress_) {
  start_readers();
  tick();
}

void Survey::start_readers() {
  if (readers_.size() == inventory_.listings().size()) return;
  for (const auto& entry : inventory_.listings()) {
    const Source& source = entry.first;
    Reader& reader = readers_[source];
    if (reader.driver != nullptr) continue;
    // `source` is a key in the inventory's map, which never removes one. So the reference stays valid.
    reader.driver =
        &watches_.start(watch_of(source), [this, &source](const ViewEvent& event) { on_event(source, event); });
  }
}

void Survey::on_event(const Source& source, const ViewEvent& event) {
  const bool has_changed = inventory_.apply(source, event, session_.client->server_now());
  const Inventory::Listing& listing = inventory_.listings().at(source);
  Reader& reader = readers_.at(source);
  if (event.kind != ViewEvent::Kind::failed && !has_notified_) last_progress_ = kube::mono_now();
  if (event.kind == ViewEvent::Kind::synced) reader.relisting_since.reset();
  // A source that cannot be read does not fail the survey, unless no kind can be read at all. notify() checks that.
  if (listing.permanent_error) session_.console.detail(listing.permanent_error->detail);
  if (listing.permanent_error || (mode_ == Mode::once && listing.is_synced())) reader.driver->stop();
  start_readers();
  if (has_changed && (has_notified_ || inventory_.is_complete())) notify_soon();
}

void Survey::notify_soon() {
  if (is_notify_pending_) return;
  is_notify_pending_ = true;
  notify_timer_.expires_at(pause_until_);
  notify_timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error && !watches_.has_stopped()) notify();
  });
}

void Survey::notify() {
  is_notify_pending_ = false;
  if (const auto unreadable = inventory_.find_read_error()) return fail(*unreadable);
  has_notified_ = true;
  const kube::MonoTime began = kube::mono_now();
  hooks_.changed();
  const kube::MonoTime ended = kube::mono_now();
  pause_until_ = ended + std::max(min_pause, (ended - began) * pause_per_work);
}

void Survey::tick() {
  tick_timer_.expires_after(seconds{1});
  tick_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error || watches_.has_stopped()) return;
    tick();
    const std::optional<Error> problem = current_error();
    if (!has_notified_) {
      // Give up after 10 s if a list reports errors, and after 30 s if the lists are only slow.
      const kube::Duration timeout = problem ? Session::default_timeout : Session::claim_update_timeout;
      if (kube::mono_now() >= last_progress_ + timeout) fail(problem.value_or(timeout_error(session_)));
      return;
    }
    relist_expired_leases();
    if (session_.client->server_now() >= notify_at_) notify_soon();
    // If the error is new, the data was still current at the previous tick, one second ago.
    const kube::WallTime since = stale_ ? stale_->since : session_.client->server_now() - seconds{1};
    stale_ = problem ? std::optional(Staleness{since, kube::one_line(problem->detail)}) : std::nullopt;
    if (hooks_.ticked) hooks_.ticked();
  });
}

/// If an election Lease seems expired, either the leader has stopped renewing it, or kondctl's watch delivers no more
/// events. Listing the Lease again shows which of the two has happened.
void Survey::relist_expired_leases() {
  for (auto& [source, reader] : readers_) {
    const Inventory::Listing& listing = inventory_.listings().at(source);
    if (source.content != Source::Content::election || listing.objects().empty() || reader.relisting_since) continue;
    const kube::WallTime ends = std::get<Election>(*listing.objects().begin()->second).ends;
    // If the listing was up to date after `ends`, the expiry is certain.
    const bool was_seen_expired = listing.current_at > ends;
    if (was_seen_expired || session_.client->server_now() <= ends) continue;
    reader.relisting_since = kube::mono_now();
    reader.driver->relist();
  }
}

std::optional<Error> Survey::current_error() const {
  for (const auto& [source, listing] : inventory_.listings()) {
    if (listing.temporary_error) return listing.temporary_error;
    const auto& relisting_since = readers_.at(source).relisting_since;
    if (relisting_since && kube::mono_now() >= *relisting_since + relist_timeout) return timeout_error(session_);
  }
  return std::nullopt;
}

void Survey::fail(const Error& error) {
  stop();
  hooks_.failed(error);
}

}  // namespace konductor::kondctl
