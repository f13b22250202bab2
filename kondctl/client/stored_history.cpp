#include "kondctl/client/stored_history.hpp"

#include "core/history/chunk.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/client/list_pages.hpp"
#include "kube/os/clock.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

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
  options.limit = chunks_per_page;
  const auto request_page = [&](const kube::ListOptions& page) {
    return session.send(kube::list(core::chunk_resource(), ns, page), operation,
                        kube::mono_now() + Session::default_timeout);
  };
  return read_pages(options, operation, {request_page, consume}).transform_error([&ns](Error error) {
    return explained(std::move(error), ns);
  });
}

}  // namespace konductor::kondctl
