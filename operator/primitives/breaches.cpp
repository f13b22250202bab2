#include "operator/primitives/breaches.hpp"

#include <fmt/format.h>

namespace konductor::engine {

void Breaches::add(const kube::NamespacedName& primitive, const Error& error) {
  if (error.code == Errc::timeout) {
    too_slow_ = error.detail;
  } else {
    by_primitive_[primitive] = error.detail;
  }
}

bool Breaches::forget(const kube::NamespacedName& primitive) {
  const bool stopped = stops_kind();
  by_primitive_.erase(primitive);
  return stopped && !stops_kind();
}

bool Breaches::stops_kind() const {
  if (!too_slow_.empty()) return true;
  // Jump from the first breach of a namespace to the first of the next, because each namespace may have thousands.
  std::size_t namespaces = 0;
  for (auto at = by_primitive_.begin(); at != by_primitive_.end() && namespaces < most_namespaces; ++namespaces)
    at = by_primitive_.lower_bound({at->first.ns + '\0', {}});
  return namespaces == most_namespaces;
}

std::string Breaches::why_stopped(const kube::NamespacedName& primitive) const {
  if (!too_slow_.empty())
    return fmt::format("{}; the operator decides nothing for this kind until it is restarted", too_slow_);
  if (const auto own = by_primitive_.find(primitive); own != by_primitive_.end())
    return fmt::format("{}; the operator tries again when the object's spec changes, or after a restart", own->second);
  if (!stops_kind()) return {};
  return fmt::format("{}; the operator decides nothing for this kind, because this happened in {} or more namespaces",
                     by_primitive_.begin()->second, most_namespaces);
}

}  // namespace konductor::engine
