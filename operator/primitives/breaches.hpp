#pragma once

#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <map>
#include <string>

namespace konductor::engine {

/// Tracks the primitives for which nothing is decided because a decision broke the plugin's contract. Normally only
/// that primitive is stopped, because the cause is often one user's text. The whole kind is stopped if breaches concern
/// several namespaces, which one user can hardly cause. It is also stopped if a decision took too long, because the
/// operator has one thread for all kinds.
class Breaches {
 public:
  /// The kind is stopped if breaches concern at least so many namespaces.
  static constexpr std::size_t most_namespaces = 3;

  /// Notes why a decision on this primitive failed. Errc::timeout stops the whole kind.
  void add(const kube::NamespacedName& primitive, const Error& error);
  /// Lets a primitive be decided again, because it is gone or its spec has changed. Returns true if this ends a stop of
  /// the whole kind.
  bool forget(const kube::NamespacedName& primitive);

  [[nodiscard]] bool any() const noexcept { return !too_slow_.empty() || !by_primitive_.empty(); }
  [[nodiscard]] bool stops_kind() const;
  /// Returns why nothing is decided for this primitive, as text for people. Empty: it is not stopped.
  [[nodiscard]] std::string why_stopped(const kube::NamespacedName& primitive) const;

 private:
  std::map<kube::NamespacedName, std::string> by_primitive_;
  std::string too_slow_;
};

}  // namespace konductor::engine
