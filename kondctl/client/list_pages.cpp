#include "kondctl/client/list_pages.hpp"

#include "kube/client/paged_list.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::kondctl {

Result<void> read_pages(kube::ListOptions options, const std::string& operation, const PageReader& reader) {
  kube::PagedList pages(options.limit);
  while (true) {
    pages.set_next_page(options);
    auto page = reader.request_page(options);
    if (!page) {
      if (pages.reduce_after(page.error())) continue;
      if (!reader.restart || !pages.restart_after(page.error())) return std::unexpected(page.error());
      reader.restart();
      continue;
    }
    if (!pages.take(*page))
      return std::unexpected(Error{Errc::protocol_violation, operation + ": the API server sent the same page twice"});
    if (page->contains("items") && (*page)["items"].is_array())
      for (nlohmann::json& item : (*page)["items"]) reader.consume(std::move(item));
    if (!pages.has_more()) return {};
  }
}

}  // namespace konductor::kondctl
