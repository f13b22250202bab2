#include "kondctl/client/stored_history.hpp"

#include "core/history/chunk.hpp"
#include "kondctl/client/elections.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

constexpr int chunks_per_page = 15;  // even chunks of the largest size then fit into kube::max_page_bytes

/// No role of Konductor lets users read the chunks, so the usual RBAC advice would be wrong.
Error explained(Error error, const std::string& ns) {
  const std::string resource = to_string(core::chunk_resource());
  if (error.code == Errc::forbidden)
    error.detail =
        fmt::format("you lack the permission to list {} in namespace {}. Ask an administrator for it", resource, ns);
  if (error.code == Errc::not_installed)
    error.detail =
        fmt::format("the cluster lacks the CRD {}. Ask an administrator to upgrade Konductor's CRDs", resource);
  return error;
}

}  // namespace

Result<void> read_history_chunks(Session& session, const std::string& series,
                                 const std::function<void(const nlohmann::json&)>& consume) {
  const std::string ns = operator_namespace();
  const std::string operation = fmt::format("list {} in namespace {}", to_string(core::chunk_resource()), ns);
  kube::ListOptions options;
  options.label_selector = fmt::format("{}={}", core::series_label, series);
  kube::PagedList pages(chunks_per_page);
  while (true) {
    pages.set_next_page(options);
    const auto page = session.send(kube::list(core::chunk_resource(), ns, options), operation,
                                   kube::mono_now() + Session::default_timeout);
    if (!page) return std::unexpected(explained(page.error(), ns));
    if (!pages.take(*page))
      return std::unexpected(Error{Errc::protocol_violation, operation + ": the API server sent the same page twice"});
    if (const nlohmann::json* items = kube::find_field(*page, "items"); items != nullptr && items->is_array())
      for (const nlohmann::json& chunk : *items) consume(chunk);
    if (!pages.has_more()) return {};
  }
}

}  // namespace konductor::kondctl
