#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/verbs/resource_watcher.hpp"
#include "kondctl/verbs/watch.hpp"
#include "kube/client/store.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using kube::ViewEvent;
using nlohmann::json;

std::string key_of(const json& object) {
  return text_at(object, "metadata.namespace") + "/" + text_at(object, "metadata.name");
}

/// Caches the objects of one kind, and prints each change. After a relist it prints only the differences.
class WatchedKind {
 public:
  /// All WatchedKinds share `last_printed`, the kind of the latest row, to repeat the header when the kind changes.
  WatchedKind(Session& session, const core::KindDeclaration& kind, const ListScope& scope,
              const core::KindDeclaration*& last_printed)
      : session_(session),
        kind_(kind),
        last_printed_(last_printed),
        table_(kind,
               {session.global.output == Format::wide, scope.all_namespaces, scope.with_kind, session.global.colours}) {
  }

  void on_event(const ViewEvent& event) {
    switch (event.kind) {
      case ViewEvent::Kind::begin: known_.begin_list(); break;
      case ViewEvent::Kind::apply: apply(event.object); break;
      case ViewEvent::Kind::remove: remove(key_of(*event.object)); break;
      case ViewEvent::Kind::synced: finish_list(); break;
      default: break;
    }
  }

 private:
  using Object = std::shared_ptr<const json>;
  using Objects = std::map<std::string, Object>;  // by key_of()

  void apply(const Object& object) {
    const Object before = std::exchange(known_.target()[key_of(*object)], object);
    if (!known_.is_listing()) print_change(before.get(), *object);
  }

  void remove(const std::string& key) {
    if (const auto gone = known_.target().extract(key)) print({*gone.mapped()}, "deleted");
  }

  void finish_list() {
    const bool is_first = !known_.is_synced();
    Objects before = known_.finish_list();
    std::vector<json> all;
    for (const auto& [key, object] : known_.objects()) {
      if (is_first) {
        all.push_back(*object);
      } else {
        const auto previous = before.extract(key);
        print_change(previous ? previous.mapped().get() : nullptr, *object);
      }
    }
    for (const auto& [key, object] : before) print({*object}, "deleted");
    if (!all.empty()) print(all, {});
  }

  /// Prints `object` if it is new or has changed. `before` is the object that had this name, or null. If `before` has
  /// another UID, it was deleted in between, and gets a row that says so.
  void print_change(const json* before, const json& object) {
    const auto has_same = [&](const char* path) { return text_at(*before, path) == text_at(object, path); };
    if (before != nullptr && !has_same("metadata.uid")) print({*before}, "deleted");
    if (before == nullptr || !has_same("metadata.resourceVersion")) print({object}, {});
  }

  void print(const std::vector<json>& objects, const std::string& remark) {
    const Format format = session_.global.output;
    if (format == Format::table || format == Format::wide) {
      const bool needs_header = last_printed_ != &kind_;
      const std::string gap = needs_header && last_printed_ != nullptr ? "\n" : "";
      last_printed_ = &kind_;
      const std::string rows = table_.rows(objects, remark, session_.client->server_now(), needs_header);
      return session_.console.print(gap + rows);
    }
    for (const json& object : objects) {
      if (format == Format::name) {
        session_.console.print(resource_line(kind_.names.singular, kind_.group, text_at(object, "metadata.name")));
      } else {
        session_.console.print((format == Format::yaml ? "---\n" : "") + to_text(object, format));
      }
    }
  }

  Session& session_;
  const core::KindDeclaration& kind_;
  const core::KindDeclaration*& last_printed_;
  StreamingTable table_;
  kube::Store<Objects> known_;
};

}  // namespace

ExitCode watch_lists(Session& session, const ListScope& scope) {
  std::vector<ResourceWatcher::Source> sources;
  std::vector<WatchedKind> watched;
  watched.reserve(scope.kinds.size());
  const core::KindDeclaration* last_printed = nullptr;
  for (const core::KindDeclaration* kind : scope.kinds) {
    sources.push_back({kind->primitive_resource(), scope.all_namespaces ? std::string{} : session.ns(), {}});
    watched.emplace_back(session, *kind, scope, last_printed);
  }
  std::size_t remaining_sources = sources.size();
  ResourceWatcher watcher(
      session, std::move(sources),
      [&watched](std::size_t source, const ViewEvent& event) { watched[source].on_event(event); },
      [&session, &remaining_sources](std::size_t, const Error& error) {
        report(session.console, error);
        --remaining_sources;
        return remaining_sources > 0;
      });
  return watcher.run();
}

}  // namespace konductor::kondctl
