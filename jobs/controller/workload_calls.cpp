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

/// The objects of a type can outlast one of its versions, but not its CRD.
void look_up_crd(JobView& view, Outbox& outbox, const std::string& key, const WorkloadType& type) {
  auto take = [&view, key, &type](const Result<json>& answer, kube::Now) -> Result<Answered> {
    if (answer) return version_is_not_served(type);
    if (answer.error().code != Errc::not_found) return answer.error();
    view.miss_job(key);
    return Answered::undecided;
  };
  const std::string name = to_string(type.resource);
  outbox.send({key, "get crd " + name, std::move(take)},
              kube::get({"apiextensions.k8s.io", "v1", "customresourcedefinitions"}, {"", name}));
}

}  // namespace

Call job_write_call(JobView& view, const Workload& job, std::function<void(kube::Now)> then) {
  auto take = [&view, key = job.key(), &type = *job.type, list = view.list_number(*job.type), then = std::move(then)](
                  const Result<json>& answer, kube::Now now) -> Result<Answered> {
    if (!answer) return lose_job_if_gone(view, key, answer.error());
    view.put_job(*answer, type, list);
    if (then) then(now);
    return Answered::succeeded;
  };
  return {job.key(), "patch " + job.type->resource.plural + " " + to_string(job.name), std::move(take)};
}

void look_up_job(JobView& view, Outbox& outbox, const KeptClaim& claim) {
  const std::string key = claim.job_key();
  const WorkloadType& type = *claim.type;
  auto take = [&view, &outbox, key, &type, list = view.list_number(type)](const Result<json>& answer,
                                                                          kube::Now) -> Result<Answered> {
    if (answer) {
      const auto job = parse_workload(*answer, type);
      if (job && job->key() != key) {
        view.lose_job(key);  // another Job has its name
      } else {
        view.put_job(*answer, type, list);
      }
      return Answered::succeeded;
    }
    if (answer.error().code != Errc::not_installed || type.is_native())
      return lose_job_if_gone(view, key, answer.error());
    if (is_always_on(type)) {
      view.miss_job(key);
    } else {
      look_up_crd(view, outbox, key, type);
    }
    return Answered::undecided;
  };
  const kube::NamespacedName name{claim.claim.metadata.name.ns, claim.job_name};
  outbox.send({key, "get " + type.resource.plural + " " + to_string(name), std::move(take)},
              kube::get(type.resource, name));
}

Result<Answered> lose_job_if_gone(JobView& view, const std::string& key, const Error& error) {
  if (error.code != Errc::not_found) return error;
  view.lose_job(key);
  return Answered::undecided;
}

}  // namespace konductor::jobs
