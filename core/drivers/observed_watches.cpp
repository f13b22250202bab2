#include "core/drivers/observed_watches.hpp"

#include "core/model/kind.hpp"
#include "kube/os/background.hpp"
#include "kube/values/api_catalogue.hpp"
#include "kube/values/response.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

namespace asio = boost::asio;

constexpr auto discovery_timeout = std::chrono::seconds{10};
// Discovery is polled with back-off: a missing CRD may be installed soon, or never if its name is misspelled.
constexpr kube::Duration first_pause = std::chrono::seconds{2};
constexpr kube::Duration max_pause = std::chrono::seconds{15};

kube::WatchSettings settings_of(const WatchTarget& target, kube::WatchSettings settings) {
  settings.resource = target.resource;
  settings.ns = target.ns;
  settings.label_selector = target.label_selector;
  settings.by_page = true;
  // Do not fetch a Secret's data unless a plugin needs its keys.
  settings.metadata_only = is_secrets(target.resource) && !target.with_secret_keys;
  settings.whole_metadata = true;
  settings.object_name = target.object_name;
  if (!target.object_name.empty()) settings.field_selector = "metadata.name=" + target.object_name;
  return settings;
}

}  // namespace

ObservedWatches::ObservedWatches(asio::any_io_executor executor, kube::KubeClient& client, Consumer consumer,
                                 kube::WatchSettings defaults)
    : executor_(std::move(executor)),
      client_(client),
      consumer_(std::move(consumer)),
      defaults_(std::move(defaults)),
      timer_(executor_) {}

void ObservedWatches::follow(const std::set<WatchTarget>& targets, bool needs_discovery) {
  if (stopped_) return;
  // `targets` and `drivers_` are both sorted, so one pass finds the watches to start and to stop.
  auto running = drivers_.begin();
  auto wanted = targets.begin();
  while (wanted != targets.end() || running != drivers_.end()) {
    const bool has_wanted = wanted != targets.end();
    const bool has_running = running != drivers_.end();
    if (has_wanted && has_running && *wanted == running->first) {
      ++wanted;
      ++running;
    } else if (!has_running || (has_wanted && *wanted < running->first)) {
      start(*wanted);
      ++wanted;
    } else {
      running->second->stop();
      running = drivers_.erase(running);
    }
  }
  needs_discovery_ = needs_discovery;
  if (needs_discovery_ && !discovering_) {
    discovering_ = true;
    kube::run_in_background(executor_, poll_discovery());
  }
}

void ObservedWatches::start(const WatchTarget& target) {
  auto driver = std::make_shared<kube::WatchDriver>(
      executor_, client_, settings_of(target, defaults_),
      [this, target](const kube::ViewEvent& event) { consumer_.on_event(target, event); });
  drivers_.emplace(target, driver);
  // The handler keeps the driver alive until its coroutine ends, which is shortly after stop().
  asio::co_spawn(executor_, driver->run(),
                 [driver](const std::exception_ptr& exception) { kube::rethrow_if_failed(exception); });
}

void ObservedWatches::stop() {
  stopped_ = true;
  for (auto& [target, driver] : drivers_) driver->stop();
  timer_.cancel();
}

asio::awaitable<void> ObservedWatches::poll_discovery() {
  auto pause = first_pause;
  while (needs_discovery_ && !stopped_) {
    const auto types = co_await fetch_types();
    if (stopped_) break;
    consumer_.on_types(types);
    timer_.expires_after(pause);
    co_await timer_.async_wait(asio::as_tuple(asio::use_awaitable));
    pause = std::min({2 * pause, max_pause, defaults_.retry_max});
  }
  discovering_ = false;
}

asio::awaitable<Result<ObservedView::Types>> ObservedWatches::fetch_types() {
  std::vector<nlohmann::json> documents;
  for (const auto& request : kube::ApiCatalogue::requests()) {
    const auto response = co_await client_.send(request, discovery_timeout);
    if (!response) co_return std::unexpected(response.error());
    auto types = kube::classify(*response, "list the types of objects");
    if (!types) co_return std::unexpected(types.error());
    documents.push_back(std::move(*types));
  }
  auto catalogue = kube::ApiCatalogue::parse(documents, api_group);
  if (!catalogue) co_return std::unexpected(catalogue.error());
  ObservedView::Types shared = std::make_shared<const kube::ApiCatalogue>(std::move(*catalogue));
  co_return shared;
}

}  // namespace konductor::core
