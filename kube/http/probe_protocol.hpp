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

using RequestAnswerer = std::function<ProbeResponse(const ProbeRequest& request)>;

/// The body stays apart, because metrics can have several megabytes, and grants wait while they are copied.
struct ProbeReply {
  std::string head;
  std::string body;
};

/// `head` is a request up to its empty line. Only a well-formed GET or HEAD reaches `answerer`.
ProbeReply reply_to(std::string_view head, const RequestAnswerer& answerer);

}  // namespace konductor::kube
