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

namespace konductor::engine {
namespace {

namespace asio = boost::asio;
using Action = NoPluginStep::Action;

constexpr auto write_deadline = std::chrono::seconds{10};
constexpr auto settling_time = std::chrono::seconds{15};  // the first grants of a new leader come first
constexpr auto answer_time = std::chrono::seconds{10};    // another operator would have answered by then
constexpr auto after_failure = std::chrono::minutes{1};
constexpr auto between_looks = std::chrono::minutes{10};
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
    const bool has_led = std::exchange(leads, may_lead_());
    kube::Duration pause = settling_time;
    if (has_led && leads) {
      const auto done = co_await look_at_all();
      if (!done && done.error().detail != trouble_) spdlog::warn("{}", done.error().detail);
      trouble_ = done ? std::string{} : done.error().detail;
      pause = done ? kube::Duration{between_looks} : kube::Duration{after_failure};
      if (!asked_.empty()) pause = answer_time;
    } else {
      served_by_others_.clear();
      asked_.clear();
    }
    if (stopped_) break;
    timer_.expires_after(pause);
    const auto waiting = asio::as_tuple(asio::use_awaitable);
    co_await timer_.async_wait(waiting);
  }
}

asio::awaitable<Result<void>> MissingPluginRunner::look_at_all() {
  const std::string ours = core::api_group;
  auto result = co_await look_at_group(ours, nullptr);
  const auto request = core::list_our_crds();
  const std::string doing = "list the CRDs of Konductor";
  const auto crds = co_await send(request, doing);
  // Roles of earlier versions lack this right, and have no kinds of other groups.
  if (!crds && crds.error().code == Errc::forbidden) co_return result;
  if (!crds) co_return crds.error();
  const auto elsewhere = unserved_elsewhere(*crds, served_);
  for (const auto& group : elsewhere) {
    const auto done = co_await look_at_group(group.first, &group.second);
    if (!done) result = done.error();
  }
  co_return result;
}

asio::awaitable<Result<void>> MissingPluginRunner::look_at_group(std::string group,
                                                                 const std::set<std::string>* plurals) {
  const auto request = list_types(group);
  const std::string doing = "list the types of " + group;
  const auto types = co_await send(request, doing);
  // Konductor's own group does not exist if all plugins have other groups.
  if (!types && (types.error().code == Errc::not_found || types.error().code == Errc::not_installed))
    co_return Result<void>();
  if (!types) co_return types.error();
  Result<void> result;
  for (const auto& type : types_without_plugin(*types, group, served_)) {
    if (served_by_others_.contains(type.name()) || (plurals != nullptr && !plurals->contains(type.plural))) continue;
    const auto done = co_await look_at(type);
    if (!done) result = done.error();
  }
  co_return result;
}

asio::awaitable<Result<void>> MissingPluginRunner::look_at(const UnservedType& type) {
  const auto objects = co_await list(type);
  if (!objects) co_return objects.error();
  const auto step = no_plugin_step(*objects, asked_[type.name()]);
  asked_.erase(type.name());
  if (step.action == Action::leave) {
    served_by_others_.insert(type.name());
    spdlog::info("there is no plugin for {}, but another operator serves it", type.kind);
  }
  const std::string doing = "write the status of " + type.plural;
  std::size_t written = 0;
  Result<void> result;
  for (const auto* object : step.objects) {
    const bool asks = step.action == Action::ask;
    const auto request = asks ? ask_who_serves(type, *object) : say_no_plugin(type, *object, client_.server_now());
    const auto answer = co_await send(request, doing);
    if (answer && asks) {
      asked_[type.name()] = object->uid;
      break;
    }
    if (answer) ++written;
    // If the object has changed or is gone, the next look is early enough.
    const bool failed = !answer && answer.error().code != Errc::conflict && answer.error().code != Errc::not_found;
    if (failed) result = answer.error();
  }
  if (written > 0)
    spdlog::warn("there is no plugin for {}: {} objects now say so in their condition Ready", type.kind, written);
  co_return result;
}

asio::awaitable<Result<std::vector<core::Primitive>>> MissingPluginRunner::list(const UnservedType& type) {
  const auto resource = type.resource();
  const std::string doing = "list " + type.plural;
  std::vector<core::Primitive> all;
  kube::PagedList pages(page_size);
  while (true) {
    kube::ListOptions options;
    pages.set_next_page(options);
    const auto request = kube::list(resource, "", options);
    const auto page = co_await send(request, doing);
    if (!page && pages.reduce_after(page.error())) continue;
    if (!page) co_return page.error();
    auto found = primitives_in(*page);
    // A page without primitives is of a type of claims, and there can be many of them.
    if (found.empty() || !pages.take(*page)) break;
    std::ranges::move(found, std::back_inserter(all));
    if (!pages.has_more()) break;
  }
  co_return all;
}

asio::awaitable<Result<nlohmann::json>> MissingPluginRunner::send(const kube::Request& request,
                                                                  const std::string& doing) {
  co_await core::wait_for_pacer(pacer_);
  if (stopped_ || !may_lead_()) co_return Error{Errc::unavailable, "not sent: this replica no longer leads", 0};
  const auto answer = co_await client_.send(request, write_deadline);
  co_return kube::parse_response(answer, doing);
}

}  // namespace konductor::engine
