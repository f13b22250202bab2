#include "operator/program/crd_check.hpp"

#include "core/manifests/crd.hpp"
#include "core/model/apply_manifests.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/response.hpp"

#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto crd_deadline = std::chrono::seconds{10};

}  // namespace

kube::WatchSettings crd_watch() {
  kube::WatchSettings settings;
  settings.resource = core::crd_resource();
  settings.label_selector = core::our_crds;
  settings.metadata_only = true;
  return settings;
}

bool CrdCheck::note_change(const kube::ViewEvent& event) {
  if (event.kind != kube::ViewEvent::Kind::apply) return false;
  const auto& name = kube::text_at(*event.object, "metadata.name");
  if (name != core::crd_name(kind_.names, kind_.group) && name != core::crd_name(kind_.claim, kind_.group))
    return false;
  const auto& version = kube::text_at(*event.object, "metadata.resourceVersion");
  const auto before = std::exchange(versions_[name], version);
  return !before.empty() && before != version;  // the first event about a CRD does not count as a change
}

boost::asio::awaitable<std::optional<core::KindSchemas>> CrdCheck::run() {
  std::optional<std::string> problem;
  std::optional<std::string> newer;
  core::KindSchemas schemas;
  for (const auto role : {core::ResourceRole::primitive, core::ResourceRole::claim}) {
    if (role == core::ResourceRole::claim && kind_.mode == core::Mode::observed) continue;
    const auto name = core::crd_name(role == core::ResourceRole::primitive ? kind_.names : kind_.claim, kind_.group);
    const auto request = kube::get(core::crd_resource(), kube::NamespacedName{"", name});
    const auto response = co_await client_.send(request, crd_deadline);
    const auto crd = kube::parse_response(response, "get the CRD " + name);
    if (!crd) {
      problem = crd.error().detail;
      if (crd.error().code == Errc::not_found) *problem += std::string(": run ") + core::apply_manifests;
      break;
    }
    problem = core::find_reason_not_to_serve(*crd, kind_, role);
    if (problem) break;
    if (!newer) newer = core::find_newer_crd_warning(*crd, kind_, role);
    auto& schemas_of_role = role == core::ResourceRole::claim ? schemas.claim : schemas.primitive;
    schemas_of_role = core::spec_schemas(*crd, kind_, role);
  }
  const std::string line = problem.value_or(newer.value_or(""));
  if (!line.empty() && line != logged_)
    spdlog::log(problem ? spdlog::level::err : spdlog::level::warn, "{}: {}", kind_.display_name(), line);
  logged_ = line;
  // `problem_` begins as "not started". Once it is absent, the kind is served, and later problems are only logged.
  if (problem_) problem_ = problem;
  if (problem) co_return std::nullopt;
  co_return schemas;
}

}  // namespace konductor::engine
