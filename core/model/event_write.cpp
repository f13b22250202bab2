#include "core/model/event_write.hpp"

#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::size_t longest_name = 253;      // the API server's limit for the name of an object
constexpr std::size_t longest_message = 1024;  // the API server's limit for the message of an Event

/// Cuts `text` to at most `most` bytes, between two characters.
std::string cut(const std::string& text, std::size_t most) {
  if (text.size() <= most) return text;
  auto end = most;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  return text.substr(0, end);
}

std::string event_name(const std::string& subject, std::uint64_t serial, kube::WallTime now) {
  const auto tail = "." + std::to_string(now.time_since_epoch().count()) + "-" + std::to_string(serial);
  return cut(subject, longest_name - tail.size()) + tail;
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
      {"message", cut(kube::visible(event.message), longest_message)},
      {"type", event.warning ? "Warning" : "Normal"},
      {"source", {{"component", component}}},
      {"firstTimestamp", time},
      {"lastTimestamp", time},
      {"count", 1}};
  return kube::create({"", "v1", "events"}, subject.name.ns, object);
}

}  // namespace konductor::core
