#include "core/model/namespace_view.hpp"

#include "kube/values/object_meta.hpp"

#include <utility>

namespace konductor::core {
namespace {

std::set<std::string> differing(const std::map<std::string, kube::Labels>& left,
                                const std::map<std::string, kube::Labels>& right) {
  std::set<std::string> names;
  for (const auto& [name, labels] : left) {
    const auto other = right.find(name);
    if (other == right.end() || other->second != labels) names.insert(name);
  }
  return names;
}

}  // namespace

std::set<std::string> NamespaceView::on_event(const kube::ViewEvent& event) {
  const bool is_refused = event.kind == kube::ViewEvent::Kind::failed && event.code == Errc::forbidden;
  refusal_ = is_refused ? event.message : std::string{};
  switch (event.kind) {
    case kube::ViewEvent::Kind::begin:
      listed_.clear();
      listing_ = true;
      break;
    case kube::ViewEvent::Kind::apply: {
      auto meta = kube::parse_meta(*event.object);
      if (!meta) break;
      const auto [at, is_new] = (listing_ ? listed_ : labels_).try_emplace(meta->name);
      const bool differs = is_new || at->second != meta->labels;
      at->second = std::move(meta->labels);
      if (!listing_ && differs) return {meta->name};
      break;
    }
    case kube::ViewEvent::Kind::remove:
      if (const auto meta = kube::parse_meta(*event.object); meta && labels_.erase(meta->name) > 0) return {meta->name};
      break;
    case kube::ViewEvent::Kind::synced: {
      listing_ = false;
      const auto before = std::exchange(labels_, std::exchange(listed_, {}));
      auto changed = differing(labels_, before);
      changed.merge(differing(before, labels_));
      return changed;
    }
    case kube::ViewEvent::Kind::progress:
    case kube::ViewEvent::Kind::failed: break;
  }
  return {};
}

const kube::Labels* NamespaceView::labels_of(const std::string& name) const {
  const auto found = labels_.find(name);
  return found == labels_.end() ? nullptr : &found->second;
}

}  // namespace konductor::core
