#pragma once

#include "kube/values/error.hpp"

#include <cstdint>
#include <string>

namespace konductor::kondctl {

/// A name that only one process of a network namespace can have: an abstract unix socket. The kernel frees it when the
/// process ends, for whatever reason. All containers of a Pod share these names.
class NameLock {
 public:
  /// Returns false if another process has the name. Returns true if this object has it already. A new name replaces the
  /// old one.
  Result<bool> take(const std::string& name);
  /// Returns the inode of the network namespace, or 0 if it is unknown. It is unique until the machine boots again.
  [[nodiscard]] static std::uint64_t scope();
  NameLock() = default;
  ~NameLock();
  NameLock(const NameLock&) = delete;
  NameLock& operator=(const NameLock&) = delete;

 private:
  int socket_ = -1;
  std::string name_;
};

}  // namespace konductor::kondctl
