#pragma once

#include "kube/client/view_event.hpp"

#include <optional>
#include <string>

namespace konductor::core {

/// Remembers why a watch fails, for the probes. Logs each new failure and its end once.
class WatchHealth {
 public:
  void see(const kube::ViewEvent& event);
  /// Returns why the watch fails, or nothing if it works.
  [[nodiscard]] const std::optional<std::string>& why() const { return why_; }

 private:
  std::optional<std::string> why_;
};

}  // namespace konductor::core
