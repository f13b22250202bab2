#pragma once

#include "kube/http/probe_protocol.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

namespace konductor::kube {

/// A small HTTP server for /healthz, /readyz, /metrics and the dashboard. A connection serves one request. It is closed
/// after 5 s, or for a browser after 30 s without progress. At most 32 connections are open. The next one replaces the
/// oldest that has not sent its request yet, or else the oldest.
class ProbeServer {
 public:
  /// Handles GET and HEAD. `path` has no query.
  using PathHandler = std::function<ProbeResponse(std::string_view path)>;

  /// Serves until it is destroyed. `address` is "IP:PORT", "[IPv6]:PORT" or ":PORT" (all addresses); port 0 takes a
  /// free one. An error names `flag`, which the address is from.
  static Result<std::unique_ptr<ProbeServer>> listen(const boost::asio::any_io_executor& executor,
                                                     std::string_view address, PathHandler handler,
                                                     std::string_view flag = "--metrics-address");
  /// Listens at 127.0.0.1. A browser sends the cookies of all programs on that host, so requests may be larger.
  static Result<std::unique_ptr<ProbeServer>> listen_for_browsers(const boost::asio::any_io_executor& executor,
                                                                  std::uint16_t port, RequestHandler handler);
  ~ProbeServer();
  ProbeServer(const ProbeServer&) = delete;
  ProbeServer& operator=(const ProbeServer&) = delete;

  [[nodiscard]] std::uint16_t port() const;

 private:
  class Impl;
  explicit ProbeServer(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace konductor::kube
