#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/claim.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Buffers the pages of a LIST of all claims. The ClaimView gets the list only when it is complete. So the view never
/// mixes old and new states, and no claim's TTL starts while pages are missing.
/// The buffer needs little memory: it holds parsed claims instead of JSON, and only the keys of unchanged claims.
class ClaimList {
 public:
  void add(core::Claim claim, const core::ClaimView& view);
  /// Replaces the content of `view` with this list, whose resourceVersion is `rv`.
  void apply_to(core::ClaimView& view, std::uint64_t rv,
                const std::function<void(const core::ClaimView::Change&)>& on_change) &&;

 private:
  std::vector<std::vector<core::Claim>> blocks_;  // the changed claims; apply_to() frees block after block
  std::vector<std::string> unchanged_;            // keys of the claims that the view already has
};

}  // namespace konductor::engine
