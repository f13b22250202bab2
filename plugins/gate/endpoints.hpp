#pragma once

#include "gate/object.hpp"

#include <konductor/decide.hpp>

#include <set>
#include <string>
#include <utility>

namespace konductor::gate {

/// The ready endpoints of the Services of one condition, by their EndpointSlices.
class Endpoints {
 public:
  /// Returns whether the condition with the need `id` waits for Services that need endpoints. Its type is known only
  /// after the host's first answer.
  [[nodiscard]] static bool are_needed(const Condition& wanted, const std::string& id, const plugin::Input& input);
  static void ask_for(const Condition& wanted, const std::string& id, const plugin::Sink& sink);

  /// Reads the answers to ask_for(). There are none for a condition that does not need them.
  Endpoints(const Condition& wanted, const std::string& id, const plugin::Input& input);

  /// Judges whether a Service has a ready endpoint. The `why` follows the name of the Service.
  [[nodiscard]] Finding evaluate(const Object& service) const;

 private:
  // The name of the Service and its UID. The UID is empty for a slice that no Service owns.
  std::set<std::pair<std::string, std::string>> ready_;
  Finding otherwise_{Outcome::unknown, ": its endpoints are not known yet"};
};

}  // namespace konductor::gate
