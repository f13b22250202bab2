#include "kondctl/serve/watch_hub.hpp"

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/create/claim_name.hpp"

#include <boost/asio/post.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <random>
#include <utility>

namespace konductor::kondctl {

WatchHub::WatchHub(Session& session) : session_(session), timer_(session.io.get_executor()) {
  std::random_device random;
  process_ = random_slot(std::uint64_t{random()} << 32U | random());
}

SharedWatch::Key WatchHub::subscribe(const MachineStep::StartWatch& watching, bool has_label, Subscriber subscriber) {
  const Scope scope{watching.resource, {watching.object.ns, has_label ? "" : watching.object.name}};
  if (watches_.empty()) tick_later();
  subscriptions_[++last_key_] = {scope, std::move(subscriber)};
  carry_out(scope, watches_[scope].watch.subscribe(last_key_, watching, kube::mono_now()));
  return last_key_;
}

void WatchHub::unsubscribe(SharedWatch::Key key) {
  const auto removed = subscriptions_.extract(key);
  if (!removed) return;
  const auto shared = watches_.find(removed.mapped().scope);
  if (shared != watches_.end()) shared->second.watch.unsubscribe(key, kube::mono_now());
}

void WatchHub::carry_out(const Scope& scope, SharedWatch::Step step) {
  for (auto& [key, event] : step.events)
    boost::asio::post(session_.io, std::bind_front(subscriptions_.at(key).subscriber, std::move(event)));
  if (step.open) open(scope);
}

void WatchHub::open(const Scope& scope) {
  kube::WatchOptions options;
  options.resource_version = "0";  // begin with the current objects, from the API server's cache
  options.timeout_s -= static_cast<int>(std::random_device{}() % 50);  // jitter, so that watches do not end together
  if (scope.object.name.empty()) {
    options.label_selector = std::string(process_label) + "=" + process_;
  } else {
    options.field_selector = "metadata.name=" + scope.object.name;
  }
  Shared& shared = watches_.at(scope);
  const auto changed = [this, scope, &shared](const kube::WatchEvent& event) {
    // The watch caches each object, and managedFields is half of a claim's size.
    if (const auto metadata = event.object->find("metadata"); metadata != event.object->end() && metadata->is_object())
      metadata->erase("managedFields");
    carry_out(scope, shared.watch.on_event(event, kube::mono_now()));
  };
  const auto ended = [this, scope, &shared](const std::optional<Error>& error) {
    carry_out(scope, shared.watch.on_end(error, kube::mono_now()));
  };
  // This closes the scope's previous stream. The hooks may refer to `shared`, because `shared` owns the stream.
  shared.stream.emplace(session_, kube::watch(scope.resource, scope.object.ns, options),
                        WatchStream::Hooks{changed, ended});
}

void WatchHub::tick_later() {
  timer_.expires_after(std::chrono::seconds{1});
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    const MonoTime now = kube::mono_now();
    std::erase_if(watches_, [now](const auto& entry) { return entry.second.watch.is_unused(now); });
    for (auto& [scope, shared] : watches_) carry_out(scope, shared.watch.on_time(now));
    if (!watches_.empty()) tick_later();
  });
}

}  // namespace konductor::kondctl
