#include "fuzz/fuzz.hpp"
#include "kube/http/probe_protocol.hpp"

#include <string>
#include <string_view>

/// The head of a request to the server for probes, metrics and the dashboard.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace konductor;
  using fuzz::expect;
  const std::string_view head = fuzz::text_of(data, size);
  bool is_served = false;
  const kube::ProbeReply reply = kube::reply_to(head, [&](const kube::ProbeRequest& request) {
    is_served = true;
    const std::string_view rest = head.substr(head.find(' ') + 1);
    const std::string target(rest.substr(0, rest.find(' ')));
    expect(request.path.starts_with('/') && !request.path.contains('?'), "a path has no query");
    expect(target == request.path || target == std::string(request.path) + "?" + std::string(request.query),
           "path and query are the target");
    expect(request.host.find_first_of("\r\n") == std::string_view::npos, "a host is one line");
    return kube::ProbeResponse{.status = 200, .body = "ok"};
  });
  if (is_served) {
    expect(head.contains("\r\n\r\n"), "only a complete head is served");
    expect(head.starts_with(reply.body.empty() ? "HEAD /" : "GET /"), "only GET gets a body, and only HEAD gets none");
  } else {
    expect(reply.head.starts_with("HTTP/1.1 400 ") || reply.head.starts_with("HTTP/1.1 405 "), "the rest is refused");
  }
  expect(reply.head.find("\r\n\r\n") == reply.head.size() - 4, "the reply has one head");
  return 0;
}
