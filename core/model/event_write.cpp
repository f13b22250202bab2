#include "core/model/event_write.hpp"

#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::size_t max_name_bytes = 253;      // the API server's limit for the name of an object
constexpr std::size_t max_message_bytes = 1024;  // the API server's limit for the message of an Event

std::string event_name(const std::string& subject, std::uint64_t serial, kube::WallTime now) {
  const auto tail = "." + std::to_string(now.time_since_epoch().count()) + "-" + std::to_string(serial);
  return kube::cut_text(subject, max_name_bytes - tail.size()) + tail;
}

}  // namespace

kube::Request event_write(const Announcement& announcement, const std::string& component, std::uint64_t serial,
                          kube::WallTime server_now) {
  const auto& [subject, event] = announcement;
  const auto time = kube::to_rfc3339(server_now);
  const json object = {
      {"apiVersion", "v1"},
      {"kind", "Event"},
      {"metadata", {{"name", event_name(subject.name.name, serial, server_now)}, {"namespace", subject.name.ns}}},
      {"involvedObject",
       {{"apiVersion", subject.api_version},
        {"kind", subject.kind},
        {"namespace", subject.name.ns},
        {"name", subject.name.name},
        {"uid", subject.uid},
        {"resourceVersion", subject.resource_version}}},
      {"reason", event.reason},
      {"message", kube::cut_text(kube::visible(event.message), max_message_bytes)},
      {"type", event.warning ? "Warning" : "Normal"},
      {"source", {{"component", component}}},
      {"firstTimestamp", time},
      {"lastTimestamp", time},
      {"count", 1}};
  return kube::create({"", "v1", "events"}, subject.name.ns, object);
}

}  // namespace konductor::core
