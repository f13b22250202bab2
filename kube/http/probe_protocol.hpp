#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace konductor::kube {

struct ProbeResponse {
  int status = 200;
  std::string body;
  std::string content_type = "text/plain; charset=utf-8";
  std::string_view headers = {};  // more lines of the head, each with its CRLF
};

struct ProbeRequest {
  std::string_view path;
  std::string_view query;  // without the question mark
  std::string_view host;   // empty unless the request has exactly one such header
};

using RequestHandler = std::function<ProbeResponse(const ProbeRequest& request)>;

/// A serialized response. The body is separate, because copying megabytes of metrics would block the event loop.
struct ProbeReply {
  std::string head;
  std::string body;
};

/// Parses `head`, a request up to its empty line. Only a well-formed GET or HEAD reaches `handler`.
ProbeReply reply_to(std::string_view head, const RequestHandler& handler);

}  // namespace konductor::kube
