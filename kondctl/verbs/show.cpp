#include "core/model/primitive.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/object_status.hpp"
#include "kondctl/verbs/watch.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// Lists the primitive's claims, in all namespaces if it serves other namespaces. If that is forbidden, lists only the
// primitive's namespace. If that is forbidden too, the result has no claims.
Result<ObjectClaims> listed_claims(Session& session, const json& object, kube::MonoTime until) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (kind.claim.plural.empty()) return ObjectClaims{};
  const std::string selector = "spec." + kind.primitive_field + "=" + session.options.name;
  const auto list = [&](const std::string& ns) { return session.list(kind.claim_resource(), ns, selector, until); };
  const std::string own_ns = session.primitive().ns;
  const bool is_shared = core::may_be_held_elsewhere(object);
  auto listed = list(is_shared ? std::string{} : own_ns);
  const bool own_namespace_only = is_shared && !listed && listed.error().code == Errc::forbidden;
  if (own_namespace_only) {
    const std::string why = explain_hidden_foreign_claims(kind, listed.error());
    listed = list(own_ns);
    if (listed) session.console.note(why);
  }
  if (listed) {
    ObjectClaims claims = group_claims(std::move(*listed), kind, object, session.client->server_now());
    claims.own_namespace_only = own_namespace_only;
    return claims;
  }
  if (listed.error().code != Errc::forbidden) return std::unexpected(listed.error());
  session.console.note(explain_hidden_claims(kind, listed.error()));
  return ObjectClaims{};
}

}  // namespace

ExitCode show(Session& session) {
  if (session.options.watch) return watch_object(session);
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.deadline(Session::default_timeout);
  const std::string operation = fmt::format("get {} {}", to_string(kind.primitive_resource()), kube::to_string(name));
  const auto object = session.send(kube::get(kind.primitive_resource(), name), operation, until);
  if (!object) return report(session.console, object.error());
  const GlobalOptions& global = session.global;
  if (global.output == Format::name) {
    session.console.print(resource_line(kind.names.singular, kind.group, name.name));
    return ExitCode::done;
  }
  const auto claims = listed_claims(session, *object, until);
  if (!claims) return report(session.console, claims.error());
  session.console.print(format_status(*object, *claims, kind, global, session.client->server_now()));
  return ExitCode::done;
}

}  // namespace konductor::kondctl
