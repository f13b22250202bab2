#include "operator/program/missing_plugin_runner.hpp"

#include "core/drivers/pacing.hpp"
#include "core/model/plugin_origin.hpp"
#include "kube/client/paged_list.hpp"
#include "kube/values/response.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include <chrono>
#include <cstddef>
#include <iterator>
#include <utility>

// A type takes two scans. The first scan sends a probe, and the second scan looks at the result after `probe_timeout`.
namespace konductor::engine {
namespace {

namespace asio = boost::asio;
using Action = NoPluginStep::Action;

constexpr auto scan_request_deadline = std::chrono::seconds{10};
/// A new leader waits this long before its first scan, so that the scan does not delay its first grants.
constexpr auto settling_time = std::chrono::seconds{15};
/// Another operator that serves the kind answers a probe within this time.
constexpr auto probe_timeout = std::chrono::seconds{10};
constexpr auto after_failure = std::chrono::minutes{1};
constexpr auto scan_interval = std::chrono::minutes{10};
constexpr int page_size = 100;  // small, because grants wait while a page is parsed

}  // namespace

MissingPluginRunner::MissingPluginRunner(const asio::any_io_executor& executor, kube::KubeClient& client,
                                         kube::Pacer& pacer, std::set<std::string> served,
                                         std::function<bool()> may_lead)
    : client_(client), pacer_(pacer), served_(std::move(served)), may_lead_(std::move(may_lead)), timer_(executor) {}

void MissingPluginRunner::stop() {
  stopped_ = true;
  timer_.cancel();
}

asio::awaitable<void> MissingPluginRunner::run() {
  bool leads = false;
  while (!stopped_) {
    const bool has_led = leads;
    leads = may_lead_();
    kube::Duration pause = settling_time;
    if (has_led && leads) {  // this process was the leader both before and after the last pause
      // A probe counts only for the next scan. If that scan cannot list the type, a later scan sends another probe.
      earlier_probes_ = std::exchange(probes_, {});
      const auto done = co_await scan_all();
      if (!done && done.error().detail != logged_error_) spdlog::warn("{}", done.error().detail);
      logged_error_ = done ? std::string{} : done.error().detail;
      pause = done ? kube::Duration{scan_interval} : kube::Duration{after_failure};
      if (!probes_.empty()) pause = probe_timeout;
    } else {
      served_by_others_.clear();
      probes_.clear();
    }
    if (stopped_) break;
    timer_.expires_after(pause);
    const auto await_tuple = asio::as_tuple(asio::use_awaitable);
    co_await timer_.async_wait(await_tuple);
  }
}

asio::awaitable<Result<void>> MissingPluginRunner::scan_all() {
  const std::string ours = core::api_group;
  auto result = co_await scan_group(ours, /*plurals=*/nullptr);
  const auto request = core::list_our_crds();
  const std::string operation = "list the CRDs of Konductor";
  const auto crds = co_await send(request, operation);
  if (!crds) co_return std::unexpected(crds.error());
  const auto elsewhere = unserved_in_other_groups(*crds, served_);
  for (const auto& group : elsewhere) {
    const auto done = co_await scan_group(group.first, &group.second);
    if (!done) result = done;
  }
  co_return result;
}

asio::awaitable<Result<void>> MissingPluginRunner::scan_group(std::string group, const std::set<std::string>* plurals) {
  const auto request = list_types(group);
  const std::string operation = "list the types of " + group;
  const auto types = co_await send(request, operation);
  // Konductor's own group does not exist if all plugins have other groups.
  if (!types && (types.error().code == Errc::not_found || types.error().code == Errc::not_installed))
    co_return Result<void>();
  if (!types) co_return std::unexpected(types.error());
  Result<void> result;
  for (const auto& type : types_without_plugin(*types, group, served_)) {
    const bool is_ours = plurals == nullptr || plurals->contains(type.plural);
    if (!is_ours || served_by_others_.contains(type.name())) continue;
    const auto done = co_await scan_type(type);
    if (!done) result = done;
  }
  co_return result;
}

asio::awaitable<Result<void>> MissingPluginRunner::scan_type(const UnservedType& type) {
  const auto objects = co_await list(type);
  if (!objects) co_return std::unexpected(objects.error());
  const auto step = no_plugin_step(*objects, earlier_probes_[type.name()]);
  if (step.action == Action::leave) {
    served_by_others_.insert(type.name());
    spdlog::info("there is no plugin for {}, but another operator serves it", type.kind);
  }
  const std::string operation = "write the status of " + type.plural;
  std::size_t written = 0;
  Result<void> result;
  for (const auto* object : step.objects) {
    const bool probes = step.action == Action::probe;
    const auto request = probes ? probe_request(type, *object) : no_plugin_request(type, *object, client_.server_now());
    const auto response = co_await send(request, operation);
    // One accepted probe is enough.
    if (response && probes) {
      probes_[type.name()] = object->uid;
      break;
    }
    if (response) ++written;
    // If the object has changed or is gone, the next scan is early enough.
    const bool failed =
        !response && response.error().code != Errc::conflict && response.error().code != Errc::not_found;
    if (failed) result = std::unexpected(response.error());
  }
  if (written > 0)
    spdlog::warn("there is no plugin for {}: {} objects now say so in their condition Ready", type.kind, written);
  co_return result;
}

asio::awaitable<Result<std::vector<core::Primitive>>> MissingPluginRunner::list(const UnservedType& type) {
  const auto resource = type.resource();
  const std::string operation = "list " + type.plural;
  std::vector<core::Primitive> all;
  kube::PagedList pages(page_size);
  while (true) {
    kube::ListOptions options;
    pages.set_next_page(options);
    const auto request = kube::list(resource, "", options);
    const auto page = co_await send(request, operation);
    if (!page && pages.reduce_after(page.error())) continue;
    if (!page) co_return std::unexpected(page.error());
    auto found = primitives_in(*page);
    // A page without primitives belongs to a type of claims, whose list can be very long.
    if (found.empty() || !pages.take(*page)) break;
    std::ranges::move(found, std::back_inserter(all));
    if (!pages.has_more()) break;
  }
  co_return all;
}

asio::awaitable<Result<nlohmann::json>> MissingPluginRunner::send(const kube::Request& request,
                                                                  const std::string& operation) {
  co_await core::wait_for_pacer(pacer_);
  if (stopped_ || !may_lead_())
    co_return std::unexpected(Error{Errc::unavailable, "not sent: this replica no longer leads", 0});
  const auto response = co_await client_.send(request, scan_request_deadline);
  co_return kube::parse_response(response, operation);
}

}  // namespace konductor::engine
