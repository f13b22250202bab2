#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/claim.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Collects a list of all claims while its pages come. The view gets the list only when it is complete, so it never
/// mixes old and new states, and the TTL of no claim begins while pages are missing.
///
/// A claim takes far less memory than its JSON, and of a claim that the view already has only the key is kept. So a
/// list needs little more memory than the view.
class ClaimList {
 public:
  void add(core::Claim claim, const core::ClaimView& view);
  /// Brings `view` to the state of this list, which shows the resourceVersion `rv`. `changed` hears of each change.
  void apply_to(core::ClaimView& view, std::uint64_t rv,
                const std::function<void(const core::ClaimView::Change&)>& changed) &&;

 private:
  std::vector<std::vector<core::Claim>> blocks_;  // each is freed while the view grows
  std::vector<std::string> unchanged_;
};

}  // namespace konductor::engine
