// There are two watches: one of the primitive, and one of its claims. The second starts when the primitive has arrived,
// because the primitive says whether other namespaces may have claims on it. Each change calls show_soon(), and nothing
// is printed before both the primitive and its claims are known.
#include "core/model/primitive.hpp"
#include "kondctl/verbs/object_status.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/verbs/resource_watcher.hpp"
#include "kondctl/verbs/watch.hpp"
#include "kube/client/store.hpp"
#include "kube/values/json_fields.hpp"

#include <boost/asio/steady_timer.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using kube::ViewEvent;
using nlohmann::json;

constexpr std::chrono::milliseconds debounce_time{200};  // changes within this time are shown together

class WatchedObject {
 public:
  explicit WatchedObject(Session& session)
      : session_(session),
        kind_(*session.options.kind),
        claims_known_(kind_.claim.plural.empty()),
        timer_(session.io),
        watcher_(
            session,
            {{kind_.primitive_resource(), session.primitive().ns, "metadata.name=" + session.primitive().name}},
            [this](std::size_t source, const ViewEvent& event) { on_event(source, event); },
            [this](std::size_t source, const Error& error) { return on_refusal(source, error); }) {}

  ExitCode run() { return watcher_.run(); }

 private:
  using Claims = std::map<std::string, std::shared_ptr<const json>>;  // by "namespace/name"

  static constexpr std::size_t object_source = 0;            // the index of the primitive's watch in watcher_
  static constexpr std::size_t not_started = object_source;  // no watch of claims has this index

  struct ClaimWatch {
    std::size_t source = not_started;  // its index in watcher_, or not_started
    bool is_shared = false;            // the object serves other namespaces
    bool own_namespace_only = false;   // the user may not list the claims of other namespaces
    std::string note = {};             // says why other namespaces are missing; printed after the first list
  };

  // Starts or replaces the watch of the claims. It covers all namespaces while the primitive serves other namespaces.
  void update_claim_watch() {
    if (claims_forbidden_ || kind_.claim.plural.empty()) return;
    const bool is_shared = core::may_be_held_elsewhere(*object_);
    if (claim_watch_.source != not_started) {
      if (is_shared == claim_watch_.is_shared) return;
      watcher_.end(claim_watch_.source);
    }
    claim_watch_ = {.is_shared = is_shared};
    watch_claims_in(is_shared ? std::string{} : session_.primitive().ns);
  }

  void watch_claims_in(const std::string& ns) {
    const std::string selector = "spec." + kind_.primitive_field + "=" + session_.options.name;
    claim_watch_.source = watcher_.add({kind_.claim_resource(), ns, selector});
  }

  // If claims are forbidden, falls back to the primitive's namespace, and then to showing no claims.
  // Returns whether the command continues.
  bool on_refusal(std::size_t source, const Error& error) {
    if (source == object_source || error.code != Errc::forbidden) {
      report(session_.console, error);
      return false;
    }
    if (claim_watch_.is_shared && !claim_watch_.own_namespace_only) {
      claim_watch_.own_namespace_only = true;
      claim_watch_.note = explain_hidden_foreign_claims(kind_, error);
      watch_claims_in(session_.primitive().ns);
      return true;
    }
    session_.console.note(explain_hidden_claims(kind_, error));
    claims_forbidden_ = true;
    claims_known_ = true;
    show_soon();
    return true;
  }

  void on_event(std::size_t source, const ViewEvent& event) {
    if (source == object_source) return on_object_event(event);
    on_claim_event(event);
  }

  void on_object_event(const ViewEvent& event) {
    switch (event.kind) {
      case ViewEvent::Kind::begin: object_listed_ = false; break;
      case ViewEvent::Kind::apply:
        object_listed_ = true;
        // Another UID means that the shown primitive was deleted, and a new one has its name.
        if (object_ && text_at(*object_, "metadata.uid") != text_at(*event.object, "metadata.uid"))
          return end_without_object();
        if (object_ && version_of(*object_) == version_of(*event.object)) break;
        object_ = event.object;
        update_claim_watch();
        show_soon();
        break;
      case ViewEvent::Kind::remove: return end_without_object();
      case ViewEvent::Kind::synced:
        if (!object_listed_) return end_without_object();
        break;
      default: break;
    }
  }

