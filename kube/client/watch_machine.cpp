#include "kube/client/watch_machine.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kube {
namespace {

/// A stream that lasted so long has worked, even if no event came.
constexpr Duration proven = std::chrono::seconds{10};
constexpr int larger_pages = 10;

ViewEvent view_event(ViewEvent::Kind kind, std::shared_ptr<const nlohmann::json> object, std::string version) {
  return {.kind = kind, .object = std::move(object), .resource_version = std::move(version), .message = {}};
}

ViewEvent view_event_of(WatchEvent&& event) {
  ViewEvent::Kind kind = ViewEvent::Kind::apply;
  if (event.type == WatchEventType::deleted) kind = ViewEvent::Kind::remove;
  if (event.type == WatchEventType::bookmark)
    return view_event(ViewEvent::Kind::progress, nullptr, event.resource_version);
  ViewEvent shown = view_event(kind, std::move(event.object), std::move(event.resource_version));
  shown.is_added = event.type == WatchEventType::added;
  return shown;
}

const std::string& version_of(const nlohmann::json& object) noexcept {
  return text_at(object, "metadata.resourceVersion");
}

/// Keeps only name, namespace, uid and resourceVersion, and the labels if they are wanted. A list has all its objects
/// in memory until its last page comes.
void slim(nlohmann::json& object, const WatchSettings& settings) {
  if (!settings.metadata_only || settings.whole_metadata) return;
  const auto metadata = object.find("metadata");
  if (metadata == object.end() || !metadata->is_object()) return;
  nlohmann::json kept = nlohmann::json::object();
  for (const char* field : {"name", "namespace", "uid", "resourceVersion", "labels"}) {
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
      // Like client-go, a list that begins again comes in one page, unless it may be too long for that.
      list_(settings_.page, settings_.by_page ? settings_.page * larger_pages : 0) {}

WatchMachine::Step WatchMachine::resume(const Event& event, MonoTime now, double jitter) {
  const Moment moment{now, jitter};
  return std::visit([&](const auto& occurred) { return on(occurred, moment); }, event);
}

void WatchMachine::relist() {
  relist_asked_ = true;
  list_next_ = true;
}

WatchMachine::Step WatchMachine::on(const Started&, const Moment& moment) {
  return state_ == State::start ? send_list() : out_of_turn("a start", moment);
}

WatchMachine::Step WatchMachine::on(const ListReceived& event, const Moment& moment) {
  if (state_ != State::listing) return out_of_turn("the answer to a list", moment);
  if (!event.answer) {
    if (list_.reduce_after(event.answer.error())) return next_page();
    Error error = event.answer.error();
    error.detail = doing("list") + ": " + error.detail;
    return on_failed_list(error, moment);
  }
  if (access_ == Access::get) return on_object(classify(*event.answer, doing("get")), moment);
  Result<nlohmann::json> page = classify(*event.answer, doing("list"));
  if (!page) return on_failed_list(page.error(), moment);
  // relist() promises a list that was sent after the call.
  if (relist_asked_) return send_list();
  if (std::optional<Error> problem = take_page(*page)) return on_failed_list(*problem, moment);
  if (!list_.take(*page, event.answer->body.size()))
    return on_failed_list(violation(doing("list") + ": the server gave the same continue token twice"), moment);
  if (list_.has_more()) {
    std::vector<ViewEvent> listed;
    if (settings_.by_page) listed = take_listed();
    return {next_page().action, std::move(listed)};
  }
  return after_list();
}

/// Takes the answer to a GET as a list of one object, or of none.
WatchMachine::Step WatchMachine::on_object(Result<nlohmann::json> object, const Moment& moment) {
  if (!object && object.error().code != Errc::not_found) return back_off(object.error(), moment);
  if (object && text_at(*object, "metadata.name") != settings_.object_name)
    return back_off(violation(doing("get") + ": the answer is not the object " + settings_.object_name), moment);
  if (object) keep_listed(*object);
  return after_list();
}

WatchMachine::Step WatchMachine::after_list() {
  std::vector<ViewEvent> deltas = finish_list();
  if (access_ == Access::watch) return {open_watch().action, std::move(deltas)};
  deltas.back().message = why_polling_;
  backoff_.reset();
  list_next_ = true;
  state_ = State::waiting;
  return {Wait{settings_.poll_every}, std::move(deltas)};
}

WatchMachine::Step WatchMachine::poll_by(Access access, const Error& refusal) {
  access_ = access;
  why_polling_ = refusal.detail;
  return send_list();
}

WatchMachine::Step WatchMachine::on(const StreamOpened&, const Moment& moment) {
  if (state_ != State::watching) return out_of_turn("an opened stream", moment);
  stream_opened_ = moment.now;
  if (list_next_) return send_list();
  Step step{KeepReading{}, {}};
  // Otherwise the consumer would hear only with the next event, perhaps a minute later, that the watch works again.
  if (std::exchange(failed_, false)) {
    step.deltas.push_back(view_event(ViewEvent::Kind::progress, nullptr, resource_version_));
  }
  return step;
}

WatchMachine::Step WatchMachine::on(const StreamRefused& event, const Moment& moment) {
  if (state_ != State::watching) return out_of_turn("a refused stream", moment);
  const Result<nlohmann::json> answer = classify(event.answer, doing("watch"));
  if (!answer) {
    const Errc code = answer.error().code;
    // The server does not accept this resourceVersion, or takes it for one of the future. A list gets a new one.
    if (code == Errc::invalid || (code == Errc::unavailable && std::exchange(broken_once_, true))) list_next_ = true;
    return on_failed_stream(answer.error(), moment);
  }
  return on_failed_stream(violation(doing("watch") + ": the server answered with something that is not a stream"),
                          moment);
}

WatchMachine::Step WatchMachine::on(const Line& event, const Moment& moment) {
  if (state_ != State::watching) return out_of_turn("a line", moment);
  Result<WatchEvent> parsed = parse_watch_line(event.text);
  if (!parsed) {
    Error error = parsed.error();
    error.detail = doing("watch") + ": " + error.detail;
    // The server fails at the same event again and again. A list skips that event.
    list_next_ = list_next_ || std::exchange(broken_once_, true);
    return on_failed_stream(error, moment);
  }
  if (std::optional<Error> problem = check_version(parsed->resource_version)) {
    return on_failed_stream(*problem, moment);
  }
  slim(*parsed->object, settings_);
  resource_version_ = parsed->resource_version;
  stream_was_good_ = true;
  expired_once_ = false;
  broken_once_ = false;
  backoff_.reset();
  Step step = list_next_ ? send_list() : Step{KeepReading{}, {}};
  step.deltas.push_back(view_event_of(std::move(*parsed)));
  return step;
}

WatchMachine::Step WatchMachine::on(const StreamEnded& event, const Moment& moment) {
  if (state_ != State::watching) return out_of_turn("the end of a stream", moment);
  const bool lasted = stream_opened_ && moment.now - *stream_opened_ >= proven;
  if (lasted) prove_stream();
  // Load balancers cut quiet streams, and servers are replaced. It is a failure only if no new stream can be opened.
  const bool was_cut = event.error && is_retryable(event.error->code);
  if (lasted && was_cut) return go_on();
  if (event.error) {
    if (settings_.lists_after_outage && !stream_opened_) list_next_ = true;
    Error error = *event.error;
    error.detail = doing("watch") + ": " + error.detail;
    return on_failed_stream(error, moment);
  }
  if (list_next_ || lasted || stream_was_good_) return go_on();
  return on_failed_stream({Errc::unavailable, doing("watch") + ": the server ended the stream at once"}, moment);
}

WatchMachine::Step WatchMachine::on(const IdleTimeout&, const Moment& moment) {
  if (state_ != State::watching) return out_of_turn("a time-out", moment);
  // No server promises bookmarks. If this server is gone, no new stream can be opened.
  prove_stream();
  return go_on();
}

WatchMachine::Step WatchMachine::on(const WaitOver&, const Moment& moment) {
  return state_ == State::waiting ? go_on() : out_of_turn("the end of a wait", moment);
}

WatchMachine::Step WatchMachine::go_on() {
  return list_next_ ? send_list() : open_watch();
}

void WatchMachine::prove_stream() {
  backoff_.reset();
  expired_once_ = false;
}

WatchMachine::Step WatchMachine::send_list() {
  list_ = list_.again();
  return first_page();
}

/// Requests the first page, and drops the pages that came before.
WatchMachine::Step WatchMachine::first_page() {
  pages_.clear();
  begun_ = false;
  relist_asked_ = false;
  list_next_ = true;
  return next_page();
}

WatchMachine::Step WatchMachine::next_page() {
  state_ = State::listing;
  if (access_ == Access::get) {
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
  stream_was_good_ = false;
  stream_opened_.reset();
  WatchOptions options;
  options.field_selector = settings_.field_selector;
  options.label_selector = settings_.label_selector;
  options.resource_version = resource_version_;
  options.timeout_s = settings_.timeout_s;
  options.metadata_only = settings_.metadata_only;
  return {OpenWatch{kube::watch(settings_.resource, settings_.ns, options), settings_.idle_timeout}, {}};
}

/// Keeps the objects of one page, or returns why the page cannot be trusted. A list that was misunderstood must never
/// count as an empty one.
std::optional<Error> WatchMachine::take_page(nlohmann::json& page) {
  if (version_of(page).empty()) return violation(doing("list") + ": the answer has no resourceVersion");
  const auto items = page.find("items");
  if (items == page.end() || !(items->is_array() || items->is_null())) {
    return violation(doing("list") + ": the answer has no items");
  }
  for (nlohmann::json& item : *items) {
    if (!item.is_object()) return violation(doing("list") + ": an item of the answer is not an object");
    keep_listed(item);
  }
  return std::nullopt;
}

void WatchMachine::keep_listed(nlohmann::json& object) {
  slim(object, settings_);
  const auto kept = std::make_shared<const nlohmann::json>(std::move(object));
  pages_.push_back(view_event(ViewEvent::Kind::apply, kept, version_of(*kept)));
}

std::vector<ViewEvent> WatchMachine::take_listed() {
  std::vector<ViewEvent> deltas;
  deltas.reserve(pages_.size() + 2);
  if (!std::exchange(begun_, true)) deltas.push_back(view_event(ViewEvent::Kind::begin, nullptr, {}));
  for (ViewEvent& delta : pages_) deltas.push_back(std::move(delta));
  pages_.clear();
  return deltas;
}

std::vector<ViewEvent> WatchMachine::finish_list() {
  std::vector<ViewEvent> deltas = take_listed();
  deltas.push_back(view_event(ViewEvent::Kind::synced, nullptr, list_.version()));
  resource_version_ = list_.version();
  list_next_ = false;
  failed_ = false;
  return deltas;
}

/// Checks that a version is a decimal integer and does not go back. If it does, etcd was restored from a backup or
/// another server answers, and its events do not continue the state that the consumer knows.
std::optional<Error> WatchMachine::check_version(const std::string& version) const {
  const auto number = parse_resource_version(version);
  if (!number) {
    return violation(doing("watch") + ": an event has the resourceVersion " + kube::quoted(version) +
                     ", which is not a decimal integer");
  }
  const auto known = parse_resource_version(resource_version_);
  if (known && *number < *known) {
    return violation(doing("watch") + ": the resourceVersion went back from " + resource_version_ + " to " + version);
  }
  return std::nullopt;
}

WatchMachine::Step WatchMachine::on_failed_list(const Error& error, const Moment& moment) {
  list_next_ = true;
  if (list_.restart_after(error)) return first_page();
  const bool may_get = settings_.poll_every > Duration{0} && !settings_.object_name.empty();
  if (error.code == Errc::forbidden && may_get) return poll_by(Access::get, error);
  if (error.code == Errc::expired && !std::exchange(expired_once_, true)) return send_list();
  return back_off(error, moment);
}

WatchMachine::Step WatchMachine::on_failed_stream(const Error& error, const Moment& moment) {
  if (error.code == Errc::forbidden && settings_.poll_every > Duration{0}) return poll_by(Access::list, error);
  // Events may be missed until the server allows the watch again, so a list comes first.
  const bool lists = error.code == Errc::forbidden || error.code == Errc::expired ||
                     error.code == Errc::protocol_violation || error.code == Errc::not_installed;
  list_next_ = list_next_ || lists;
  if (error.code == Errc::expired && !std::exchange(expired_once_, true)) return send_list();
  return back_off(error, moment);
}

WatchMachine::Step WatchMachine::back_off(const Error& error, const Moment& moment) {
  state_ = State::waiting;
  pages_.clear();
  ViewEvent failed;
  failed.kind = ViewEvent::Kind::failed;
  failed.message = error.detail;
  failed.code = error.code;
  failed.cause = error.cause;
  failed_ = true;
  return {Wait{backoff_.next(moment.jitter, requested_pause(error.retry_after_s))}, {std::move(failed)}};
}

/// The driver broke its contract, so events may have been missed.
WatchMachine::Step WatchMachine::out_of_turn(std::string_view event, const Moment& moment) {
  list_next_ = true;
  return back_off(violation(doing("watch") + ": " + std::string(event) + " came out of turn"), moment);
}

std::string WatchMachine::doing(std::string_view verb) const {
  std::string text = std::string(verb) + ' ' + to_string(settings_.resource);
  if (!settings_.ns.empty()) text += " in namespace " + settings_.ns;
  return text;
}

}  // namespace konductor::kube
