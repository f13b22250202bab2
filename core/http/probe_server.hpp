#pragma once

#include "base/error.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace konductor::io {

struct ProbeAnswer {
  int status = 200;
  std::string body;
  std::string content_type = "text/plain; charset=utf-8";
};

/// A small HTTP server for /healthz, /readyz and /metrics. A connection serves one request, and lives for at most five
/// seconds. At most 32 connections are open. The next one replaces the oldest that has not sent its request yet.
class ProbeServer {
 public:
  /// Answers GET and HEAD. `path` has no query.
  using Answerer = std::function<ProbeAnswer(std::string_view path)>;

  /// Serves until it is destroyed. `address` is "IP:PORT", "[IPv6]:PORT" or ":PORT" (all addresses); port 0 takes a
  /// free one. An error names `flag`, which the address is from.
  static Result<std::unique_ptr<ProbeServer>> listen(const boost::asio::any_io_executor& executor,
                                                     std::string_view address, Answerer answerer,
                                                     std::string_view flag = "--metrics-address");
  ~ProbeServer();
  ProbeServer(const ProbeServer&) = delete;
  ProbeServer& operator=(const ProbeServer&) = delete;

  [[nodiscard]] std::uint16_t port() const;

 private:
  class Impl;
  explicit ProbeServer(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace konductor::io
