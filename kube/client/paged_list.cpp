#include "kube/client/paged_list.hpp"

#include "kube/client/response_limit.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::kube {
namespace {

// The server encodes each page that is given up, so few large steps cost less than many small ones.
constexpr int reduction = 8;
// A few small objects say little about the next ones.
constexpr std::size_t most_growth = 4;

/// Returns how many objects fit after `objects` took `bytes`. Half of the limit is left for larger ones.
int grown(int fitting, std::size_t objects, std::size_t bytes) {
  const auto before = static_cast<std::size_t>(fitting);
  return static_cast<int>(std::clamp(objects * (most_page_bytes / 2) / bytes, before, before * most_growth));
}

}  // namespace

int PagedList::next_size() const {
  const int wanted = restarted_ ? size_after_restart_ : page_size_;
  return wanted == 0 || fitting_ == 0 ? std::max(wanted, fitting_) : std::min(wanted, fitting_);
}

void PagedList::set_next_page(ListOptions& options) const {
  options.limit = next_size();
  options.continue_token = continue_token_;
}

bool PagedList::take(const nlohmann::json& page, std::size_t bytes) {
  const std::string& next = text_at(page, "metadata.continue");
  if (!next.empty() && next == continue_token_) return false;
  if (version_.empty()) version_ = text_at(page, "metadata.resourceVersion");
  continue_token_ = next;
  const nlohmann::json* items = find_field(page, "items");
  if (fitting_ > 0 && bytes > 0 && items != nullptr) fitting_ = grown(fitting_, items->size(), bytes);
  return true;
}

bool PagedList::reduce_after(const Error& error) {
  const int asked = next_size();
  if (!is_too_large(error) || asked == 1) return false;
  fitting_ = asked == 0 ? ListOptions{}.limit : std::max(asked / reduction, 1);
  return true;
}

bool PagedList::restart_after(const Error& error) {
  if (error.code != Errc::expired || continue_token_.empty() || std::exchange(restarted_, true)) return false;
  continue_token_.clear();
  version_.clear();
  return true;
}

PagedList PagedList::again() const {
  PagedList list(page_size_, size_after_restart_);
  list.fitting_ = fitting_;
  return list;
}

}  // namespace konductor::kube
