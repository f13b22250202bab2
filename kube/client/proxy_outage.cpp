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
  std::string_view rest = target.substr(0, target.find('?'));
  while (!rest.empty()) {
    segments.push_back(rest.substr(0, rest.find('/', 1)));  // each segment begins with its slash
    rest.remove_prefix(segments.back().size());
  }
  const std::ptrdiff_t version_end = target.starts_with("/apis/") ? 3 : 2;  // /apis/GROUP/VERSION or /api/VERSION
  // "/namespaces/NS" is a scope only if a plural follows. Otherwise the request is about the Namespace itself.
  const bool is_in_namespace =
      std::ssize(segments) > version_end + 2 && *(segments.begin() + version_end) == "/namespaces";
  if (is_in_namespace) segments.erase(segments.begin() + version_end, segments.begin() + version_end + 2);
  segments.resize(std::min(segments.size(), static_cast<std::size_t>(version_end) + 1));
  std::string path;
  for (const std::string_view segment : segments) path += segment;
  return path;
}

}  // namespace

/// A response with an Audit-Id comes from the API server, and stays as it is. Some proxies drop that header, so a 404
/// without the header is blamed on a proxy only if one of these signs is there too:
///
/// - Earlier responses had an Audit-Id, so the header is not dropped on this route.
/// - The message is foreign: it is not the API server's message for a path that it does not serve (is_unknown_path()).
/// - The same resource type was served before. Until the first success, suspects_from_start_ decides instead.
///
/// If there is no sign, the 404 stays. Before the first success, a body that is not a JSON object gets a hint, because
/// the server's address may be wrong.
void ProxyOutage::correct(const Request& request, Response& response, bool has_audit_id) {
  has_seen_audit_id_ = has_seen_audit_id_ || has_audit_id;
  if (has_audit_id) return;
  if (response.status < 300) served_types_.insert(type_path_of(request.target));
  if (response.status != 404) return;
  const auto body = nlohmann::json::parse(response.body, nullptr, false);
  // A 404 that names a missing object comes from the API server.
  if (!text_at(body, "details.name").empty()) return;

  const std::string& message = text_at(body, "message");
  const bool has_foreign_message = !message.empty() && !is_unknown_path(message);
  const bool is_suspect =
      served_types_.empty() ? suspects_from_start_ : served_types_.contains(type_path_of(request.target));
  if (!has_seen_audit_id_ && !has_foreign_message && !is_suspect) {
    if (served_types_.empty() && !body.is_object())
      response.body =
          one_line(response.body, /*limit=*/60) + " (perhaps from a proxy: check the address, or try again)";
    return;
  }

  const std::string quote = one_line(message.empty() ? response.body : message, /*limit=*/200);
  const nlohmann::json status = {{"kind", "Status"},
                                 {"message", "a proxy in front of the API server answered 404: " + quote}};
  response.status = 503;
  response.body = status.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace konductor::kube
