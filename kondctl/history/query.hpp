#pragma once

#include "core/model/kind.hpp"
#include "kondctl/commands/options.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <span>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// The arguments of `kondctl history`: an object, a time range, and optionally a holder.
struct HistoryQuery {
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName object;
  kube::WallTime from = kube::WallTime::min();
  kube::WallTime to = kube::WallTime::max();  // exclusive
  std::string holder = {};                    // empty: all
  bool is_summary = false;                    // the levels of use instead of the claims

  [[nodiscard]] bool has_start() const { return from != kube::WallTime::min(); }
  /// Returns whether the query is for the holders at one point in time (--at).
  [[nodiscard]] bool is_moment() const { return to != kube::WallTime::max(); }
  /// Returns whether `holder` equals `name`, or is a prefix of `name` that ends at a separator.
  [[nodiscard]] bool matches(std::string_view name) const;
};

/// Returns why --summary is refused for a kind that has no grants, or whose grants are consumed.
[[nodiscard]] Error summary_refusal(const core::KindDeclaration& kind);

/// Parses the object and the flags of the command line. The namespace stays empty if the argument has none. The result
/// points into `kinds`. Errors are Errc::bad_config.
[[nodiscard]] Result<HistoryQuery> parse_history_query(std::string_view object, const HistoryOptions& flags,
                                                       std::span<const core::KindDeclaration> kinds,
                                                       kube::WallTime now);

}  // namespace konductor::kondctl
