#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"
#include "kube/client/watch_machine.hpp"
#include "kube/http/kube_client.hpp"

#include <boost/asio/awaitable.hpp>

#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Returns the settings of the watch whose events CrdCheck::note_change() takes.
[[nodiscard]] kube::WatchSettings crd_watch();

/// Finds out whether the API server serves the CRDs of a kind, with all fields that the operator stores.
class CrdCheck {
 public:
  /// `client` and `kind` must outlive this object.
  CrdCheck(kube::KubeClient& client, const core::KindDeclaration& kind) : client_(client), kind_(kind) {}

  /// Reads the CRDs, and returns nothing if they have a problem. Logs a problem once, however often it is found. Also
  /// logs whether the CRDs are newer than this program.
  boost::asio::awaitable<std::optional<core::KindSchemas>> run();
  /// Returns true if the event shows a change of one of the kind's CRDs.
  bool note_change(const kube::ViewEvent& event);
  /// Returns why the kind cannot be served. Returns nothing from the first run() that found no problem.
  [[nodiscard]] const std::optional<std::string>& problem() const { return problem_; }

 private:
  kube::KubeClient& client_;
  const core::KindDeclaration& kind_;
  std::optional<std::string> problem_ = "not started";
  std::string logged_;                           // the last line, so that it is not repeated
  std::map<std::string, std::string> versions_;  // the last resourceVersion of each CRD
};

}  // namespace konductor::engine
