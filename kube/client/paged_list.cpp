#include "kube/client/paged_list.hpp"

#include "kube/client/response_limit.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::kube {
namespace {

// After a page was too large, the page size is divided by this number. The server also spends time on encoding a page
// that the client aborts, so a few large steps are cheaper than many small ones.
constexpr int size_divisor = 8;
// Limits the growth from page to page, because a few small objects say little about the next ones.
constexpr std::size_t max_growth = 4;

/// Returns the new size limit after a page of `objects` took `bytes`. It aims at half of max_page_bytes, as a margin.
/// The limit never shrinks here, only in reduce_after().
int grown_size_limit(int size_limit, std::size_t objects, std::size_t bytes) {
  const auto before = static_cast<std::size_t>(size_limit);
  const std::size_t objects_that_fit = objects * (max_page_bytes / 2) / bytes;
  return static_cast<int>(std::clamp(objects_that_fit, before, before * max_growth));
}

}  // namespace

int PagedList::next_size() const {
  const int wanted = restarted_ ? size_after_restart_ : page_size_;
  if (size_limit_ == 0) return wanted;
  return wanted == 0 ? size_limit_ : std::min(wanted, size_limit_);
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
  if (size_limit_ > 0 && bytes > 0 && items != nullptr)
    size_limit_ = grown_size_limit(size_limit_, items->size(), bytes);
  return true;
}

bool PagedList::reduce_after(const Error& error) {
  const int requested = next_size();
  if (!is_too_large(error) || requested == 1) return false;
  const bool was_unpaginated = requested == 0;
  const int default_page_size = ListOptions{}.limit;
  size_limit_ = was_unpaginated ? default_page_size : std::max(requested / size_divisor, 1);
  return true;
}

bool PagedList::restart_after(const Error& error) {
  // Without a continue token, the first page has failed, so there are no pages to drop.
  if (error.code != Errc::expired || continue_token_.empty() || restarted_) return false;
  restarted_ = true;
  continue_token_.clear();
  version_.clear();
  return true;
}

PagedList PagedList::again() const {
  PagedList list(page_size_, size_after_restart_);
  list.size_limit_ = size_limit_;
  return list;
}

}  // namespace konductor::kube
