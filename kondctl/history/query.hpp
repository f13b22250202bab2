#pragma once

#include "core/model/kind.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <span>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// What `kondctl history` is asked.
struct HistoryQuery {
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName object;
  kube::WallTime from = kube::WallTime::min();
  kube::WallTime to = kube::WallTime::max();  // the first moment that is not asked for
  std::string holder = {};                    // empty: all

  [[nodiscard]] bool has_start() const { return from != kube::WallTime::min(); }
  /// Returns whether it asks for the holders at one time.
  [[nodiscard]] bool is_moment() const { return to != kube::WallTime::max(); }
  /// Returns whether `holder` is this name, or its first words.
  [[nodiscard]] bool means(std::string_view name) const;
};

/// Reads the object and the flags of the command line. The namespace stays empty if the object was typed without one.
/// The result points into `kinds`. Errors are Errc::bad_config.
[[nodiscard]] Result<HistoryQuery> parse_history_query(std::string_view object, const HistoryOptions& flags,
                                                       std::span<const core::KindDeclaration> kinds,
                                                       kube::WallTime now);

}  // namespace konductor::kondctl
