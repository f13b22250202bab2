#pragma once

#include "kondctl/acquire/claim_machine.hpp"
#include "kondctl/os/name_lock.hpp"
#include "kube/values/object_meta.hpp"

namespace konductor::kondctl {

/// Reserves a claim for one process. Other processes of the same holder notice that if they are in the same Pod or on
/// the same machine.
class ClaimLock {
 public:
  /// Reserves the claim if the step says that this process uses it from now on. If another process uses it already, the
  /// step becomes an error that ends the wait.
  void reserve(ClaimStep& step, const kube::NamespacedName& claim);

 private:
  NameLock lock_;
};

}  // namespace konductor::kondctl
