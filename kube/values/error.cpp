#include "kube/values/error.hpp"

#include <string>
#include <string_view>

namespace konductor {

std::string_view to_string(Errc code) noexcept {
  switch (code) {
    case Errc::not_found: return "not_found";
    case Errc::conflict: return "conflict";
    case Errc::already_exists: return "already_exists";
    case Errc::expired: return "expired";
    case Errc::unauthorized: return "unauthorized";
    case Errc::forbidden: return "forbidden";
    case Errc::too_many_requests: return "too_many_requests";
    case Errc::invalid: return "invalid";
    case Errc::unavailable: return "unavailable";
    case Errc::timeout: return "timeout";
    case Errc::protocol_violation: return "protocol_violation";
    case Errc::plugin_incompatible: return "plugin_incompatible";
    case Errc::bad_config: return "bad_config";
    case Errc::not_installed: return "not_installed";
    case Errc::cancelled: return "cancelled";
  }
  return "unknown";
}

Error prefixed(std::string_view prefix, Error error) {
  error.detail.insert(0, prefix);
  return error;
}

bool is_retryable(Errc code) noexcept {
  return code == Errc::unavailable || code == Errc::timeout || code == Errc::too_many_requests;
}

}  // namespace konductor
