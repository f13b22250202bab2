#pragma once

#include "tests/sim/stage.hpp"

#include <cstdint>
#include <string>

namespace konductor::sim {

/// A story that random worlds hardly ever tell. A Pod in another namespace holds the place. An operator takes over
/// whose watch has not shown that claim yet. Before it lists the claims, the namespace is deleted. So it never sees the
/// claim, and only the ledger says that the Pod may still work.
class LaggingLeader {
 public:
  explicit LaggingLeader(std::uint64_t seed);

  void run();
  /// Ends the holder's Pod, and lets the operator notice that.
  void end_pod();

  /// Returns the phase of the claim that waits for the place.
  [[nodiscard]] std::string phase_of_next() const;
  [[nodiscard]] const Oracle& oracle() const { return stage_.oracle; }

 private:
  void see(const Commit& commit);
  void make_holder();
  void take_over();
  void delete_namespace();

  Stage stage_;
  bool is_lagging_ = true;
  bool has_taken_over_ = false;
};

}  // namespace konductor::sim
