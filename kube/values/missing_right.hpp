#pragma once

#include "kube/values/response.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// A right that a role lacks, as the API server's message names it.
struct MissingRight {
  std::string user;
  std::string verb;
  std::string resource;  // with its subresource: "widgets/status"
  std::string group;     // empty: the core group
  std::string ns;        // empty: in the whole cluster
};

/// Reads the missing right from a 403. Returns nothing if the 403 is about something else (admission, quota), or is not
/// from the API server (a proxy's page). It also returns nothing for names that no RBAC rule can have. The API server
/// builds the sentence in forbiddenMessage() in k8s.io/apiserver/pkg/endpoints/handlers/responsewriters/errors.go.
std::optional<MissingRight> missing_right(const Response& response);
/// Reads the missing right from a text that quotes the API server's sentence, such as the detail of an Error.
std::optional<MissingRight> missing_right_in(std::string_view message);

}  // namespace konductor::kube
