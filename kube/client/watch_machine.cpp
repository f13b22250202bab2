// The normal cycle is start_list(), request_next_page() until the last page, after_list(), and open_watch() whenever a
// stream ends. A failure leads to back_off(). After that wait, must_list_ chooses between a list and a watch.
//
// The consumer's view is always complete up to resource_version_, so a new watch can continue from that version. For
// example, after a list at version 10 and an event at version 12, a stream that was cut is reopened from 12. If the
// server has compacted that version (410), or if events may have been missed, the machine lists again.
#include "kube/client/watch_machine.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <memory>
#include <utility>

namespace konductor::kube {
namespace {

/// A stream that stayed open this long counts as healthy, even without an event.
constexpr Duration healthy_stream_age = std::chrono::seconds{10};
constexpr int restart_page_factor = 10;  // with by_page, an expired list restarts with pages this much larger

ViewEvent view_event(ViewEvent::Kind kind, std::shared_ptr<const nlohmann::json> object, std::string version) {
  return {.kind = kind, .object = std::move(object), .resource_version = std::move(version), .message = {}};
}

ViewEvent view_event_of(WatchEvent&& event) {
  if (event.type == WatchEventType::bookmark)
    return view_event(ViewEvent::Kind::progress, nullptr, event.resource_version);
  const ViewEvent::Kind kind = event.type == WatchEventType::deleted ? ViewEvent::Kind::remove : ViewEvent::Kind::apply;
  ViewEvent delta = view_event(kind, std::move(event.object), std::move(event.resource_version));
  delta.is_added = event.type == WatchEventType::added;
  return delta;
}

const std::string& version_of(const nlohmann::json& object) noexcept {
  return text_at(object, "metadata.resourceVersion");
}

/// Saves memory, because a list buffers all its objects until the last page.
void strip_metadata(nlohmann::json& object, const WatchSettings& settings) {
  if (!settings.metadata_only || settings.whole_metadata) return;
  const auto metadata = object.find("metadata");
  if (metadata == object.end() || !metadata->is_object()) return;
  nlohmann::json kept = nlohmann::json::object();
  for (const char* field : {"name", "namespace", "uid", "resourceVersion", "deletionTimestamp", "labels"}) {
    if (!settings.with_labels && std::string_view(field) == "labels") continue;
    if (const auto found = metadata->find(field); found != metadata->end()) kept[field] = std::move(*found);
  }
  object = {{"metadata", std::move(kept)}};
}

Error violation(std::string why) {
  return {Errc::protocol_violation, std::move(why)};
}

}  // namespace

WatchMachine::WatchMachine(WatchSettings settings)
    : settings_(std::move(settings)),
      backoff_(settings_.retry_first, settings_.retry_max),
      // As in client-go, an expired list restarts without pagination (0), unless the consumer needs pages.
      list_(settings_.page, settings_.by_page ? settings_.page * restart_page_factor : 0) {}

WatchMachine::Step WatchMachine::resume(const Event& event, MonoTime now, double jitter) {
  const Context context{now, jitter};
  return std::visit([&](const auto& occurred) { return on(occurred, context); }, event);
}

void WatchMachine::relist() {
  relist_requested_ = true;
  must_list_ = true;
}

WatchMachine::Step WatchMachine::on(const Started&, const Context& context) {
  return state_ == State::start ? start_list() : on_unexpected("a start", context);
}

WatchMachine::Step WatchMachine::on(const ListReceived& event, const Context& context) {
  if (state_ != State::listing) return on_unexpected("the answer to a list", context);
  if (!event.response) {
    if (list_.reduce_after(event.response.error())) return request_next_page();
    return on_failed_list(prefixed(describe("list") + ": ", event.response.error()), context);
  }
  if (mode_ == ReadMode::get) return on_get_response(classify(*event.response, describe("get")), context);
  Result<nlohmann::json> page = classify(*event.response, describe("list"));
  if (!page) return on_failed_list(page.error(), context);
  // relist() promises a list that was sent after the call.
  if (relist_requested_) return start_list();
  if (std::optional<Error> problem = buffer_page(*page)) return on_failed_list(*problem, context);
  if (!list_.take(*page, event.response->body.size()))
    return on_failed_list(violation(describe("list") + ": the server gave the same continue token twice"), context);
  if (list_.has_more()) {
    std::vector<ViewEvent> listed;
    if (settings_.by_page) listed = flush_buffer();
    return {request_next_page().action, std::move(listed)};
  }
  return after_list();
}

/// Treats the response to a GET as a list of one object, or of none after a 404.
WatchMachine::Step WatchMachine::on_get_response(Result<nlohmann::json> object, const Context& context) {
  if (!object && object.error().code != Errc::not_found) return back_off(object.error(), context);
  if (object && text_at(*object, "metadata.name") != settings_.object_name)
    return back_off(
        violation(fmt::format("{}: the answer is not the object {}", describe("get"), settings_.object_name)), context);
  // A GET has no version of the whole collection, so the `synced` event gets an empty version.
  if (object) buffer_object(*object);
  return after_list();
}

WatchMachine::Step WatchMachine::after_list() {
  std::vector<ViewEvent> deltas = finish_list();
  if (mode_ == ReadMode::watch) return {open_watch().action, std::move(deltas)};
  deltas.back().message = why_polling_;  // on the `synced` event
  backoff_.reset();
  must_list_ = true;
  state_ = State::waiting;
  return {Wait{settings_.poll_every}, std::move(deltas)};
}

WatchMachine::Step WatchMachine::fall_back_to_polling(ReadMode mode, const Error& refusal) {
  mode_ = mode;
  why_polling_ = refusal.detail;
  return start_list();
}

WatchMachine::Step WatchMachine::on(const StreamOpened&, const Context& context) {
  if (state_ != State::watching) return on_unexpected("an opened stream", context);
  stream_opened_at_ = context.now;
  if (must_list_) return start_list();  // relist() was called while the stream was being opened
  Step step{KeepReading{}, {}};
  // Report the recovery now. The next event may be a minute away.
  if (failure_reported_) {
    failure_reported_ = false;
    step.deltas.push_back(view_event(ViewEvent::Kind::progress, nullptr, resource_version_));
  }
  return step;
}

WatchMachine::Step WatchMachine::on(const StreamRefused& event, const Context& context) {
  if (state_ != State::watching) return on_unexpected("a refused stream", context);
  const Result<nlohmann::json> parsed = classify(event.response, describe("watch"));
  if (!parsed) {
    const Errc code = parsed.error().code;
    const bool failed_twice = code == Errc::unavailable && had_server_failure_;
    if (code == Errc::unavailable) had_server_failure_ = true;
    // The server rejects this resourceVersion, or seems not to have reached it. A list gets a new one.
    if (code == Errc::invalid || failed_twice) must_list_ = true;
    return on_failed_stream(parsed.error(), context);
  }
  return on_failed_stream(violation(describe("watch") + ": the server answered with something that is not a stream"),
                          context);
}

WatchMachine::Step WatchMachine::on(const Line& event, const Context& context) {
  if (state_ != State::watching) return on_unexpected("a line", context);
  // The error is either a malformed line, or an ERROR event of the server, such as a 410.
  Result<WatchEvent> parsed = parse_watch_line(event.text);
  if (!parsed) {
    const Error error = prefixed(describe("watch") + ": ", parsed.error());
    // After a second failure, assume that the server always fails at this event. A list skips the event.
    if (!must_list_) {
      must_list_ = had_server_failure_;
      had_server_failure_ = true;
    }
    return on_failed_stream(error, context);
  }
  if (std::optional<Error> problem = check_version(parsed->resource_version))
    return on_failed_stream(*problem, context);
  strip_metadata(*parsed->object, settings_);
  resource_version_ = parsed->resource_version;
  stream_had_event_ = true;
  had_expired_version_ = false;
  had_server_failure_ = false;
  backoff_.reset();
  // While a stream is open, only relist() sets must_list_. This event is still delivered before the list.
  Step step = must_list_ ? start_list() : Step{KeepReading{}, {}};
  step.deltas.push_back(view_event_of(std::move(*parsed)));
  return step;
}

WatchMachine::Step WatchMachine::on(const StreamEnded& event, const Context& context) {
  if (state_ != State::watching) return on_unexpected("the end of a stream", context);
  const bool was_healthy = stream_opened_at_ && context.now - *stream_opened_at_ >= healthy_stream_age;
  if (was_healthy) on_healthy_stream();
  // Load balancers cut quiet streams, and servers are replaced. Report a failure only if the next stream cannot open.
  const bool was_cut = event.error && is_retryable(event.error->code);
  if (was_healthy && was_cut) return list_or_watch();
  if (event.error) {
    if (settings_.lists_after_outage && !stream_opened_at_) must_list_ = true;  // the server was unreachable
    return on_failed_stream(prefixed(describe("watch") + ": ", *event.error), context);
  }
  // A normal end. Back off only after a short, empty stream that relist() did not end, to avoid a busy loop.
  if (must_list_ || was_healthy || stream_had_event_) return list_or_watch();
  return on_failed_stream({Errc::unavailable, describe("watch") + ": the server ended the stream at once"}, context);
}

WatchMachine::Step WatchMachine::on(const IdleTimeout&, const Context& context) {
  if (state_ != State::watching) return on_unexpected("a time-out", context);
  // Silence is no failure, because bookmarks are optional. If the server is gone, opening the next stream fails.
  on_healthy_stream();
  return list_or_watch();
}

WatchMachine::Step WatchMachine::on(const WaitOver&, const Context& context) {
  return state_ == State::waiting ? list_or_watch() : on_unexpected("the end of a wait", context);
}

WatchMachine::Step WatchMachine::list_or_watch() {
  return must_list_ ? start_list() : open_watch();
}

void WatchMachine::on_healthy_stream() {
  backoff_.reset();
  had_expired_version_ = false;
}

WatchMachine::Step WatchMachine::start_list() {
  list_ = list_.again();
  return request_first_page();
}

WatchMachine::Step WatchMachine::request_first_page() {
  buffer_.clear();
  begin_delivered_ = false;
  relist_requested_ = false;
  must_list_ = true;
  return request_next_page();
}

WatchMachine::Step WatchMachine::request_next_page() {
  state_ = State::listing;
  if (mode_ == ReadMode::get) {
    const auto get = settings_.metadata_only ? get_metadata : kube::get;
    return {SendList{get(settings_.resource, {settings_.ns, settings_.object_name})}, {}};
  }
  ListOptions options;
  options.field_selector = settings_.field_selector;
  options.label_selector = settings_.label_selector;
  list_.set_next_page(options);
  options.metadata_only = settings_.metadata_only;
  return {SendList{kube::list(settings_.resource, settings_.ns, options)}, {}};
}

WatchMachine::Step WatchMachine::open_watch() {
  state_ = State::watching;
  stream_had_event_ = false;
  stream_opened_at_.reset();
  WatchOptions options;
  options.field_selector = settings_.field_selector;
  options.label_selector = settings_.label_selector;
  options.resource_version = resource_version_;
  options.timeout_s = settings_.timeout_s;
  options.metadata_only = settings_.metadata_only;
  return {OpenWatch{kube::watch(settings_.resource, settings_.ns, options), settings_.idle_timeout}, {}};
}

/// A malformed list must never count as empty.
std::optional<Error> WatchMachine::buffer_page(nlohmann::json& page) {
  if (version_of(page).empty()) return violation(describe("list") + ": the answer has no resourceVersion");
  const auto items = page.find("items");
  // The value null counts as an empty list: the loop below visits nothing.
  if (items == page.end() || !(items->is_array() || items->is_null()))
    return violation(describe("list") + ": the answer has no items");
  for (nlohmann::json& item : *items) {
    if (!item.is_object()) return violation(describe("list") + ": an item of the answer is not an object");
    buffer_object(item);
  }
  return std::nullopt;
}

void WatchMachine::buffer_object(nlohmann::json& object) {
  strip_metadata(object, settings_);
  const auto shared = std::make_shared<const nlohmann::json>(std::move(object));
  buffer_.push_back(view_event(ViewEvent::Kind::apply, shared, version_of(*shared)));
}

std::vector<ViewEvent> WatchMachine::flush_buffer() {
  std::vector<ViewEvent> deltas;
  deltas.reserve(buffer_.size() + 2);
  if (!begin_delivered_) {
    begin_delivered_ = true;
    deltas.push_back(view_event(ViewEvent::Kind::begin, nullptr, {}));
  }
  for (ViewEvent& delta : buffer_) deltas.push_back(std::move(delta));
  buffer_.clear();
  return deltas;
}

std::vector<ViewEvent> WatchMachine::finish_list() {
  std::vector<ViewEvent> deltas = flush_buffer();
  deltas.push_back(view_event(ViewEvent::Kind::synced, nullptr, list_.version()));
  resource_version_ = list_.version();
  must_list_ = false;
  failure_reported_ = false;
  return deltas;
}

/// Checks that a version is a decimal integer and does not go back. If it goes back, etcd was restored or another
/// server responds, and the events do not continue the consumer's view.
std::optional<Error> WatchMachine::check_version(const std::string& version) const {
  const auto number = parse_resource_version(version);
  if (!number) {
    return violation(fmt::format("{}: an event has the resourceVersion {}, which is not a decimal integer",
                                 describe("watch"), kube::quoted(version)));
  }
  const auto known = parse_resource_version(resource_version_);
  if (known && *number < *known) {
    return violation(
        fmt::format("{}: the resourceVersion went back from {} to {}", describe("watch"), resource_version_, version));
  }
  return std::nullopt;
}

WatchMachine::Step WatchMachine::on_failed_list(const Error& error, const Context& context) {
  must_list_ = true;
  if (list_.restart_after(error)) return request_first_page();
  // A GET gets here only if it had no response, for example because a proxy forbids the connection. It must back off.
  const bool may_get = mode_ != ReadMode::get && settings_.poll_every > Duration{0} && !settings_.object_name.empty();
  if (error.code == Errc::forbidden && may_get) return fall_back_to_polling(ReadMode::get, error);
  if (error.code == Errc::expired && !had_expired_version_) {
    had_expired_version_ = true;
    return start_list();
  }
  return back_off(error, context);
}

WatchMachine::Step WatchMachine::on_failed_stream(const Error& error, const Context& context) {
  if (error.code == Errc::forbidden && settings_.poll_every > Duration{0})
    return fall_back_to_polling(ReadMode::list, error);
  // After these errors, a watch from resource_version_ would fail again or could miss events.
  const bool cannot_resume = error.code == Errc::forbidden || error.code == Errc::expired ||
                             error.code == Errc::protocol_violation || error.code == Errc::not_installed;
  must_list_ = must_list_ || cannot_resume;
  if (error.code == Errc::expired && !had_expired_version_) {
    had_expired_version_ = true;
    return start_list();
  }
  return back_off(error, context);
}

WatchMachine::Step WatchMachine::back_off(const Error& error, const Context& context) {
  state_ = State::waiting;
  buffer_.clear();
  ViewEvent failed;
  failed.kind = ViewEvent::Kind::failed;
  failed.message = error.detail;
  failed.code = error.code;
  failed.cause = error.cause;
  failure_reported_ = true;
  return {Wait{backoff_.next(context.jitter, requested_pause(error.retry_after_s))}, {std::move(failed)}};
}

/// Handles an event that the driver must not send in this state. Watch events may have been missed, so a list follows.
WatchMachine::Step WatchMachine::on_unexpected(std::string_view event, const Context& context) {
  must_list_ = true;
  return back_off(violation(fmt::format("{}: {} came out of turn", describe("watch"), event)), context);
}

std::string WatchMachine::describe(std::string_view verb) const {
  std::string text = std::string(verb) + ' ' + to_string(settings_.resource);
  if (!settings_.ns.empty()) text += " in namespace " + settings_.ns;
  return text;
}

}  // namespace konductor::kube
