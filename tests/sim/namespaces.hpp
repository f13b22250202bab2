#pragma once

#include "tests/sim/rng.hpp"
#include "tests/sim/sim_client.hpp"
#include "tests/sim/world.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace konductor::sim {

/// The other namespaces of a world in which claims of several use one primitive. Users change which of them the
/// primitive serves, and delete them while Pods there still work. A deleted namespace does not come back.
class Namespaces {
 public:
  using Clients = std::vector<std::unique_ptr<SimClient>>;

  /// `clients` must outlive this object. Without `others` it does nothing and draws nothing.
  Namespaces(World& world, const Clients& clients, int others, std::uint64_t seed);

  /// Creates the others, and the namespaces of the primitive and of the operators' lock.
  void create(const std::string& of_primitive);
  /// Returns where the next client lives; empty: where the primitive is.
  std::string draw_home();
  /// Returns whether a workload can still start there.
  [[nodiscard]] bool is_open(const std::string& ns) const;
  /// Returns a new spec.allowedNamespaces.
  [[nodiscard]] nlohmann::json draw_allowed(Rng& rng) const;
  /// Users delete one that is left.
  void delete_one(Rng& rng);

  /// Decides when users do so. It is a stream of its own.
  Rng& rng() { return rng_; }
  [[nodiscard]] std::uint64_t deleted() const { return deleted_; }

 private:
  void finish(const std::string& ns);

  World& world_;
  const Clients& clients_;
  std::vector<std::string> others_;
  Rng rng_;
  bool pods_first_ = false;  // as Kubernetes 1.33 and later delete a namespace
  std::uint64_t deleted_ = 0;
};

/// Makes the API server serve Namespaces, and creates these. Nothing can be created in any other one afterwards.
void create_namespaces(World& world, const std::vector<std::string>& names);

/// The spec.allowedNamespaces of a primitive that serves all, as a merge patch.
nlohmann::json all_allowed();

}  // namespace konductor::sim
