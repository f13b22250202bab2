#include "kube/client/transient_refusals.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <string_view>

// Each response that is not a denial, even a 404 or a 409, shows that the request passed authorization, and allow()
// records that. The first denial after that decides, by was_allowed(), whether the whole series of denials counts as
// temporary. A temporary denial is also a sign of a restart, like a disconnect.

namespace konductor::kube {
namespace {

/// A starting server may refuse a verb that we use for the first time, such as the one DELETE of a claim. For this long
/// after a disconnect, such a refusal counts as temporary if the server allowed another verb on the same collection.
constexpr Duration restart_window = std::chrono::minutes{1};

/// Returns where the path ends after `count` more segments. `from` is the position of a slash.
std::size_t after_segments(std::string_view path, std::size_t from, int count) {
  for (; count > 0 && from < path.size(); --count) from = path.find('/', from + 1);
  return std::min(from, path.size());
}

/// Returns the name that the field selector in `query` selects, or an empty string. The query is percent-encoded, so
/// "%3D" is '=' and "%2C" is ','.
std::string name_in_selector(std::string_view query) {
  constexpr std::string_view key = "fieldSelector=metadata.name%3D";
  const std::size_t at = query.find(key);
  if (at == std::string_view::npos) return {};
  query.remove_prefix(at + key.size());
  return std::string(query.substr(0, std::min(query.find('&'), query.find("%2C"))));
}

/// Returns whether a 403 comes from authorization, or from a proxy in front of the server, and not from admission.
bool is_authorization_error(const Error& error, const Response& response) {
  return is_missing_permission(error) ||
         text_at(nlohmann::json::parse(response.body, nullptr, false), "kind") != "Status";
}

Error retryable(Error error) {
  error.code = Errc::unavailable;
  return error;
}

}  // namespace

TransientRefusals::Access TransientRefusals::access_of(const Request& request) {
  const std::string_view target = request.target;
  const std::string_view path = target.substr(0, target.find('?'));
  const std::string_view query = target.substr(path.size());
  // The path is /apis/GROUP/VERSION or /api/VERSION, then perhaps /namespaces/NS, then /PLURAL, then perhaps /NAME.
  const int version_segments = path.starts_with("/apis/") ? 3 : 2;
  const std::size_t version_end = after_segments(path, /*from=*/0, version_segments);
  const bool in_namespace = path.substr(version_end).starts_with("/namespaces/") &&
                            after_segments(path, version_end, /*count=*/2) < path.size();
  const int collection_segments = in_namespace ? 3 : 1;
  const std::size_t end = after_segments(path, version_end, collection_segments);
  Access access{std::string(to_string(request.method)), std::string(path.substr(0, end)), {}};
  if (end < path.size()) {
    access.name = path.substr(end + 1);
  } else if (request.method == Method::get) {
    access.verb = query.starts_with("?watch=true") ? "WATCH" : "LIST";
    access.name = name_in_selector(query);
  }
  return access;
}

std::optional<TransientRefusals::Refusal> TransientRefusals::on_response(const Request& request,
                                                                         const Response& response, MonoTime now) {
  const int status = response.status;
  // A 429 or a 5xx says nothing about permissions: the server throttles before it authorizes, and a 5xx may come from a
  // proxy. But either status may mean that the server is restarting.
  if (status == 429 || status >= 500) {
    on_disconnect(now);
    return std::nullopt;
  }
  const Access access = access_of(request);
  // The empty Error of a success matches none of the checks below.
  const Error error = status >= 400 ? classify(response, /*operation=*/{}).error() : Error{};
  const bool is_denied = status == 401 || (status == 403 && is_authorization_error(error, response));
  if (!is_denied) allow(access);
  // A create has no resourceVersion. Its conflict is that of a ResourceQuota, whose status each create updates.
  const bool is_quota_conflict = request.method == Method::post && error.code == Errc::conflict;
  if (is_quota_conflict || error.cause.reason == ErrorReason::server_starting) return Refusal{retryable(error), {}};
  if (!is_denied) return std::nullopt;

  const bool allowed_before = was_allowed(access, status, now);
  Record& record = records_[access];
  if (!record.refused_since) record = {allowed_before, now};
  if (!record.is_allowed || now - *record.refused_since >= timeout) return std::nullopt;
  on_disconnect(now);
  return Refusal{
      retryable(error),
      fmt::format(
          "the API server refuses what it allowed before, as it does while it starts; trying again for up to {}: {}",
          kube::to_string(timeout), error.detail)};
}

void TransientRefusals::allow(const Access& access) {
  collections_.insert(access.collection);
  records_[access] = {/*is_allowed=*/true, std::nullopt};
  // Assume that GET is allowed too, because a client falls back to a GET when its watch ends.
  if (access.verb == "WATCH")
    records_.try_emplace({"GET", access.collection, access.name}, Record{/*is_allowed=*/true, std::nullopt});
}

/// Returns whether a denial of `access` counts as temporary. For an access without a record, other requests decide.
bool TransientRefusals::was_allowed(const Access& access, int status, MonoTime now) const {
  if (const auto known = records_.find(access); known != records_.end()) return known->second.is_allowed;
  if (status == 401) return !collections_.empty();  // our credentials have worked before
  const bool may_be_restarting = disconnected_at_ && now - *disconnected_at_ < restart_window;
  return may_be_restarting && collections_.contains(access.collection);
}

}  // namespace konductor::kube