  void on_claim_event(const ViewEvent& event) {
    switch (event.kind) {
      case ViewEvent::Kind::begin: claims_.begin_list(); break;
      case ViewEvent::Kind::apply: {
        // Objects of other namespaces may have the same name, and claims of their own.
        const auto view = parse_claim_snapshot(*event.object, kind_);
        if (!view || view->claim.spec.primitive != session_.primitive()) break;
        auto& known = claims_.target()[view->claim.metadata.key];
        const bool same = known && version_of(*known) == version_of(*event.object);
        known = event.object;
        if (!same && !claims_.is_listing()) show_soon();
        break;
      }
      case ViewEvent::Kind::remove:
        if (claims_.target().erase(kube::to_string(name_of(*event.object))) > 0) show_soon();
        break;
      case ViewEvent::Kind::synced: {
        if (!claim_watch_.note.empty()) session_.console.note(std::exchange(claim_watch_.note, {}));
        const Claims before = claims_.finish_list();
        const auto is_same = [](const auto& lhs, const auto& rhs) {
          return lhs.first == rhs.first && version_of(*lhs.second) == version_of(*rhs.second);
        };
        if (!std::ranges::equal(before, claims_.objects(), is_same) || !claims_known_) show_soon();
        claims_known_ = true;
        break;
      }
      default: break;
    }
  }

  static const std::string& version_of(const json& object) { return text_at(object, "metadata.resourceVersion"); }

  void end_without_object() {
    const std::string name = kube::to_string(session_.primitive());
    if (object_) {
      session_.console.error(fmt::format("{} {} was deleted", kind_.names.singular, name));
    } else {
      session_.console.error(fmt::format("there is no {} {}", kind_.names.singular, name));
    }
    watcher_.stop(ExitCode::no_such_object);
  }

  void show_soon() {
    if (is_show_pending_) return;
    is_show_pending_ = true;
    timer_.expires_after(debounce_time);
    timer_.async_wait([this](const boost::system::error_code& error) {
      is_show_pending_ = false;
      if (!error) show();
    });
  }

  void show() {
    if (!object_ || !claims_known_) return;
    const GlobalOptions& global = session_.global;
    if (global.output == Format::name)
      return session_.console.print(resource_line(kind_.names.singular, kind_.group, session_.options.name));
    const kube::WallTime now = session_.client->server_now();
    ObjectClaims claims;
    if (!claims_forbidden_ && !kind_.claim.plural.empty()) {
      std::vector<json> objects;
      objects.reserve(claims_.objects().size());
      for (const auto& [key, claim] : claims_.objects()) objects.push_back(*claim);
      claims = group_claims(std::move(objects), kind_, *object_, now);
      claims.own_namespace_only = claim_watch_.own_namespace_only;
    }
    std::string text = format_status(*object_, claims, kind_, global, now);
    if (global.output == Format::yaml) text = "---\n" + text;
    const bool table = global.output == Format::table || global.output == Format::wide;
    session_.console.print((table && shown_before_ ? "\n" : "") + text);
    shown_before_ = true;
  }

  Session& session_;
  const core::KindDeclaration& kind_;
  std::shared_ptr<const json> object_;
  ClaimWatch claim_watch_;
  kube::Store<Claims> claims_;
  bool object_listed_ = false;  // the latest list has contained the primitive
  bool claims_known_ = false;   // the claims were listed, or never will be
  bool claims_forbidden_ = false;
  bool is_show_pending_ = false;
  bool shown_before_ = false;
  boost::asio::steady_timer timer_;
  ResourceWatcher watcher_;
};

}  // namespace

ExitCode watch_object(Session& session) {
  return WatchedObject(session).run();
}

}  // namespace konductor::kondctl
