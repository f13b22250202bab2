#include "core/model/namespace_view.hpp"

#include "kube/values/object_meta.hpp"

#include <utility>

namespace konductor::core {

std::set<std::string> NamespaceView::on_event(const kube::ViewEvent& event) {
  const bool is_refused = event.kind == kube::ViewEvent::Kind::failed && event.code == Errc::forbidden;
  refusal_ = is_refused ? std::optional(event.message) : std::nullopt;
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin: labels_.begin_list(); break;
    case kube::ViewEvent::Kind::apply: {
      auto meta = kube::parse_meta(*event.object);
      if (!meta) break;
      const auto [at, is_new] = labels_.target().try_emplace(meta->name);
      const bool differs = is_new || at->second != meta->labels;
      at->second = std::move(meta->labels);
      if (!labels_.is_listing() && differs) return {meta->name};
      break;
    }
    case kube::ViewEvent::Kind::remove:
      if (const auto meta = kube::parse_meta(*event.object); meta && labels_.target().erase(meta->name) > 0)
        return {meta->name};
      break;
    case kube::ViewEvent::Kind::synced: {
      const auto before = labels_.finish_list();
      const auto changed = kube::changed_keys(before, labels_.objects());
      return {changed.begin(), changed.end()};
    }
    case kube::ViewEvent::Kind::progress:
    case kube::ViewEvent::Kind::failed: break;
  }
  return {};
}

const kube::Labels* NamespaceView::labels_of(const std::string& name) const {
  const auto found = labels_.objects().find(name);
  return found == labels_.objects().end() ? nullptr : &found->second;
}

}  // namespace konductor::core
