#include "core/model/primitive.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/object_status.hpp"
#include "kondctl/verbs/watch.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

// The claims of an object that serves other namespaces are in all of them. Few users may list so much, so the second
// choice is the object's own namespace.
Result<ObjectClaims> listed_claims(Session& session, const json& object, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (kind.claim.plural.empty()) return ObjectClaims{};
  const std::string selector = "spec." + kind.primitive_field + "=" + session.options.name;
  const auto list = [&](const std::string& ns) { return session.list(kind.claim_resource(), ns, selector, until); };
  const std::string home = session.primitive().ns;
  const bool is_shared = core::may_be_held_elsewhere(object);
  auto listed = list(is_shared ? std::string{} : home);
  const bool of_home_only = is_shared && !listed && listed.error().code == Errc::forbidden;
  if (of_home_only) {
    const std::string why = hidden_elsewhere(kind, listed.error());
    listed = list(home);
    if (listed) session.console.note(why);
  }
  if (listed) {
    ObjectClaims claims = claims_of(std::move(*listed), kind, object, session.client->server_now());
    claims.of_home_only = of_home_only;
    return claims;
  }
  if (listed.error().code != Errc::forbidden) return listed.error();
  session.console.note(hidden(kind, listed.error()));
  return ObjectClaims{};
}

}  // namespace

ExitCode show(Session& session) {
  if (session.options.watch) return follow_object(session);
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.limit(Session::for_objects);
  const std::string doing = "get " + to_string(kind.primitive_resource()) + " " + kube::to_string(name);
  const auto object = session.ask(kube::get(kind.primitive_resource(), name), doing, until);
  if (!object) return report(session.console, object.error());
  const GlobalOptions& global = session.global;
  if (global.output == Format::name) {
    session.console.print(resource_line(kind.names.singular, kind.group, name.name));
    return ExitCode::done;
  }
  const auto claims = listed_claims(session, *object, until);
  if (!claims) return report(session.console, claims.error());
  session.console.print(shown(*object, *claims, kind, global, session.client->server_now()));
  return ExitCode::done;
}

}  // namespace konductor::kondctl
