#include "operator/claims/claim_list.hpp"

#include <cstddef>
#include <utility>

namespace konductor::engine {

void ClaimList::add(core::Claim claim, const core::ClaimView& view) {
  // The view can be newer than the list, because it also stores the responses to the operator's own writes.
  if (const core::Claim* known = view.find(claim.metadata.key);
      known != nullptr && known->metadata.rv >= claim.metadata.rv) {
    unchanged_.push_back(std::move(claim.metadata.key));
    return;
  }
  constexpr std::size_t claims_in_block = 256;
  if (blocks_.empty() || blocks_.back().size() == claims_in_block) blocks_.emplace_back();
  blocks_.back().push_back(std::move(claim));
}

void ClaimList::apply_to(core::ClaimView& view, std::uint64_t rv,
                         const std::function<void(const core::ClaimView::Change&)>& on_change) && {
  on_change(view.begin());
  for (std::string& key : unchanged_) view.keep(std::move(key));
  for (std::vector<core::Claim>& block : blocks_)
    for (core::Claim& claim : std::exchange(block, {})) on_change(view.apply(std::move(claim)));
  on_change(view.finish_list(rv));
}

}  // namespace konductor::engine
