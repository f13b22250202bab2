#include "kube/client/proxy_outage.hpp"

#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

namespace konductor::kube {
namespace {

/// Returns the path without namespace, name and query: "/apis/batch/v1/jobs".
std::string type_path_of(std::string_view target) {
  std::vector<std::string_view> segments;
  for (auto rest = target.substr(0, target.find('?')); !rest.empty(); rest.remove_prefix(segments.back().size()))
    segments.push_back(rest.substr(0, rest.find('/', 1)));
  const std::ptrdiff_t prefix = target.starts_with("/apis/") ? 3 : 2;
  if (std::ssize(segments) > prefix + 2 && *(segments.begin() + prefix) == "/namespaces")
    segments.erase(segments.begin() + prefix, segments.begin() + prefix + 2);
  segments.resize(std::min(segments.size(), static_cast<std::size_t>(prefix) + 1));
  std::string path;
  for (const std::string_view segment : segments) path += segment;
  return path;
}

}  // namespace

void ProxyOutage::correct(const Request& request, Response& response, bool has_audit_id) {
  has_seen_audit_id_ = has_seen_audit_id_ || has_audit_id;
  if (has_audit_id) return;
  if (response.status < 300) served_types_.insert(type_path_of(request.target));
  if (response.status != 404) return;
  const auto body = nlohmann::json::parse(response.body, nullptr, false);
  if (!text_at(body, "details.name").empty()) return;  // it is about an object

  const std::string& message = text_at(body, "message");
  const bool has_foreign_message = !message.empty() && !is_unknown_path(message);
  // A 404 is suspect if the same resource type was served before.
  const bool is_suspect =
      served_types_.empty() ? suspects_from_start_ : served_types_.contains(type_path_of(request.target));
  if (!has_seen_audit_id_ && !has_foreign_message && !is_suspect) {
    if (served_types_.empty() && !body.is_object())
      response.body = one_line(response.body, 60) + " (perhaps from a proxy: check the address, or try again)";
    return;
  }

  const std::string quote = one_line(message.empty() ? response.body : message, 200);
  const nlohmann::json status = {{"kind", "Status"},
                                 {"message", "a proxy in front of the API server answered 404: " + quote}};
  response.status = 503;
  response.body = status.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace konductor::kube
