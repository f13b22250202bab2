#include "jobs/controller/workload_calls.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

Error version_is_not_served(const WorkloadType& type) {
  return {
      Errc::not_installed,
      fmt::format("the API server has the CRD {}, but does not serve its version {}. Its objects keep their places. "
                  "Serve that version again, or give the type a row with another one in --workload-types",
                  to_string(type.resource), type.resource.version)};
}

/// Finds out whether a workload of an unserved type is gone. Objects can outlast an API version, but not their CRD.
void fetch_crd(WorkloadView& view, Outbox& outbox, const std::string& key, const WorkloadType& type) {
  auto handle = [&view, key, &type](const Result<json>& response, kube::Now) -> Result<CallResult> {
    if (response) return std::unexpected(version_is_not_served(type));
    if (response.error().code != Errc::not_found) return std::unexpected(response.error());
    view.mark_type_missing(key);
    return CallResult::undecided;
  };
  const std::string name = to_string(type.resource);
  outbox.send({key, "get crd " + name, std::move(handle)},
              kube::get({"apiextensions.k8s.io", "v1", "customresourcedefinitions"}, {"", name}));
}

}  // namespace

Call patch_call(WorkloadView& view, const Workload& workload, std::function<void(kube::Now)> then) {
  auto handle = [&view, key = workload.key(), &type = *workload.type, list = view.list_number(*workload.type),
                 then = std::move(then)](const Result<json>& response, kube::Now now) -> Result<CallResult> {
    if (!response) return mark_deleted_if_gone(view, key, response.error());
    view.put_workload(*response, type, list);
    if (then) then(now);
    return CallResult::succeeded;
  };
  return {workload.key(), fmt::format("patch {} {}", workload.type->resource.plural, to_string(workload.name)),
          std::move(handle)};
}

void fetch_workload(WorkloadView& view, Outbox& outbox, const ManagedClaim& claim) {
  const std::string key = claim.workload_key();
  const WorkloadType& type = *claim.type;
  auto handle = [&view, &outbox, key, &type, list = view.list_number(type)](const Result<json>& response,
                                                                            kube::Now) -> Result<CallResult> {
    if (response) {
      const auto workload = parse_workload(*response, type);
      if (workload && workload->key() != key) {
        view.mark_deleted(key);  // another workload has its name
      } else {
        view.put_workload(*response, type, list);
      }
      return CallResult::succeeded;
    }
    if (response.error().code != Errc::not_installed || type.is_native())
      return mark_deleted_if_gone(view, key, response.error());
    // This controller may read the CRDs only of optional types.
    if (is_always_on(type))
      view.mark_type_missing(key);
    else
      fetch_crd(view, outbox, key, type);
    return CallResult::undecided;
  };
  const kube::NamespacedName name{claim.claim.metadata.name.ns, claim.workload_name};
  outbox.send({key, fmt::format("get {} {}", type.resource.plural, to_string(name)), std::move(handle)},
              kube::get(type.resource, name));
}

Result<CallResult> mark_deleted_if_gone(WorkloadView& view, const std::string& key, const Error& error) {
  if (error.code != Errc::not_found) return std::unexpected(error);
  view.mark_deleted(key);
  return CallResult::undecided;
}

}  // namespace konductor::jobs
