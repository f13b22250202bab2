#include "core/manifests/rbac.hpp"
#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/watch.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iterator>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;
using nlohmann::json;

struct KindObjects {
  const KindDeclaration* kind = nullptr;
  std::vector<json> objects;
};

void print(Session& session, std::vector<KindObjects> listed, const ListScope& scope) {
  const GlobalOptions& global = session.global;
  if (is_structured(global.output)) {
    std::vector<json> all;
    for (KindObjects& group : listed) std::ranges::move(group.objects, std::back_inserter(all));
    return session.console.print(to_text(as_list(all), global.output));
  }
  if (global.output == Format::name) {
    for (const KindObjects& group : listed)
      for (const json& object : group.objects)
        session.console.print(
            resource_line(group.kind->names.singular, group.kind->group, kube::text_at(object, "metadata.name")));
    return;
  }
  const TableOptions layout{global.output == Format::wide, scope.all_namespaces, scope.with_kind, global.colours};
  const kube::WallTime now = session.client->server_now();
  std::string text;
  for (const KindObjects& group : listed) {
    if (group.objects.empty()) continue;
    text += (text.empty() ? "" : "\n") + primitives_table(group.objects, *group.kind, layout, now);
  }
  session.console.print(text);
}

std::string no_objects_message(const Session& session, const ListScope& scope) {
  std::vector<std::string> plurals;
  plurals.reserve(scope.kinds.size());
  for (const KindDeclaration* kind : scope.kinds) plurals.push_back(kind->names.plural);
  if (scope.all_namespaces) return fmt::format("no {} in any namespace", fmt::join(plurals, ", "));
  return fmt::format("no {} in namespace {}", fmt::join(plurals, ", "), session.ns());
}

std::string listed_namespace(const Session& session, const ListScope& scope) {
  return scope.all_namespaces ? std::string{} : session.ns();
}

void read_overview_ahead(const Session& session, const ListScope& scope) {
  if (!session.global.quiet) read_kinds_ahead(session);
  for (const KindDeclaration* kind : scope.kinds)
    session.read_ahead(Session::first_page(kind->primitive_resource(), listed_namespace(session, scope)),
                       session.deadline(Session::default_timeout));
  if (!session.global.quiet) read_election_ahead(session, {operator_namespace(), core::lock_name});
}

// Shows all objects that could be read, even if other requests were refused. A kind without a CRD has no objects, and
// is no error beside other kinds: kondctl may be newer than the cluster.
ExitCode list_all(Session& session, const ListScope& scope) {
  const std::string ns = listed_namespace(session, scope);
  ExitCode code = ExitCode::done;
  std::vector<KindObjects> listed;
  std::vector<Error> not_installed;
  bool has_objects = false;
  for (const KindDeclaration* kind : scope.kinds) {
    auto objects = session.list(kind->primitive_resource(), ns, {}, session.deadline(Session::default_timeout));
    if (!objects && objects.error().code == Errc::not_installed) {
      not_installed.push_back(objects.error());
      continue;
    }
    if (!objects) {
      const ExitCode failure = report(session.console, objects.error());
      if (code == ExitCode::done) code = failure;
      if (failure == ExitCode::unreachable || failure == ExitCode::interrupted) break;
      continue;
    }
    has_objects = has_objects || !objects->empty();
    listed.push_back({kind, std::move(*objects)});
  }
  for (const Error& error : not_installed) {
    if (!listed.empty()) {
      session.console.note(error.detail);
    } else {
      const ExitCode failure = report(session.console, error);
      if (code == ExitCode::done) code = failure;
    }
  }
  if (listed.empty()) return code;
  if (!has_objects) session.console.note(no_objects_message(session, scope));
  print(session, std::move(listed), scope);
  return code;
}

}  // namespace

ExitCode list(Session& session) {
  const ListScope scope{{session.options.kind}, session.options.all_namespaces};
  return session.options.watch ? watch_lists(session, scope) : list_all(session, scope);
}

ExitCode overview(Session& session, const OverviewOptions& options, std::span<const KindDeclaration> kinds) {
  if (kinds.empty()) {
    session.console.error("no plugin is loaded, so there is no kind to show");
    return ExitCode::usage;
  }
  ListScope scope{.kinds = {}, .all_namespaces = options.all_namespaces, .with_kind = true};
  for (const KindDeclaration& kind : kinds) scope.kinds.push_back(&kind);
  if (!options.watch) read_overview_ahead(session, scope);
  if (!session.global.quiet)
    for (const std::string& message : find_missing_kinds(session, kinds).sentences())
      session.console.note("the list may be incomplete: " + message);
  return with_operator_note(session, options.watch,
                            [&] { return options.watch ? watch_lists(session, scope) : list_all(session, scope); });
}

}  // namespace konductor::kondctl
