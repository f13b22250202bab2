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
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace konductor::kondctl {

namespace {

using kube::text_at;
using kube::ViewEvent;
using nlohmann::json;

constexpr std::chrono::milliseconds quiet_time{200};  // changes within this time are shown together

class FollowedObject {
 public:
  explicit FollowedObject(Session& session)
      : session_(session),
        kind_(*session.options.kind),
        claims_known_(kind_.claim.plural.empty()),
        timer_(session.io),
        following_(
            session,
            {{kind_.primitive_resource(), session.primitive().ns, "metadata.name=" + session.primitive().name}},
            [this](std::size_t source, const ViewEvent& event) { hear(source, event); },
            [this](std::size_t source, const Error& error) { return on_refusal(source, error); }) {}

  ExitCode run() { return following_.run(); }

 private:
  using Claims = std::map<std::string, std::shared_ptr<const json>>;  // by "namespace/name"

  static constexpr std::size_t of_object = 0;

  /// The watch of the claims.
  struct OfClaims {
    std::size_t source = of_object;  // its index; of_object: there is none yet
    bool is_shared = false;          // the object serves other namespaces
    bool home_only = false;          // claims of other namespaces are missing, because the user may not list them
    std::string note = {};           // says that once the claims of the object's own namespace are there
  };

  // If the object serves other namespaces, its claims can be in all of them. That can change.
  void follow_claims() {
    if (hidden_ || kind_.claim.plural.empty()) return;
    const bool is_shared = core::may_be_held_elsewhere(*object_);
    if (of_claims_.source != of_object) {
      if (is_shared == of_claims_.is_shared) return;
      following_.end(of_claims_.source);
    }
    of_claims_ = {.is_shared = is_shared};
    follow_claims_of(is_shared ? std::string{} : session_.primitive().ns);
  }

  void follow_claims_of(const std::string& ns) {
    const std::string selector = "spec." + kind_.primitive_field + "=" + session_.options.name;
    of_claims_.source = following_.add({kind_.claim_resource(), ns, selector});
  }

  bool on_refusal(std::size_t source, const Error& error) {
    if (source == of_object || error.code != Errc::forbidden) {
      report(session_.console, error);
      return false;
    }
    if (of_claims_.is_shared && !of_claims_.home_only) {
      of_claims_.home_only = true;
      of_claims_.note = hidden_elsewhere(kind_, error);
      follow_claims_of(session_.primitive().ns);
      return true;
    }
    session_.console.note(hidden(kind_, error));
    hidden_ = claims_known_ = true;
    show_soon();
    return true;
  }

  void hear(std::size_t source, const ViewEvent& event) {
    if (source == of_object) {
      hear_object(event);
    } else {
      hear_claim(event);
    }
  }

  void hear_object(const ViewEvent& event) {
    switch (event.kind) {
      case ViewEvent::Kind::begin: listed_ = false; break;
      case ViewEvent::Kind::apply:
        listed_ = true;
        if (object_ && text_at(*object_, "metadata.uid") != text_at(*event.object, "metadata.uid"))
          return end_without_object();
        if (object_ && version_of(*object_) == version_of(*event.object)) break;
        object_ = event.object;
        follow_claims();
        show_soon();
        break;
      case ViewEvent::Kind::remove: return end_without_object();
      case ViewEvent::Kind::synced:
        if (!listed_) return end_without_object();
        break;
      default: break;
    }
  }

  void hear_claim(const ViewEvent& event) {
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
        if (!of_claims_.note.empty()) session_.console.note(std::exchange(of_claims_.note, {}));
        const Claims before = claims_.finish_list();
        const auto is_same = [](const auto& left, const auto& right) {
          return left.first == right.first && version_of(*left.second) == version_of(*right.second);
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
    session_.console.error(object_ ? kind_.names.singular + " " + name + " was deleted"
                                   : "there is no " + kind_.names.singular + " " + name);
    following_.stop(ExitCode::no_such_object);
  }

  void show_soon() {
    if (waiting_) return;
    waiting_ = true;
    timer_.expires_after(quiet_time);
    timer_.async_wait([this](const boost::system::error_code& error) {
      waiting_ = false;
      if (!error) show();
    });
  }

  void show() {
    if (!object_ || !claims_known_) return;
    const GlobalOptions& global = session_.global;
    if (global.output == Format::name) {
      return session_.console.print(resource_line(kind_.names.singular, kind_.group, session_.options.name));
    }
    const kube::WallTime now = session_.client->server_now();
    ObjectClaims claims;
    if (!hidden_ && !kind_.claim.plural.empty()) {
      std::vector<json> objects;
      objects.reserve(claims_.objects().size());
      for (const auto& [key, claim] : claims_.objects()) objects.push_back(*claim);
      claims = claims_of(std::move(objects), kind_, *object_, now);
      claims.of_home_only = of_claims_.home_only;
    }
    std::string text = shown(*object_, claims, kind_, global, now);
    if (global.output == Format::yaml) text = "---\n" + text;
    const bool table = global.output == Format::table || global.output == Format::wide;
    session_.console.print((table && shown_before_ ? "\n" : "") + text);
    shown_before_ = true;
  }

  Session& session_;
  const core::KindDeclaration& kind_;
  std::shared_ptr<const json> object_;
  OfClaims of_claims_;
  kube::Store<Claims> claims_;
  bool listed_ = false;
  bool claims_known_ = false;
  bool hidden_ = false;
  bool waiting_ = false;
  bool shown_before_ = false;
  boost::asio::steady_timer timer_;
  Following following_;
};

}  // namespace

ExitCode follow_object(Session& session) {
  return FollowedObject(session).run();
}

}  // namespace konductor::kondctl
