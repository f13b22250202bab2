#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/watch.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::kondctl {

namespace {

using core::KindDeclaration;
using nlohmann::json;

struct Listed {
  const KindDeclaration* kind = nullptr;
  std::vector<json> objects;
};

void print(Session& session, std::vector<Listed> listed, const ListScope& scope) {
  const GlobalOptions& global = session.global;
  if (global.output == Format::json || global.output == Format::yaml) {
    std::vector<json> all;
    for (Listed& one : listed) std::move(one.objects.begin(), one.objects.end(), std::back_inserter(all));
    return session.console.print(to_text(as_list(all), global.output));
  }
  if (global.output == Format::name) {
    for (const Listed& one : listed) {
      for (const json& object : one.objects) {
        session.console.print(
            resource_line(one.kind->names.singular, one.kind->group, kube::text_at(object, "metadata.name")));
      }
    }
    return;
  }
  const TableOptions shape{global.output == Format::wide, scope.all_namespaces, scope.with_kind, global.colours};
  const kube::WallTime now = session.client->server_now();
  std::string text;
  for (const Listed& one : listed) {
    if (one.objects.empty()) continue;
    text += (text.empty() ? "" : "\n") + primitives_table(one.objects, *one.kind, shape, now);
  }
  session.console.print(text);
}

std::string none_of(const Session& session, const ListScope& scope) {
  std::vector<std::string> plurals;
  for (const KindDeclaration* kind : scope.kinds) plurals.push_back(kind->names.plural);
  return "no " + joined(plurals) + (scope.all_namespaces ? " in any namespace" : " in namespace " + session.ns());
}

// Shows all objects that could be read, even if other requests were refused.
ExitCode list_all(Session& session, const ListScope& scope) {
  const std::string ns = scope.all_namespaces ? std::string{} : session.ns();
  ExitCode code = ExitCode::done;
  std::vector<Listed> listed;
  bool empty = true;
  for (const KindDeclaration* kind : scope.kinds) {
    auto objects = session.list(kind->primitive_resource(), ns, {}, session.limit(Session::for_objects));
    if (!objects) {
      const ExitCode failure = report(session.console, objects.error());
      if (code == ExitCode::done) code = failure;
      if (failure == ExitCode::unreachable || failure == ExitCode::interrupted) break;
      continue;
    }
    empty = empty && objects->empty();
    listed.push_back({kind, std::move(*objects)});
  }
  if (listed.empty()) return code;
  if (empty) session.console.note(none_of(session, scope));
  print(session, std::move(listed), scope);
  return code;
}

}  // namespace

ExitCode list(Session& session) {
  const ListScope scope{{session.options.kind}, session.options.all_namespaces};
  return session.options.watch ? follow_lists(session, scope) : list_all(session, scope);
}

ExitCode overview(Session& session, const OverviewOptions& options, std::span<const KindDeclaration> kinds) {
  if (kinds.empty()) {
    session.console.error("no plugin is loaded, so there is no kind to show: `kondctl plugin list` says why");
    return ExitCode::usage;
  }
  if (!session.global.quiet) {
    for (const std::string& lack : find_missing_kinds(session, kinds).sentences())
      session.console.note("the list may be incomplete: " + lack);
  }
  ListScope scope{.kinds = {}, .all_namespaces = options.all_namespaces, .with_kind = true};
  for (const KindDeclaration& kind : kinds) scope.kinds.push_back(&kind);
  return with_operator_note(session, options.watch,
                            [&] { return options.watch ? follow_lists(session, scope) : list_all(session, scope); });
}

}  // namespace konductor::kondctl
