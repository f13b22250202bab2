#pragma once

#include "http/kube_client.hpp"
#include "model/kind.hpp"

#include <boost/asio/awaitable.hpp>

#include <string>

namespace konductor::app {

/// Finds out whether the API server serves the CRDs of a kind, with all fields that the operator stores.
class CrdCheck {
 public:
  /// `client` and `kind` must outlive this object.
  CrdCheck(io::KubeClient& client, const runtime::KindDeclaration& kind) : client_(client), kind_(kind) {}

  /// Reads the CRDs. Logs a problem once, however often it is found. Also logs whether the CRDs are newer than this
  /// program.
  boost::asio::awaitable<void> run();
  /// Returns why the kind cannot be served. Empty if the last run() found no problem.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  io::KubeClient& client_;
  const runtime::KindDeclaration& kind_;
  std::string problem_ = "not started";
};

}  // namespace konductor::app
