#pragma once

#include "core/model/kind.hpp"
#include "tests/sim/rng.hpp"
#include "tests/sim/sim_client.hpp"
#include "tests/sim/world.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>
#include <vector>

namespace konductor::sim {

/// What Kubernetes does to clients and their claims although nothing is broken.
class ControlPlane {
 public:
  using Clients = std::vector<std::unique_ptr<SimClient>>;

  /// All arguments must outlive this object.
  ControlPlane(World& world, const Clients& clients, const core::KindDeclaration& kind);

  /// All watches of clients end. The next API server forbids every request for some seconds.
  void restart_server(Rng& rng);
  /// All watches of clients end. An access proxy answers 404 to every request for some seconds.
  void disconnect_proxy(Rng& rng);
  /// A Pod begins to terminate, and works on for a while. The garbage collector goes for its claims at once.
  void delete_in_foreground(Rng& rng);

 private:
  void collect(const std::string& pod_uid, int attempts);

  World& world_;
  const Clients& clients_;
  const core::KindDeclaration& kind_;
};

}  // namespace konductor::sim
