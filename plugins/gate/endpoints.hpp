#pragma once

#include "gate/object.hpp"

#include <konductor/decide.hpp>

#include <set>
#include <string>
#include <utility>

namespace konductor::gate {

/// Knows which Services of one condition have a ready endpoint, from their EndpointSlices.
class Endpoints {
 public:
  /// Returns whether the condition waits for Services that need endpoints. `id` names the condition's request to
  /// observe objects. Their type is known only after the host has first observed them.
  [[nodiscard]] static bool are_needed(const Condition& wanted, const std::string& id, const plugin::Input& input);
  static void request_observation(const Condition& wanted, const std::string& id, const plugin::Sink& sink);

  /// Reads the EndpointSlices that request_observation() has requested, if any.
  Endpoints(const Condition& wanted, const std::string& id, const plugin::Input& input);

  [[nodiscard]] Finding evaluate(const Object& service) const;  // returns `met` if the Service has a ready endpoint

 private:
  // The name and UID of each ready Service. The UID is empty for a slice that no Service owns.
  std::set<std::pair<std::string, std::string>> ready_;
  Finding if_not_ready_{Outcome::unknown, ": its endpoints are not known yet"};
};

}  // namespace konductor::gate
